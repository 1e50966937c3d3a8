package simservers

import (
	"bytes"
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/servers/redisclient"
)

// go-redis's failover client holds mutexes across round trips, and a goroutine that waits for a
// mutex stops virtual time. The wrappers here make such goroutines wait earlier, on a channel.

func failoverClient(d *impl.Discovery, o *redis.Options) *redis.Client {
	turn := &sentinelTurn{changed: make(chan struct{})}
	client := redisclient.Failover(&impl.Discovery{
		MasterName: d.MasterName, Addrs: d.Addrs,
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			if !slices.Contains(d.Addrs, addr) {
				turn.endLookup()
				return d.Dial(ctx, addr)
			}
			c, err := d.Dial(ctx, addr)
			if err != nil {
				return nil, err
			}
			return turn.take(ctx, addr, c)
		},
	}, o)
	client.AddHook(serialDials{busy: make(chan struct{}, 1), turn: turn})
	return client
}

// noHook implements [redis.Hook] and changes nothing.
type noHook struct{}

func (noHook) DialHook(next redis.DialHook) redis.DialHook          { return next }
func (noHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }
func (noHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

// serialDials lets one goroutine at a time ask the sentinels for the primary.
type serialDials struct {
	noHook
	busy chan struct{}
	turn *sentinelTurn
}

func (h serialDials) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		select {
		case h.busy <- struct{}{}:
			defer func() { <-h.busy }()
			h.turn.beginLookup()
			defer h.turn.endLookup()
			return next(ctx, network, addr)
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// sentinelTurn lets a client use one sentinel at a time. go-redis asks all at once, and the first
// to answer makes further round trips inside a [sync.Once], for which the others would wait.
type sentinelTurn struct {
	mu      sync.Mutex
	addr    string
	open    int // connections to addr
	changed chan struct{}
	// lookup is not nil while the client asks for the primary, and is closed afterwards.
	lookup chan struct{}
	// chosen keeps the turn with addr until the lookup ends, even if a fault breaks its connections.
	chosen bool
}

func (t *sentinelTurn) beginLookup() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lookup = make(chan struct{})
}

func (t *sentinelTurn) endLookup() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lookup != nil {
		close(t.lookup)
	}
	wasChosen := t.chosen
	t.lookup, t.chosen = nil, false
	if wasChosen {
		t.passOn()
	}
}

// awaitLookup waits until the client is not asking for the primary.
func (t *sentinelTurn) awaitLookup() {
	for {
		t.mu.Lock()
		lookup := t.lookup
		t.mu.Unlock()
		if lookup == nil {
			return
		}
		<-lookup
		time.Sleep(time.Microsecond) // the dial that has asked continues first
	}
}

// choose notes that go-redis has settled on the sentinel whose turn it is.
func (t *sentinelTurn) choose() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.chosen = t.lookup != nil
}

// take returns c once no other sentinel has a connection.
func (t *sentinelTurn) take(ctx context.Context, addr string, c net.Conn) (net.Conn, error) {
	for {
		t.mu.Lock()
		changed := t.changed
		if t.open == 0 && !t.chosen || t.addr == addr {
			t.addr = addr
			t.open++
			t.mu.Unlock()
			return &sentinelConn{Conn: c, turn: t, release: sync.OnceFunc(t.release)}, nil
		}
		t.mu.Unlock()
		select {
		case <-changed:
			time.Sleep(time.Duration(addr[len(addr)-1]) * time.Microsecond) // waiters continue in a fixed order
		case <-ctx.Done():
			_ = c.Close() // it is unused
			return nil, ctx.Err()
		}
	}
}

func (t *sentinelTurn) release() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open--
	t.passOn()
}

// passOn wakes the waiters if the turn is free. The caller holds t.mu.
func (t *sentinelTurn) passOn() {
	if t.open == 0 && !t.chosen {
		close(t.changed)
		t.changed = make(chan struct{})
	}
}

type sentinelConn struct {
	net.Conn
	turn       *sentinelTurn
	release    func()
	subscribed atomic.Bool
}

func (c *sentinelConn) Write(b []byte) (int, error) {
	switch {
	case bytes.Contains(b, []byte("\r\nsentinels\r\n")): // go-redis sends this first once it has chosen
		c.turn.choose()
	case bytes.Contains(b, []byte("\r\nsubscribe\r\n")):
		c.subscribed.Store(true)
	}
	return c.Conn.Write(b)
}

// Read holds back the announcement of a new primary during a lookup, whose mutex its receiver needs.
func (c *sentinelConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.subscribed.Load() && bytes.Contains(b[:n], []byte("\r\nmessage\r\n")) {
		c.turn.awaitLookup()
	}
	return n, err
}

func (c *sentinelConn) Close() error {
	defer c.release()
	return c.Conn.Close()
}
