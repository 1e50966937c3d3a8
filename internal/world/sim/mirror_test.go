package sim

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/holdfast-io/holdfast/impl"
)

// hub sends every client request to a redis-server and a sim node at once. Clients get the server's
// replies. The node's replies are kept for each connection, for comparison.
type hub struct {
	*pair
	mu      sync.Mutex // one request at a time, or the two could see them in another order
	mirrors []*mirror
}

// mirror is one connection.
type mirror struct {
	net.Conn // what the client reads
	hub      *hub
	server   net.Conn
	sess     *nodeSession
	asked    []request
	closed   bool // by the client

	mu        sync.Mutex
	news      *sync.Cond
	real, sim bytes.Buffer
	over      bool
}

// request is a client's request, with the length of the node's output before it.
type request struct {
	text string
	from int
}

// newHub returns a hub whose clocks match the clients', since some locks send an absolute expiry time.
func newHub(t *testing.T) *hub {
	h := &hub{pair: newPair(t)}
	h.setClock(time.Now().Truncate(time.Millisecond))
	return h
}

// advance moves both clocks and expires the keys that are due before any client runs. Otherwise a client's own
// command would expire them, and a client that tracks with NOLOOP would not be notified.
func (h *hub) advance(d time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.setClock(h.wall.Add(d))
	h.node.expire()
	// SCAN deletes the expired keys that it visits; KEYS only hides them.
	if _, err := h.conn.ask(encode([]string{"SCAN", "0", "COUNT", "1000"})); err != nil {
		h.t.Fatal(err)
	}
}

func (h *hub) dial(context.Context) (net.Conn, error) {
	server, err := net.Dial("tcp", h.real.addr)
	if err != nil {
		return nil, err
	}
	client, far := net.Pipe()
	m := &mirror{Conn: client, hub: h, server: server, sess: h.node.newSession("c1")}
	m.news = sync.NewCond(&m.mu)
	m.sess.send = m.hear
	h.mu.Lock()
	h.mirrors = append(h.mirrors, m)
	h.mu.Unlock()
	go m.listen()
	go m.forwardReplies(far)
	return m, nil
}

// listen records the server's output.
func (m *mirror) listen() {
	b := make([]byte, 4096)
	for {
		n, err := m.server.Read(b)
		m.mu.Lock()
		m.real.Write(b[:n])
		m.over = err != nil
		m.news.Broadcast()
		m.mu.Unlock()
		if err != nil {
			return
		}
	}
}

// forwardReplies forwards the server's output to the client.
func (m *mirror) forwardReplies(far net.Conn) {
	defer far.Close()
	for reported := 0; ; {
		m.mu.Lock()
		for m.real.Len() == reported && !m.over {
			m.news.Wait()
		}
		b, over := bytes.Clone(m.real.Bytes()[reported:]), m.over
		m.mu.Unlock()
		if _, err := far.Write(b); err != nil || over && len(b) == 0 {
			return
		}
		reported += len(b)
	}
}

// hear records the node's pushes and delayed replies.
func (m *mirror) hear(p outputChunk) {
	m.mu.Lock()
	m.sim.Write(p.b)
	m.mu.Unlock()
	if p.resumeInput {
		m.feed("")
	}
}

func (m *mirror) feed(b string) {
	f := m.sess.feed(b)
	m.mu.Lock()
	m.sim.Write(f.reply)
	m.mu.Unlock()
	m.sess.node.deliver(nil, f.otherOutput)
}

// Write sends a request to both, and waits until the server's output is as long as the node's.
func (m *mirror) Write(b []byte) (int, error) {
	m.hub.mu.Lock()
	defer m.hub.mu.Unlock()
	if m.closed {
		return 0, net.ErrClosed
	}
	m.mu.Lock()
	m.asked = append(m.asked, request{strings.ReplaceAll(string(b), "\r\n", " "), replyBytes(&m.sim)})
	m.mu.Unlock()
	sent := wholeInfo.Replace(string(b))
	m.feed(sent)
	_, err := m.server.Write([]byte(sent))
	m.catchUp()
	return len(b), err
}

// wholeInfo narrows what ioredis asks on each connection to a part without figures of the machine.
var wholeInfo = strings.NewReplacer(string(encode([]string{"info"})), string(encode([]string{"info", "cluster"})))

// catchUp waits until the server's output is as long as the node's, but for at most a second, since the
// two may differ.
func (m *mirror) catchUp() {
	stop := time.AfterFunc(time.Second, m.news.Broadcast)
	defer stop.Stop()
	began := time.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	for (m.real.Len() < m.sim.Len() || replyBytes(&m.real) < replyBytes(&m.sim)) && !m.over && time.Since(began) < time.Second {
		m.news.Wait()
	}
}

// Close ends the connection on all sides.
func (m *mirror) Close() error {
	m.hub.mu.Lock()
	defer m.hub.mu.Unlock()
	m.catchUp() // a push that another connection has caused may still be on its way
	m.closed = true
	m.sess.hangUp()
	_ = m.server.Close()
	return m.Conn.Close()
}

// replyBytes is the length of a stream without its pushes.
func replyBytes(stream *bytes.Buffer) int {
	replies, _ := splitPushes(stream.String())
	return len(replies)
}

// ordered rewrites a stream so that it keeps only the order that Redis guarantees: that of
// the replies and that of the messages. An invalidation comes whenever the server notices
// that a key has expired, which depends on its background cycle.
func ordered(stream string) string {
	replies, pushes := splitPushes(stream)
	var messages, invalidations []string
	for _, push := range split(pushes) {
		if strings.HasPrefix(push, ">2\r\n$10\r\ninvalidate\r\n") {
			invalidations = append(invalidations, push)
		} else {
			messages = append(messages, push)
		}
	}
	slices.Sort(invalidations)
	return replies + strings.Join(messages, "") + strings.Join(invalidations, "")
}

func TestOrdered(t *testing.T) {
	const (
		one, two = ":1\r\n", ":2\r\n"
		a, b     = ">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n", ">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nb\r\n"
		x, y     = ">3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$1\r\nx\r\n", ">3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$1\r\ny\r\n"
	)
	for _, c := range []struct {
		name, real, sim string
		same            bool
	}{
		{"an invalidation one reply earlier", a + one + two, one + a + two, true},
		{"keys expire in another order", a + b, b + a, true},
		{"a missing invalidation", one + a, one, false},
		{"a duplicate invalidation", a + a, a, false},
		{"swapped replies", one + two, two + one, false},
		{"swapped messages", x + y, y + x, false},
	} {
		if got := ordered(c.real) == ordered(c.sim); got != c.same {
			t.Errorf("%s: equal is %v", c.name, got)
		}
	}
}

// givenNumber matches the ID that a server assigns to a connection.
var givenNumber = regexp.MustCompile(`(\$2\r\nid\r\n:)\d+`)

// differences compares all output, and counts the requests.
func (h *hub) differences() (requests int, found []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, m := range h.mirrors {
		m.catchUp()
		m.mu.Lock()
		requests += len(m.asked)
		real := givenNumber.ReplaceAllString(m.real.String(), "$1")
		sim := givenNumber.ReplaceAllString(m.sim.String(), "$1")
		if real, sim = ordered(real), ordered(sim); real != sim {
			at := 0
			for at < min(len(real), len(sim)) && real[at] == sim[at] {
				at++
			}
			last := ""
			for _, r := range m.asked {
				if r.from <= at+8 { // a connection ID can be this much longer
					last = r.text
				}
			}
			found = append(found, fmt.Sprintf("after %.300q:\n  Redis %.200q\n  sim   %.200q", last, real[at:], sim[at:]))
		}
		m.mu.Unlock()
	}
	return requests, found
}

// env is what a lock is built from.
func (h *hub) env(client string, protocol int) impl.Env {
	return impl.Env{
		Client: client, Name: "job", TTL: 10 * time.Second, Retries: impl.Retries{Given: true, N: 1},
		Nodes: []impl.Node{{Name: "n1", Dial: h.dial, Options: func() *redis.Options {
			return &redis.Options{
				Addr: "127.0.0.1:6379", Protocol: protocol, // unused: the dialer ignores it
				Dialer:                   func(ctx context.Context, _, _ string) (net.Conn, error) { return h.dial(ctx) },
				MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
			}
		}}},
	}
}
