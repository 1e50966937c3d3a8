// Package resubscribe lets go-redis's PubSub reconnect in virtual time.
//
// A PubSub holds its mutex while it dials and shakes hands. Its health check or its Close then
// waits for the mutex, which stops virtual time, so the handshake never ends. This package moves
// the waiting to the first read, which the PubSub makes without the mutex:
//
//	PubSub    lock, dial, HELLO, SUBSCRIBE, unlock, read ......................... reply or error
//	network                                 dial ..... HELLO ..... SUBSCRIBE .....
//
// The server gets the same requests, over the same faulty link and with the same timeouts.
package resubscribe

import (
	"context"
	"net"
	"regexp"
	"runtime/debug"
)

// DialFunc is the type of go-redis's Options.Dialer.
type DialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// Calls in a goroutine's stack.
var (
	connects   = regexp.MustCompile(`go-redis\S*\.\(\*PubSub\)\.conn\(`)
	subscribes = regexp.MustCompile(`go-redis\S*\.\(\*PubSub\)\.subscribe\(`)
)

// Reconnects reports whether a goroutine's stack shows a PubSub that replaces its connection.
// A call of Subscribe does not count, because its caller relies on the result of the dial.
func Reconnects(stack string) bool {
	return connects.MatchString(stack) && !subscribes.MatchString(stack)
}

// Dialer returns a dialer with which a PubSub reconnects in the background. Other dials are unchanged.
func Dialer(dial DialFunc) DialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if ctx.Err() != nil || !Reconnects(string(debug.Stack())) {
			return dial(ctx, network, addr)
		}
		return newConn(ctx, addr, func(ctx context.Context) (net.Conn, error) { return dial(ctx, network, addr) }), nil
	}
}
