package sim

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// Backend replaces the built-in model of Redis. The world then simulates only the clients and their
// links; everything else about the servers, including their faults, is up to the backend.
type Backend interface {
	// Addresses returns the name and address of each server, in a fixed order.
	Addresses() (names, addrs []string)
	// Accept returns the server's end of a new connection, or nil to refuse it. It must not call
	// the world.
	Accept(server string, client *Peer) Handler
}

// Handler is a server's end of a client's connection. Its methods are called without a lock.
type Handler interface {
	Serve(Request)
	// Closed reports that the client has closed the connection, or that it was reset.
	Closed()
}

// Request is one command of a client, or for another store than Redis whatever has arrived.
type Request struct {
	Raw string
	// Name is the command in upper case. It and Args are empty if Raw is not an array of strings.
	Name string
	Args []string
	// Callers is the call stack that sent it; see [Config.OnCallers].
	Callers []uintptr
	// Strike, if not nil, loses or delays the reply. Pass it to [Peer.Send].
	Strike *cluster.Strike
}

// Peer is a client's connection as a [Backend] sees it.
type Peer struct {
	conn    *conn
	handler Handler
	addr    string

	in       input
	senders  senders
	queued   []string // the commands of an open transaction, from MULTI on
	delayed  bool     // a strike is delaying the first request of in
	released bool     // that delay has just ended
	closing  bool     // the client has closed the connection behind that request
	listens  atomic.Bool
	store    storeConn
}

// Client returns the name of the client.
func (p *Peer) Client() string { return p.conn.client.name }

// Send sends bytes to the client. strike is that of the request that they answer, or nil.
func (p *Peer) Send(b []byte, strike *cluster.Strike) {
	switch {
	case p.store.protocol != nil:
		p.sendFromStore(b)
	case strike == nil:
		p.conn.reply(b, false, 0)
	case strike.Deed == cluster.LoseReply:
		p.Close()
		p.handler.Closed()
	default:
		p.conn.reply(b, false, strike.By)
	}
}

// Close ends the connection after what has been sent.
func (p *Peer) Close() { p.conn.reply(nil, true, 0) }

// ResetServer resets all connections to a server of a [Backend].
func (w *World) ResetServer(server string) {
	w.resetConns(func(c *conn) bool { return c.up.id.To == server })
}

// receive passes the complete requests to the handler, unless a strike hits them.
func (p *Peer) receive(chunk string, by []uintptr) {
	if p.conn.w.cfg.Topology.Store() { // its protocol is not RESP
		p.store.waiting = append(p.store.waiting, chunk)
		p.serveStore()
		return
	}
	p.in.add(chunk)
	p.senders.add(len(chunk), by)
	for p.in.unread != "" && !p.delayed && !p.ended() {
		args, rest, err := parseCommand(p.in.unread, []string{})
		if err != nil {
			rest = "" // the server decides what it means
		} else if args == nil {
			break
		}
		r := Request{Raw: p.in.unread[:len(p.in.unread)-len(rest)], Args: args, Callers: p.senders.of(len(rest))}
		if len(args) > 0 {
			r.Name = upper(args[0])
		}
		if !p.released {
			r.Strike = p.strikeFor(r.Name)
		}
		p.released = false
		switch {
		case r.Strike != nil && r.Strike.Deed == cluster.LoseRequest:
			p.Close()
			p.handler.Closed()
		case r.Strike != nil && r.Strike.Deed == cluster.DelayRequest:
			p.delayed = true
			p.conn.later(r.Strike.By, func() {
				p.delayed, p.released = false, true
				p.receive("", nil)
			})
		default:
			p.in.unread = rest
			p.serve(r)
		}
	}
	if p.closing && !p.delayed {
		p.handler.Closed()
	}
}

func (p *Peer) serve(r Request) {
	if r.Name == "SUBSCRIBE" || r.Name == "PSUBSCRIBE" || r.Name == "SSUBSCRIBE" {
		p.listens.Store(true)
	}
	p.handler.Serve(r)
}

func (p *Peer) ended() bool {
	p.conn.w.mu.Lock()
	defer p.conn.w.mu.Unlock()
	return p.conn.dead || p.conn.finished
}

// strikeFor returns the strike that hits a request. The commands of a transaction count at its EXEC.
func (p *Peer) strikeFor(name string) (strike *cluster.Strike) {
	names := append(p.queued, name)
	switch {
	case name == "MULTI":
		p.queued = names[len(names)-1:]
		names = p.queued
	case name == "EXEC" || name == "DISCARD":
		names, p.queued = names[min(len(p.queued), 1):], nil
	case p.queued != nil:
		p.queued = names
		return nil
	}
	for _, name := range names {
		if s := p.conn.w.strikeFor(p.Client(), p.conn.up.id.To, name); strike == nil {
			strike = s
		}
	}
	return strike
}

// receiveFIN notifies the handler of the end, which does not overtake a delayed request.
func (p *Peer) receiveFIN() {
	p.closing = true
	if !p.delayed || p.ended() {
		p.handler.Closed()
	}
}

// later calls f after a wait, in order with the connection's requests.
func (c *conn) later(wait time.Duration, f func()) {
	w := c.w
	w.mu.Lock()
	defer w.mu.Unlock()
	at := c.up.arrival(time.Now().Add(wait), c.rng, c.lastUp)
	c.lastUp = at
	w.afterLocked(at, func() {
		w.mu.Lock()
		c.up.arrived(at)
		w.mu.Unlock()
		f()
	})
}

// Dial connects a client to a server.
func (w *World) Dial(ctx context.Context, client, server string) (net.Conn, error) {
	return w.dial(ctx, w.clients[client], server)
}

// Refuses reports whether a server refuses a command in the state that an error reply names.
func Refuses(reply, name string, args []string) bool {
	c, _ := find(name, args)
	script := strings.HasPrefix(name, "EVAL") || strings.HasPrefix(name, "FCALL")
	return errorStates[errorStateOf(reply)].refuses(requestTraits{name: name, own: c.flags, some: c.flags, every: c.flags, keyed: len(c.keys(name, args)) > 0, script: script})
}

// Keys returns the keys among the arguments of a command. For a script, these are the declared ones.
func Keys(name string, args []string) []string {
	c, _ := find(name, args) // an unknown command has none
	return c.keys(name, args)
}
