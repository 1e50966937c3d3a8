// Package relay gives a client library a TCP address for a node. The server trace attributes
// commands by connection name, which most libraries do not set, so a relay can set it for them.
package relay

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"sync"
)

// Relay forwards the connections to a loopback address.
type Relay struct {
	name     string
	dial     func(context.Context) (net.Conn, error)
	listener net.Listener
	ctx      context.Context
	cancel   context.CancelFunc
	running  sync.WaitGroup
}

// Listen starts a relay to the server that dial reaches. If name is not empty, that server must
// be Redis, and each connection gets the name.
func Listen(name string, dial func(context.Context) (net.Conn, error)) (*Relay, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	r := &Relay{name: name, dial: dial, listener: l}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	r.running.Go(func() {
		for {
			near, err := l.Accept()
			if err != nil {
				return // it was closed
			}
			r.running.Go(func() { r.forward(near) })
		}
	})
	return r, nil
}

// Addr returns the relay's address as host:port.
func (r *Relay) Addr() string { return r.listener.Addr().String() }

// Close closes the relay and its connections.
func (r *Relay) Close() {
	_ = r.listener.Close()
	r.cancel()
	r.running.Wait()
}

// forward connects a client to the server until one of them disconnects.
func (r *Relay) forward(near net.Conn) {
	defer near.Close()
	far, err := r.dial(r.ctx)
	if err != nil {
		return
	}
	defer far.Close()
	stop := context.AfterFunc(r.ctx, func() { _, _ = near.Close(), far.Close() })
	defer stop()
	replies := bufio.NewReader(far)
	if r.name != "" {
		fmt.Fprintf(far, "*3\r\n$6\r\nCLIENT\r\n$7\r\nSETNAME\r\n$%d\r\n%s\r\n", len(r.name), r.name)
		if _, err := replies.ReadString('\n'); err != nil { // an error reply does not concern the client
			return
		}
	}
	var both sync.WaitGroup
	pass := func(to net.Conn, from io.Reader) {
		_, _ = io.Copy(to, from)
		_, _ = near.Close(), far.Close()
	}
	both.Go(func() { pass(far, near) })
	both.Go(func() { pass(near, replies) })
	both.Wait()
}
