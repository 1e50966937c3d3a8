// Package proxies forwards TCP traffic between clients and real servers. It cuts and delays individual
// directions, loses, delays or refuses individual commands, and relays connections. gate.go handles the bytes in
// transit, requests.go and replies.go the messages among them, proxy.go the connections of one pair, and relay.go
// addresses that several processes dial.
package proxies

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	toxiproxy "github.com/Shopify/toxiproxy/v2"
	"github.com/rs/zerolog"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// proxyIDs makes proxy ids unique in this process, over all worlds.
var proxyIDs atomic.Int64

// Proxy forwards the connections from one dialer to one target.
type Proxy struct {
	id     string
	Dialer string // a client, or a node that replicates
	toxi   *toxiproxy.Proxy
	Dirs   func(cluster.Link) *Direction // looks up any link of the world
	Addr   string                        // the address that the dialer dials; it never changes

	Protocol Protocol
	// Handshake lists the commands that set up a connection, which a strike does not count.
	Handshake []string
	// OnCommand may be nil. The reply waits until it returns. It is called from one goroutine for each connection.
	OnCommand func(Command)

	mu      sync.Mutex
	Target  string // the node behind it, or the resource
	pending *conn  // its upstream side exists, its downstream side not yet
	conns   map[*conn]struct{}
}

// NewProxy starts a proxy on a free port of host. The port stays available to it even while it is shut,
// since no other program uses that address.
func NewProxy(server *toxiproxy.ApiServer, p *Proxy, host, upstream string) error {
	registerGate()
	p.id = fmt.Sprintf("%s-%s-%d", p.Dialer, p.Target, proxyIDs.Add(1))
	p.conns = make(map[*conn]struct{})
	p.toxi = toxiproxy.NewProxy(server, p.id, host+":0", upstream)
	gates.Store(p.id, p)
	for _, stream := range []string{"upstream", "downstream"} {
		spec := fmt.Sprintf(`{"type":%q,"stream":%q,"attributes":{"proxy":%q,"up":%t}}`,
			gateType, stream, p.id, stream == "upstream")
		if _, err := p.toxi.Toxics.AddToxicJson(strings.NewReader(spec)); err != nil {
			gates.Delete(p.id)
			return fmt.Errorf("proxy %s to %s: %w", p.Dialer, p.Target, err)
		}
	}
	if err := p.toxi.Start(); err != nil {
		gates.Delete(p.id)
		return fmt.Errorf("proxy %s to %s: %w", p.Dialer, p.Target, err)
	}
	p.Addr = p.toxi.Listen
	return nil
}

// NewToxiServer returns the toxiproxy server that the proxies of one world share.
func NewToxiServer(logger zerolog.Logger) *toxiproxy.ApiServer {
	return toxiproxy.NewServer(toxiproxy.NewMetricsContainer(nil), logger)
}

// newSide creates one direction of a new connection.
func (p *Proxy) newSide(up bool) *side {
	p.mu.Lock()
	defer p.mu.Unlock()
	link := cluster.Link{From: p.Dialer, To: p.Target}
	c := p.pending
	if up {
		c = &conn{
			link: link, protocol: p.Protocol, handshake: p.Handshake, onCommand: p.OnCommand, dead: make(chan struct{}),
		}
		p.pending = c
		p.conns[c] = struct{}{}
		for old := range p.conns {
			select {
			case <-old.dead:
				delete(p.conns, old)
			default:
			}
		}
	} else {
		p.pending = nil
		link = link.Back()
	}
	s := &side{conn: c, dir: p.Dirs(link)}
	switch {
	case p.Protocol == Opaque:
	case up:
		s.requests = &requestStream{conn: c, dir: s.dir}
	default:
		s.replies = &replyStream{conn: c}
	}
	return s
}

// Pass opens or shuts the proxy. Shutting it closes its connections and refuses new ones.
func (p *Proxy) Pass(open bool) error {
	p.toxi.Lock()
	enabled := p.toxi.Enabled
	p.toxi.Unlock()
	switch {
	case open && !enabled:
		return p.reopen()
	case !open && enabled:
		p.toxi.Stop()
		p.hangUp()
	}
	return nil
}

// reopen listens on the proxy's port again. The port may be busy for a moment: between fork and exec, a
// starting process holds a copy of all of this process's sockets, including the closed listener.
func (p *Proxy) reopen() error {
	deadline := time.Now().Add(time.Second)
	for {
		err := p.toxi.Start()
		switch {
		case err == nil:
			return nil
		case !errors.Is(err, syscall.EADDRINUSE) || time.Now().After(deadline):
			return fmt.Errorf("proxy %s to %s: %w", p.Dialer, p.Target, err)
		}
		time.Sleep(time.Millisecond)
	}
}

// hangUp ends all connections.
func (p *Proxy) hangUp() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for c := range p.conns {
		c.die()
	}
	clear(p.conns)
}

// Retarget ends all connections and sends new ones to another node.
func (p *Proxy) Retarget(node, upstream string, open bool) error {
	if err := p.Pass(false); err != nil {
		return err
	}
	p.mu.Lock()
	p.Target = node
	p.mu.Unlock()
	p.toxi.Lock()
	p.toxi.Upstream = upstream
	p.toxi.Unlock()
	return p.Pass(open)
}

func (p *Proxy) Close() error {
	err := p.Pass(false)
	gates.Delete(p.id)
	return err
}
