package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
)

// Serve returns the worker of a service whose replicas each serve the handler that build returns.
// SIGTERM cancels the context of build, but not the contexts of requests, which a graceful
// shutdown awaits. Those have its values, with which the caller may stop dials.
func Serve(build func(context.Context, Env) (http.Handler, error)) Func {
	return func(ctx context.Context, env Env) error {
		handler, err := build(ctx, env)
		if err != nil {
			return err
		}
		if handler == nil {
			return errors.New("the handler is nil")
		}
		g := env.instance
		server := &http.Server{
			Handler: g.recovering(handler), ErrorLog: log.New(io.Discard, "", 0),
			BaseContext: func(net.Listener) context.Context { return context.WithoutCancel(ctx) },
		}
		defer server.Close()
		g.client.Listening(DefaultPort)
		return server.Serve(listener{g})
	}
}

// recovering prints a handler's panic without its stack, whose addresses differ between runs.
func (g *goroutine) recovering(handler http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			if p := recover(); p != nil {
				g.client.Print(fmt.Sprint("panic: ", p))
				panic(http.ErrAbortHandler)
			}
		}()
		handler.ServeHTTP(w, r)
	})
}

// Ready implements [Server].
func (*goroutine) Ready() {}

// Accept implements [Server].
func (g *goroutine) Accept(_ int, conn net.Conn) bool {
	worker, _ := g.client.run.attribution.woken(0)
	// A crash closes only the direction toward the client. Closing the other direction would cancel the
	// request's context, and so wake a handler that is supposed to be dead.
	g.closeOnKill(conn.(*loopback).out)
	g.accepted <- &servedConn{conn, g, worker}
	return true
}

// listener lasts until the run is over.
type listener struct{ owner *goroutine }

func (l listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.owner.accepted:
		return conn, nil
	case <-l.owner.client.run.over:
		return nil, net.ErrClosed
	}
}

func (listener) Close() error   { return nil }
func (listener) Addr() net.Addr { return localAddress(DefaultPort) }

func localAddress(port int) net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port} }

// servedConn is a replica's end of a connection from a worker's request.
type servedConn struct {
	net.Conn
	owner  *goroutine
	worker int
}

// RemoteAddr has a host and a port, which middleware relies on.
func (c *servedConn) RemoteAddr() net.Addr { return localAddress(DefaultPort + c.worker) }
func (*servedConn) LocalAddr() net.Addr    { return localAddress(DefaultPort) }

// Read is first called by the goroutine that runs the handler.
func (c *servedConn) Read(b []byte) (int, error) {
	c.owner.worksFor(c.worker)
	n, err := c.Conn.Read(b)
	if !c.owner.client.awaitResume() {
		return 0, net.ErrClosed
	}
	return n, err
}

func (c *servedConn) Write(b []byte) (int, error) {
	if !c.owner.client.awaitResume() {
		return 0, net.ErrClosed
	}
	c.owner.client.run.attribution.assign(c.worker)
	return c.Conn.Write(b)
}

// httpClient returns a client that reaches a request's replica under any host name, or nil for
// other actors.
func (g *goroutine) httpClient() *http.Client {
	if g.client.replica == nil {
		return nil
	}
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return g.dial(ctx, network, localAddress(DefaultPort).String())
	}
	return &http.Client{Transport: &http.Transport{DialContext: dial, DialTLSContext: dial}}
}
