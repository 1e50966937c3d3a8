package sim

import (
	"slices"
	"sync"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
)

// This file lets strikes hit the requests to another store than Redis. A strike loses or delays the whole chunk that
// completes a request, as a network would, and what follows on that connection waits behind it.

// Protocol follows one connection to such a store.
type Protocol interface {
	// Requests takes the client's next bytes, and returns the requests that they complete.
	Requests(chunk []byte) []StoreRequest
	// Replies takes the server's next bytes, and returns the streams on which they answer a request.
	Replies(chunk []byte) []uint32
}

// StoreRequest is a request that a [Protocol] has found.
type StoreRequest struct {
	// Name is that of [history.Request].
	Name string
	// Stream is where its reply comes. It is 0 if the connection has one request at a time.
	Stream uint32
}

// storeConn is the state of a connection to such a store.
type storeConn struct {
	// waiting has the chunks that have arrived, and that the server has yet to get.
	waiting []string

	// mu guards the rest, because a backend may reply from a goroutine of its own.
	mu       sync.Mutex
	protocol Protocol // nil if the requests are not read
	// onReply has the strikes that wait for the next reply on a stream.
	onReply map[uint32]*cluster.Strike
}

// Follow makes the requests of the connection visible, and lets strikes hit them. [Backend.Accept] calls it.
func (p *Peer) Follow(protocol Protocol) {
	p.store.protocol, p.store.onReply = protocol, map[uint32]*cluster.Strike{}
}

// serveStore passes the waiting chunks to the handler, unless a strike hits them.
func (p *Peer) serveStore() {
	for len(p.store.waiting) > 0 && !p.delayed && !p.ended() {
		chunk := p.store.waiting[0]
		p.store.waiting = slices.Delete(p.store.waiting, 0, 1)
		requests := p.store.requests(chunk)
		switch strike := p.strikeRequests(requests); {
		case strike == nil:
			p.deliver(chunk, requests)
		case strike.Deed == cluster.LoseRequest:
			p.Close()
			p.handler.Closed()
		default:
			p.delayed = true
			p.conn.later(strike.By, func() { p.deliverLate(chunk, requests) })
		}
	}
}

// deliverLate delivers a chunk that a strike has delayed, and what has arrived behind it.
func (p *Peer) deliverLate(chunk string, requests []StoreRequest) {
	p.delayed = false
	if !p.ended() {
		p.deliver(chunk, requests)
		p.serveStore()
	}
	if p.closing && !p.delayed {
		p.handler.Closed()
	}
}

// deliver reports the requests first, so that a fault which they trigger precedes their replies.
func (p *Peer) deliver(chunk string, requests []StoreRequest) {
	if report := p.conn.w.cfg.OnStoreRequest; report != nil {
		for _, r := range requests {
			report(&history.Request{Client: p.Client(), Node: p.conn.up.id.To, Name: r.Name})
		}
	}
	p.handler.Serve(Request{Raw: chunk})
}

// strikeRequests counts the requests of a chunk, and returns the first strike that loses or delays one. It keeps the
// strikes on their replies.
func (p *Peer) strikeRequests(requests []StoreRequest) (first *cluster.Strike) {
	for _, r := range requests {
		switch s := p.conn.w.strikeFor(p.Client(), p.conn.up.id.To, upper(r.Name)); {
		case s == nil:
		case s.Deed == cluster.LoseReply, s.Deed == cluster.DelayReply:
			p.store.mu.Lock()
			p.store.onReply[r.Stream] = s
			p.store.mu.Unlock()
		case first == nil:
			first = s
		}
	}
	return first
}

func (s *storeConn) requests(chunk string) []StoreRequest {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.protocol == nil {
		return nil
	}
	return s.protocol.Requests([]byte(chunk))
}

// strikeOn returns the strike that hits a chunk of the server, or nil.
func (s *storeConn) strikeOn(chunk []byte) (first *cluster.Strike) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, stream := range s.protocol.Replies(chunk) {
		if first == nil {
			first = s.onReply[stream]
		}
		delete(s.onReply, stream)
	}
	return first
}

// sendFromStore is [Peer.Send] for a connection that is followed.
func (p *Peer) sendFromStore(b []byte) {
	switch strike := p.store.strikeOn(b); {
	case strike == nil:
		p.conn.reply(b, false, 0)
	case strike.Deed == cluster.LoseReply:
		p.Close()
		p.conn.later(0, p.handler.Closed) // the server is still in its turn, and must finish the request
	default:
		p.conn.reply(b, false, strike.By)
	}
}
