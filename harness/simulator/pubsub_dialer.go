package simulator

import (
	"context"
	"net"
	"regexp"
	"runtime/debug"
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

// Calls in a goroutine's stack.
var (
	connects   = regexp.MustCompile(`go-redis\S*\.\(\*PubSub\)\.conn\(`)
	subscribes = regexp.MustCompile(`go-redis\S*\.\(\*PubSub\)\.subscribe\(`)
)

// reconnects reports whether a goroutine's stack shows a PubSub that replaces its connection.
// A call of Subscribe does not count, because its caller relies on the result of the dial.
func reconnects(stack string) bool {
	return connects.MatchString(stack) && !subscribes.MatchString(stack)
}

// deferringDialer returns a dialer with which a PubSub reconnects in the background. Other dials are unchanged.
func deferringDialer(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if ctx.Err() != nil || !reconnects(string(debug.Stack())) {
			return dial(ctx, network, addr)
		}
		return newDeferredConn(ctx, addr, func(ctx context.Context) (net.Conn, error) { return dial(ctx, network, addr) }), nil
	}
}
