package runner

import (
	"bytes"
	"context"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// socket is a Go function's connection to a real server.
//
// database/sql holds a mutex during a query, and another goroutine waits for that mutex when the context
// ends. Virtual time cannot advance during such a wait. So the caller never sleeps through a pause or a slow
// call itself. Two relay goroutines, for requests and for replies, sleep instead, and a deadline or Close
// interrupts the caller at once.
type socket struct {
	net.Conn // the caller's end of a pipe
	far      net.Conn
	tap      *tap
	owner    *goroutine
	address  socketAddress
	// offset is a delay unique to this socket, so that two relays of one worker never run at the same instant.
	offset time.Duration

	mu     sync.Mutex
	writes []socketWrite // the writes that the relay has yet to send
	closed bool
	wake   chan struct{}
}

type socketWrite struct {
	data     []byte
	location string
	worker   int
}

type socketAddress string

func (socketAddress) Network() string  { return "tcp" }
func (a socketAddress) String() string { return string(a) }

// dial implements [Env.Dial].
func (g *goroutine) dial(ctx context.Context, _, address string) (net.Conn, error) {
	g.client.Step()
	conn, err := g.client.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	t, tapped := conn.(*tap)
	if !tapped {
		g.closeOnKill(conn)
		return conn, nil
	}
	if t.kind == trace.Redis {
		return &goroutineConn{t, g}, nil
	}
	s := &socket{tap: t, owner: g, address: socketAddress(address), wake: make(chan struct{}, 1)}
	s.Conn, s.far = net.Pipe()
	g.closeOnKill(t)
	g.mu.Lock()
	defer g.mu.Unlock()
	s.offset = time.Duration(g.sockets) * 2 * time.Microsecond
	g.sockets++
	r := g.client.run
	r.background.Go(s.relayRequests)
	r.background.Go(s.relayReplies)
	r.background.Go(func() { // unblocks relayReplies on either side
		<-r.over
		_ = s.far.Close()  // it cannot fail
		_ = t.Conn.Close() // Kill has closed it, unless the dial came at the same instant
	})
	return s, nil
}

// RemoteAddr is where pgx sends the cancellation of a query.
func (s *socket) RemoteAddr() net.Addr { return s.address }

// Write never blocks, like a socket with room in its buffer.
func (s *socket) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return 0, net.ErrClosed
	}
	s.writes = append(s.writes, socketWrite{bytes.Clone(b), s.owner.Location(), s.owner.caller()})
	s.notify()
	return len(b), nil
}

func (s *socket) Read(b []byte) (int, error) {
	if inTransaction() {
		s.owner.statements.Add(1)
		defer s.owner.statements.Add(-1)
	}
	return s.Conn.Read(b)
}

// inTransaction reports whether the caller may be running a statement of a database/sql transaction.
func inTransaction() bool {
	for f := range callers {
		method, isSQL := strings.CutPrefix(f.Function, "database/sql.")
		isOfTransaction := strings.HasPrefix(method, "(*Tx)") || strings.HasPrefix(method, "(*Stmt)")
		if isSQL && isOfTransaction {
			return true
		}
	}
	return false
}

// Close takes effect on the server after what has been written.
func (s *socket) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	s.notify()
	return s.Conn.Close()
}

func (s *socket) notify() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// awaitInstant sleeps until an instant that is reserved for this relay and at which the worker is not paused.
// It reports false if the worker has ended.
func (s *socket) awaitInstant(offset time.Duration) bool {
	c := s.owner.client
	for {
		c.sleepToSlot(offset)
		began := time.Now()
		c.Step()
		if time.Since(began) == 0 {
			return !c.Ended()
		}
	}
}

func (s *socket) relayRequests() {
	for {
		select {
		case <-s.wake:
		case <-s.owner.client.killed:
		}
		if !s.awaitInstant(s.offset) {
			return
		}
		s.mu.Lock()
		writes, closed := s.writes, s.closed
		s.writes = nil
		s.mu.Unlock()
		for _, w := range writes {
			s.owner.client.run.attribution.assign(w.worker)
			s.tap.SetLocation(w.location)
			_, _ = s.tap.Write(w.data) // the next read shows a failure
		}
		if closed {
			_ = s.tap.Close() // it cannot fail
			return
		}
	}
}

func (s *socket) relayReplies() {
	defer s.far.Close()
	buffer := make([]byte, 16<<10)
	c := s.owner.client
	for {
		n, err := s.tap.Read(buffer)
		alive := !c.Ended()
		if alive && c.pausedFor() > 0 {
			alive = s.awaitInstant(s.offset + time.Microsecond)
		}
		if !alive {
			<-c.run.over // a dead worker must not go on
			return
		}
		if err != nil {
			return
		}
		if _, err := s.far.Write(buffer[:n]); err != nil {
			return
		}
	}
}
