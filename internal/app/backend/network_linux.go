package backend

import (
	"context"
	"net"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/world/database"
	"github.com/holdfast-io/holdfast/internal/world/framing"
	"github.com/holdfast-io/holdfast/internal/world/realnet"
)

// Network connects an application's runs to real servers, one run at a time.
type Network struct {
	*realnet.Network
	ctx     context.Context
	servers []Server

	// The lock of the embedded network guards the remaining fields.

	// managed is holdfast's own database, or nil.
	managed *database.Server
	clock   virtualClock
	keys    wire.KeyCache
	// resumed are the logins of this run whose clients know an old session ID. needsRealIDs is true once that has
	// failed in any run.
	resumed      []*wire.Login
	needsRealIDs bool
	restart      func()
}

// NewNetwork returns a network that lasts until ctx is canceled. It must be called outside a simulation.
func NewNetwork(ctx context.Context, servers []Server, monitor Monitor) *Network {
	n := &Network{ctx: ctx, servers: servers, keys: wire.KeyCache{}}
	n.Network = realnet.NewNetwork(ctx, &n.clock.Clock, realnet.Monitor(monitor))
	return n
}

// Manage is [realnet.Network.Manage]. The clock of that server is always virtual.
func (n *Network) Manage(server *database.Server) {
	n.Network.Manage(server)
	n.managed = server
}

// conn is a connection whose login can be resumed.
type conn struct {
	*realnet.Conn
	network  *Network
	server   Server
	protocol *wire.Protocol
	framer   framing.Framer
	login    *wire.Login
}

// ReportsRows reports whether the connection needs a [wire.RowDecoder].
func (c *conn) ReportsRows() bool { return c.server.Managed }

// Dial connects to the named server that has an address. The protocol is empty if there is none.
func (n *Network) Dial(address string) (_ net.Conn, protocol string, err error) {
	i := slices.IndexFunc(n.servers, func(s Server) bool { return s.Is(address) })
	if i < 0 {
		return nil, "", nil
	}
	s := n.servers[i]
	c := &conn{network: n, server: s, protocol: wire.Lookup(s.Protocol)}
	if c.Conn, err = n.Open(s, c.begin, nil); err != nil {
		return nil, s.Protocol, err
	}
	return c, s.Protocol, nil
}

// begin creates the framer and the login of a new connection.
func (c *conn) begin() realnet.Protocol {
	n, s, p := c.network, c.server, c.protocol
	if s.Managed && n.Host() != nil {
		c.framer = p.NewHostedFramer(n.Host())
	} else {
		c.framer = p.NewFramer(s)
	}
	c.login = p.NewLogin(s.Password, n.keys)
	if !s.Managed {
		n.clock.attach(s, c.framer)
	}
	return realnet.Protocol{
		Framer: c.framer, Filter: c, IsCancellation: p.IsCancellation,
		LoginTimeout: p.LoginTimeout, CanGrantTLS: wire.CanGrantTLS(s.Protocol, s.Managed),
	}
}

// Finish is [realnet.Network.Finish], and forgets the run's logins.
func (n *Network) Finish() (blocked bool, assumed, err error) {
	defer n.WithLock(func() { n.resumed, n.restart = nil, nil })
	return n.Network.Finish()
}

// ReviewClock reports whether the database's clock was virtual in a finished run, and chooses it for the next one.
// isCompared is true if a worker has compared a time with that clock. If the choice has changed, the run must be
// repeated. obstacle is why a clock that matters cannot be virtual, or nil.
func (n *Network) ReviewClock(isCompared bool) (isVirtual, hasChanged bool, obstacle error) {
	n.WithLock(func() {
		if n.managed != nil {
			n.clock.readSchemas(sqlInspector{n.ctx})
			n.clock.clockRun, isVirtual = clockRun{}, true
			return
		}
		isVirtual, hasChanged, obstacle = n.clock.review(isCompared, sqlInspector{n.ctx})
	})
	return isVirtual, hasChanged, obstacle
}

// Schemas returns how the definitions in the user's databases use their clocks, or nil if no run has used such a
// database. rewritten describes the definitions in which holdfast has replaced the clock, and will not restore it.
func (n *Network) Schemas() (clock *trace.RealClock, rewritten []string) {
	n.WithLock(func() {
		if s := n.clock.schemas; s != nil {
			clock, rewritten = &s.RealClock, s.rewritten
		}
	})
	return clock, rewritten
}

// StopClock freezes the database's virtual clock for a duration.
func (n *Network) StopClock(length time.Duration) {
	n.WithLock(func() { n.clock.Stop(time.Now(), length) })
}
