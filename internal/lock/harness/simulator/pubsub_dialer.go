package simulator

import (
	"context"
	"net"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"

	"github.com/holdfast-io/holdfast/impl"
)

// A PubSub holds its mutex while it dials and shakes hands. Its health check or its Close then
// waits for the mutex, which stops virtual time, so the handshake never ends. A [deferredConn] moves
// the waiting to the first read, which the PubSub makes without the mutex:
//
//	PubSub    lock, dial, HELLO, SUBSCRIBE, unlock, read ......................... reply or error
//	network                                 dial ..... HELLO ..... SUBSCRIBE .....
//
// The server gets the same requests, over the same faulty link and with the same timeouts.

// dialFunc is the type of go-redis's Options.Dialer.
type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// deferral is how much of a PubSub's waiting leaves its mutex.
type deferral int

const (
	// deferReconnects keeps the waits that a caller can notice: Subscribe returns the result of its
	// dial, and Close waits for a reconnect.
	deferReconnects deferral = iota
	// deferEverything is for a PubSub that another goroutine uses during those waits, as when
	// context.AfterFunc closes it. To the lock, a failed dial is then a connection that
	// breaks just after its handshake.
	deferEverything
	// deferSentinel is for go-redis's own subscription to a sentinel. It defers the same dials as
	// deferReconnects, but go-redis closes that PubSub while its health check is running.
	deferSentinel
)

// Calls in a goroutine's stack.
var (
	connects   = regexp.MustCompile(`go-redis\S*\.\(\*PubSub\)\.conn\(`)
	subscribes = regexp.MustCompile(`go-redis\S*\.\(\*PubSub\)\.subscribe\(`)
	holdsMutex = regexp.MustCompile(`go-redis\S*\.\(\*PubSub\)\.(conn|closeTheCn)\(`)
	// creates matches while no other goroutine can have the PubSub.
	creates = regexp.MustCompile(`go-redis\S*\.\(\*Client\)\.[PS]?Subscribe\(`)
)

// covers reports whether the dial with this stack is deferred.
func (d deferral) covers(stack string) bool {
	if d == deferEverything {
		return connects.MatchString(stack) && !creates.MatchString(stack)
	}
	return connects.MatchString(stack) && !subscribes.MatchString(stack)
}

// ofCallers returns a function that applies [deferral.covers] to its caller's stack. It remembers its answers, because
// a stack trace is slow, and a PubSub whose server is down dials ten times a second.
func (d deferral) ofCallers() func() bool {
	var known sync.Map
	return func() bool {
		var calls [100]uintptr // as many as a trace shows
		runtime.Callers(0, calls[:])
		isCovered, ok := known.Load(calls)
		if !ok {
			isCovered = d.covers(string(debug.Stack()))
			known.Store(calls, isCovered)
		}
		return isCovered.(bool)
	}
}

// deferringDialer returns a dialer with which a PubSub connects in the background. Other dials are unchanged.
func deferringDialer(dial dialFunc, d deferral) dialFunc {
	coversCaller := d.ofCallers()
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		switch deferred := coversCaller(); {
		case deferred && ctx.Err() == nil:
			later := func(ctx context.Context) (net.Conn, error) { return dial(ctx, network, addr) }
			c := newDeferredConn(ctx, addr, later)
			c.closesAtOnce = d != deferReconnects
			return c, nil
		case deferred && d == deferEverything: // even a simulated dial that fails takes time
			return nil, &net.OpError{Op: "dial", Net: network, Addr: address(addr), Err: ctx.Err()}
		}
		return dial(ctx, network, addr)
	}
}

// deferSentinelReconnects makes the failover clients of these nodes reconnect to a sentinel in the background.
func deferSentinelReconnects(nodes []impl.Node) []impl.Node {
	for _, node := range nodes {
		d := node.Discovery
		if d == nil || d.MasterName == "" {
			continue
		}
		direct := d.Dial
		deferring := deferringDialer(func(ctx context.Context, _, addr string) (net.Conn, error) {
			return direct(ctx, addr)
		}, deferSentinel)
		d.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
			if !slices.Contains(d.Addrs, addr) {
				return direct(ctx, addr)
			}
			return deferring(ctx, "tcp", addr)
		}
	}
	return nodes
}
