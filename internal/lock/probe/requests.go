package probe

import (
	"bytes"
	"context"
	"math"
	"net"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/system/goroutines"
)

// watchRequests returns nodes whose connections pass what the lock sends to seen.
func watchRequests(nodes []impl.Node, seen func([]byte)) []impl.Node {
	watch := func(c net.Conn, err error) (net.Conn, error) {
		if err != nil {
			return nil, err
		}
		return &watchedConn{c, seen}, nil
	}
	nodes = slices.Clone(nodes)
	for i, n := range nodes {
		nodes[i].Dial = func(ctx context.Context) (net.Conn, error) { return watch(n.Dial(ctx)) }
		nodes[i].Options = func() *redis.Options {
			o := n.Options()
			dial := o.Dialer
			if dial == nil { // on real servers
				dial = redis.NewDialer(o)
			}
			o.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
				return watch(dial(ctx, network, addr))
			}
			return o
		}
	}
	return nodes
}

type watchedConn struct {
	net.Conn
	seen func([]byte)
}

func (c *watchedConn) Write(b []byte) (int, error) {
	c.seen(b)
	return c.Conn.Write(b)
}

var (
	commandName = regexp.MustCompile(`(?m)^\*\d+\r\n\$\d+\r\n(\w+)\r\n`)
	// longNumber matches an argument that is a number with enough digits for a Unix time.
	longNumber = regexp.MustCompile(`\n\(?(\d{9,19}(?:\.\d+)?)\r`)
)

// clockRange is how far from now a time may be, since locks send deadlines too.
const clockRange = time.Hour

// noteRequest records what a request shows about the lock. It runs in the sender's goroutine.
func (o *Observer) noteRequest(b []byte) {
	upper := bytes.ToUpper(b)
	o.update(func(s *observation) {
		if !o.hasSent {
			o.hasSent, s.Selector = true, blame.Selector(goroutines.Current().Frames())
		}
		s.Sessions = s.Sessions || bytes.Contains(upper, []byte("\r\nCLIENT\r\n$2\r\nID\r\n")) // the owner is a connection
		// After this, a time that the lock sends may be the server's.
		o.askedTime = o.askedTime || bytes.Contains(upper, []byte("*1\r\n$4\r\nTIME\r\n"))
		if s.SendsClock != "" || o.askedTime {
			return
		}
		if command := commandWithTime(upper, time.Now()); command != "" {
			s.SendsClock = strings.TrimSuffix(command+" at "+blame.OwnLine(string(debug.Stack())), " at ")
		}
	})
}

// commandWithTime returns the first command in b with an argument that is a Unix time near now,
// in any unit from seconds to nanoseconds, or "".
func commandWithTime(b []byte, now time.Time) string {
	for _, at := range longNumber.FindAllSubmatchIndex(b, -1) {
		number, _ := strconv.ParseFloat(string(b[at[2]:at[3]]), 64) // it has matched
		isNow := func(perSecond float64) bool {
			return math.Abs(number/perSecond-float64(now.Unix())) <= clockRange.Seconds()
		}
		if names := commandName.FindAllSubmatch(b[:at[2]], -1); len(names) > 0 && slices.ContainsFunc([]float64{1, 1e3, 1e6, 1e9}, isNow) {
			return string(names[len(names)-1][1])
		}
	}
	return ""
}
