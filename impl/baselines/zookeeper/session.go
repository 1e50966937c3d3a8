package zookeeper

import (
	"context"
	"encoding/binary"
	"net"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"
)

// session is one session with the servers, over as many connections as it takes.
type session struct {
	conn *zk.Conn
	// gone is closed when the session has ended, or must be assumed to have ended.
	gone chan struct{}
	// first is closed when the session is first established.
	first chan struct{}

	mu     sync.Mutex
	given  time.Duration // the timeout that the servers granted; until then, the requested one
	left   time.Time     // when the last answered request was sent
	timer  *time.Timer   // fires when the session must be assumed to have expired
	wire   net.Conn      // the present connection
	ended  bool
	begun  bool
	closed bool
}

// open makes a session, or gives up with ctx.
func (l *Lock) open(ctx context.Context) (*session, error) {
	s := &session{
		gone:  make(chan struct{}),
		first: make(chan struct{}),
		given: l.env.TTL,
	}
	conn, _, err := zk.Connect(l.names, l.env.TTL,
		zk.WithDialer(l.dial(s)), zk.WithHostProvider(&roundRobin{}), zk.WithEventCallback(s.event),
		zk.WithLogger(quiet{}), zk.WithLogInfo(false))
	if err != nil {
		return nil, err
	}
	s.conn = conn
	select {
	case <-s.first:
		return s, nil
	case <-ctx.Done():
	case <-l.closing:
	}
	l.sessions.Go(s.close)
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	return nil, zk.ErrClosing
}

// event is the library's synchronous callback for changes of the session's state.
func (s *session) event(e zk.Event) {
	switch {
	case e.Type != zk.EventSession:
	case e.State == zk.StateExpired:
		s.end()
	case e.State == zk.StateHasSession:
		s.mu.Lock()
		defer s.mu.Unlock()
		if !s.begun {
			s.begun = true
			close(s.first)
		}
	}
}

// answered records the reply to a request sent at left. A server saw the session no earlier.
func (s *session) answered(left time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.believe(left)
}

// granted records the session timeout. A server clamps the requested one to its bounds, by default
// 2 to 20 ticks. 0 means that the session has ended.
func (s *session) granted(timeout time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if timeout > 0 && timeout != s.given {
		s.given = timeout
		s.believe(s.left)
	}
}

// believe sets the timer so that the session ends locally before it expires on the servers. The
// caller holds s.mu.
func (s *session) believe(left time.Time) {
	s.left = left
	until := time.Until(left.Add(s.given - s.given/6))
	switch {
	case s.ended:
	case s.timer == nil:
		s.timer = time.AfterFunc(until, s.end)
	default:
		// If the timer has already fired, its callback is waiting for the mutex.
		if s.timer.Stop() {
			s.timer.Reset(until)
		}
	}
}

// end marks the session as lost.
func (s *session) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.ended {
		s.ended = true
		close(s.gone)
	}
}

func (s *session) isGone() bool {
	select {
	case <-s.gone:
		return true
	default:
		return false
	}
}

// close ends the session on the servers. If that takes more than a second or two, the session is left
// to expire. The connection must be closed here for that, because the library keeps renewing a
// session whose last request had no reply.
func (s *session) close() {
	s.end()
	s.conn.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	if s.timer != nil {
		s.timer.Stop()
	}
	if s.wire != nil {
		_ = s.wire.Close() // as a rule the server has closed it
	}
}

// connected records the current connection, or rejects it if the session is closed.
func (s *session) connected(wire net.Conn) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		_ = wire.Close()
		return zk.ErrClosing
	}
	s.wire = wire
	return nil
}

// watched is a connection that records when requests are sent and answered. If several are pending it
// uses the oldest, so the session may end too early locally, but never too late.
type watched struct {
	net.Conn
	answered func(left time.Time)
	granted  func(timeout time.Duration)

	mu   sync.Mutex
	open time.Time // when the oldest unanswered request was sent; zero if there is none

	welcome []byte // what has been read of the first answer after its length
}

// Write records the time before it sends.
func (w *watched) Write(p []byte) (int, error) {
	w.mu.Lock()
	if w.open.IsZero() {
		w.open = time.Now()
	}
	w.mu.Unlock()
	return w.Conn.Write(p)
}

// Read counts a reply when the library reads its length prefix. It must not count the body, because
// another request may have been sent in between. A watch event would be counted as a reply, but a
// holder has no watches.
func (w *watched) Read(p []byte) (int, error) {
	n, err := w.Conn.Read(p)
	if n > 0 && len(p) == lengthOfLength {
		w.mu.Lock()
		left := w.open
		w.open = time.Time{}
		w.mu.Unlock()
		if !left.IsZero() {
			w.answered(left)
		}
		return n, err
	}
	w.greet(p[:n])
	return n, err
}

// greet reads the session timeout from a connection's first reply: four bytes of version, then four
// with the timeout in milliseconds. The library does not expose it.
// Source: ConnectResponse in zookeeper.jute.
func (w *watched) greet(part []byte) {
	const versionEnd, timeoutEnd = 4, 8
	if len(w.welcome) >= timeoutEnd {
		return
	}
	if w.welcome = append(w.welcome, part...); len(w.welcome) >= timeoutEnd {
		w.granted(time.Duration(binary.BigEndian.Uint32(w.welcome[versionEnd:])) * time.Millisecond)
	}
}

// lengthOfLength is the size in bytes of a packet's length prefix.
const lengthOfLength = 4

// roundRobin is a host provider with the same order and pauses as zk.DNSHostProvider, but without
// DNS lookups.
type roundRobin struct {
	mu      sync.Mutex
	servers []string
	at      int // the server returned last
	mark    int // where the round began: at the server of the last connection
}

// Init takes the servers, which the library has shuffled.
func (h *roundRobin) Init(servers []string) error {
	h.servers, h.at, h.mark = servers, -1, -1
	return nil
}

// Len is the number of servers.
func (h *roundRobin) Len() int { return len(h.servers) }

// Next returns the next server, and reports whether all have been tried without a connection. The
// library then waits for a second.
func (h *roundRobin) Next() (server string, over bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.at = (h.at + 1) % len(h.servers)
	over = h.at == h.mark
	if h.mark < 0 {
		h.mark = 0
	}
	return h.servers[h.at], over
}

// Connected begins a new round.
func (h *roundRobin) Connected() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.mark = h.at
}

// quiet discards the library's log, since tests cause failed dials on purpose.
type quiet struct{}

// Printf implements zk.Logger.
func (quiet) Printf(string, ...any) {}
