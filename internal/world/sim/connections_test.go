package sim

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// connGroup is a pair with several connections to each side. A command on one may send a message to others, or
// unblock them.
type connGroup struct {
	*pair
	real  []*net.TCPConn
	sim   []*nodeSession
	heard []*bytes.Buffer // what the sim node has sent to each
}

// members is how many connections a crowd has.
const members = 3

// gather opens new connections, each with its protocol, to empty servers.
func (p *pair) gather(protocol string) *connGroup {
	c := &connGroup{pair: p}
	for _, args := range [][]string{{"FLUSHALL"}, {"CONFIG", "SET", "notify-keyspace-events", ""}} {
		if d := p.do(args...); d != "" {
			p.t.Fatal(d)
		}
	}
	for range members {
		conn, err := net.Dial("tcp", p.real.addr)
		if err != nil {
			p.t.Fatal(err)
		}
		s, out := p.node.newSession("c1"), &bytes.Buffer{}
		s.send = func(x outputChunk) { out.Write(x.b) }
		c.real, c.sim, c.heard = append(c.real, conn.(*net.TCPConn)), append(c.sim, s), append(c.heard, out)
	}
	for i := range members {
		if d := c.do(i, "HELLO", protocol); d != "" {
			p.t.Fatal(d)
		}
	}
	return c
}

// scatter closes the connections.
func (c *connGroup) scatter() {
	for i := range members {
		_ = c.real[i].Close()
		c.sim[i].hangUp()
	}
	c.settle()
}

// settle waits until the real server has processed all input and written all output. Input that precedes a
// PING is handled no later than the PING, and its output is written before the next PING is read.
func (c *connGroup) settle() {
	for range 2 {
		if _, err := c.conn.ask(encode([]string{"PING"})); err != nil {
			c.t.Fatal(err)
		}
	}
}

// awaitFlush waits for the reply to a flush, which Redis leaves to another thread.
func (c *connGroup) awaitFlush() {
	flushing := regexp.MustCompile(`flags=\w*b.* cmd=flush`)
	for isFlushing := true; isFlushing; c.settle() {
		clients, err := c.conn.ask(encode([]string{"CLIENT", "LIST"}))
		if err != nil {
			c.t.Fatal(err)
		}
		isFlushing = flushing.Match(clients)
	}
}

// do sends a command on one connection to both sides, and returns any difference on any connection.
func (c *connGroup) do(on int, args ...string) string {
	c.compared++
	request := encode(args)
	if _, err := c.real[on].Write(request); err != nil {
		c.t.Fatal(err)
	}
	f := c.sim[on].feed(string(request))
	c.heard[on].Write(f.reply)
	c.node.deliver(nil, f.otherOutput)
	c.settle()
	isFlush := strings.HasPrefix(args[0], "FLUSH")
	if isFlush {
		c.awaitFlush()
	}
	return c.differ(fmt.Sprintf("%d: %.80q", on, args), func(s string) string {
		if isFlush { // its late reply follows the invalidation
			replies, pushes := splitPushes(s)
			return replies + pushes
		}
		return normalise(args, []byte(inOrder(s)))
	})
}

// move moves both clocks. The order in which keys expire is not promised.
func (c *connGroup) move(by time.Duration) string {
	c.setClock(c.wall.Add(by))
	expire := []string{"SCAN", "0", "COUNT", "1000"} // it deletes the expired keys that it visits
	for _, args := range [][]string{{"SELECT", "1"}, expire, {"SELECT", "0"}, expire} {
		if _, err := c.conn.ask(encode(args)); err != nil {
			c.t.Fatal(err)
		}
	}
	c.node.expire()
	c.settle()
	return c.differ("clock "+by.String(), func(s string) string {
		all := split(s)
		slices.Sort(all)
		return strings.Join(all, "")
	})
}

func (c *connGroup) differ(what string, normal func(string) string) string {
	for i := range members {
		want, got := normal(available(c.real[i])), normal(c.heard[i].String())
		c.heard[i].Reset()
		if !sameReply(want, got) {
			return fmt.Sprintf("%s, connection %d:\n  Redis %q\n  sim   %q", what, i, want, got)
		}
	}
	return ""
}

// forget discards what the connections have got, as after commands of the pair's own connection.
func (c *connGroup) forget() {
	c.settle()
	c.differ("", func(string) string { return "" })
}

// available reads what has arrived, and waits for nothing.
func available(conn *net.TCPConn) string {
	raw, err := conn.SyscallConn()
	if err != nil {
		return err.Error()
	}
	var out []byte
	err = raw.Read(func(fd uintptr) bool {
		buf := make([]byte, 4096)
		for {
			n, err := syscall.Read(int(fd), buf)
			if n <= 0 || err != nil {
				return true
			}
			out = append(out, buf[:n]...)
		}
	})
	if err != nil {
		return err.Error()
	}
	return string(out)
}

// split takes replies apart.
func split(s string) (all []string) {
	in := bufio.NewReader(strings.NewReader(s))
	for {
		var one bytes.Buffer
		if copyReply(&one, in) != nil {
			return all
		}
		all = append(all, one.String())
	}
}

// splitPushes separates RESP3 pushes from replies. The reply to SUBSCRIBE looks like a push but counts as a reply.
func splitPushes(s string) (replies, pushes string) {
	in := bufio.NewReader(strings.NewReader(s))
	var rest, aside bytes.Buffer
	for {
		next, err := in.Peek(1)
		switch {
		case err != nil:
			return rest.String(), aside.String()
		case next[0] == '>':
			var push bytes.Buffer
			if copyReply(&push, in) != nil { // the rest has yet to arrive
				return rest.String(), aside.String()
			}
			if kind := strings.SplitN(push.String(), "\r\n", 4)[2]; strings.HasSuffix(kind, "subscribe") {
				rest.Write(push.Bytes())
			} else {
				aside.Write(push.Bytes())
			}
		default:
			line, _ := in.ReadBytes('\n')
			rest.Write(line)
			if size, _ := strconv.Atoi(strings.TrimSpace(string(line[1:]))); line[0] == '$' && size >= 0 {
				_, _ = io.CopyN(&rest, in, int64(size)+2)
			}
		}
	}
}

// inOrder sorts the copies of one message that come for several patterns: Redis sends them
// in the order of a hash table, whose seed is another one in each process.
func inOrder(s string) string {
	all := split(s)
	var one []string // copies of a message that came one after the other
	var message string
	var out strings.Builder
	for _, reply := range append(all, "") {
		lines := strings.SplitN(reply, "\r\n", 6) // count, size and kind, size and pattern, the message
		copied := len(lines) == 6 && lines[2] == "pmessage"
		if !copied || lines[5] != message {
			slices.Sort(one)
			out.WriteString(strings.Join(one, ""))
			one, message = nil, ""
		}
		if copied {
			one, message = append(one, reply), lines[5]
		} else {
			out.WriteString(reply)
		}
	}
	return out.String()
}

func TestInOrder(t *testing.T) {
	copied := func(pattern, message string) string {
		return string(encode([]string{"pmessage", pattern, "a", message}))
	}
	ok := "+OK\r\n"
	if one, other := ok+copied("?", "x")+copied("a*", "x")+ok, ok+copied("a*", "x")+copied("?", "x")+ok; inOrder(one) != inOrder(other) {
		t.Errorf("the patterns of one message have an order: %q", inOrder(one))
	}
	if one, other := copied("?", "x")+copied("?", "y"), copied("?", "y")+copied("?", "x"); inOrder(one) == inOrder(other) {
		t.Errorf("messages have no order: %q", inOrder(one))
	}
	if all := ok + copied("?", "x") + ok; inOrder(all) != all {
		t.Errorf("%q becomes %q", all, inOrder(all))
	}
}

// turn is a step of one connection.
type turn struct {
	On int
	step
}

func (t turn) String() string { return fmt.Sprintf("%d: %v", t.On, t.step) }

// execute runs turns on new connections. It omits commands of a blocked connection, since they would run only
// after it unblocks.
func (c *connGroup) execute(turns []turn) string {
	for i, t := range turns {
		d := ""
		switch s := c.sim[t.On]; {
		case t.Args != nil && s.tx.open && !s.peer.Resp3 && strings.HasSuffix(t.Args[0], "SUBSCRIBE"):
			// In RESP2 it would find messages in the middle of the reply to its EXEC.
		case t.Args != nil && !s.blocked:
			d = c.do(t.On, t.Args...)
		case t.Move != 0:
			d = c.move(t.Move)
		}
		if d != "" {
			var before strings.Builder
			for _, b := range turns[:i] {
				if b.Args != nil || b.Move != 0 {
					fmt.Fprintf(&before, "  %v\n", b)
				}
			}
			return d + "\nafter\n" + before.String()
		}
	}
	return ""
}
