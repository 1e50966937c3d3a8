package runner

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"syscall"

	"github.com/holdfast-io/holdfast/internal/app/deployment"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// RedisAddress is where programs find the simulated Redis. Nothing real listens at port 1.
const RedisAddress = "127.0.77.1:1"

// Dial connects to the simulated Redis, to a real server that the user has named, to a port of
// the application, or to a service for which holdfast answers.
func (c *Client) Dial(ctx context.Context, address string) (conn net.Conn, err error) {
	c = c.acting()
	r, protocol := c.run, ""
	if c.Ended() {
		return nil, net.ErrClosed
	}
	c.leaveSharedSlot()
	server := cmp.Or(c.replica, c)
	port := server.ownPort(address)
	if port != 0 && c.replica != nil {
		return c.dialLocal(server, port)
	}
	caller, _ := r.attribution.woken(sameDial)
	if servers := r.realServers(); servers != nil {
		conn, protocol, err = servers.Dial(address)
	}
	var t *tap
	if protocol == "" {
		t, err = c.dialRedis(ctx, address)
	} else {
		t = &tap{Conn: conn, client: c, kind: trace.Kind(protocol), dialed: address, decoder: wire.NewDecoder(protocol)}
		t.followRows()
		t.noteNegotiation(nil)
	}
	switch {
	case t == nil && port != 0:
		return c.dialLocal(c, port)
	case t == nil:
		if port, ok := c.callsService(address); ok {
			return c.dialService(port)
		}
		if conn, isKnown, err := c.dialWorker(address); isKnown {
			return conn, err
		}
		if t = c.dialProvider(address); t == nil {
			c.Refused(address)
			return nil, fmt.Errorf("connect to %s: %w", address, syscall.ECONNREFUSED)
		}
	case err != nil:
		r.countFailedDial()
		return nil, err
	}
	t.awaiting = caller // some servers speak first
	r.attribution.wake(caller)
	if c.Fingerprinted {
		t.Conn = markedConn{t.Conn, c, t.protocol()}
	}
	return t, nil
}

// countFailedDial limits a loop that connects to a server which is down. Such a loop adds no events.
func (r *run) countFailedDial() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failedDials++
	if r.failedDials >= trace.MaxEvents {
		r.abortAtLimit()
	}
}

func (t *tap) protocol() *wire.Protocol { return wire.Lookup(string(t.kind)) }

// dialRedis returns nil if no Redis server has the address.
func (c *Client) dialRedis(ctx context.Context, address string) (*tap, error) {
	r, t := c.run, &tap{client: c, kind: trace.Redis, dialed: address, decoder: wire.NewDecoder(wire.Redis)}
	var err error
	switch named := r.modelAt(deployment.CanonicalAddress(address)); {
	case named != nil:
		t.server, t.address = named.address, named.address
		t.Conn, err = named.Endpoints(c.Name)[0].Dial(ctx)
	case r.servers != nil:
		if t.Conn, t.server, err = r.servers.dial(ctx, c.Name, address); t.server == "" {
			return nil, nil
		}
		t.decoder = wire.NewRedisDecoder(func(command string) bool { return r.servers.isDiscovery(t.server, command) })
	case r.isDefaultRedis(address):
		t.Conn, err = r.world.Endpoints(c.Name)[0].Dial(ctx)
	default:
		return nil, nil
	}
	return t, err
}

// isDefaultRedis reports whether an address means the default server. That server has one host name:
// the first name that a program uses, unless the user has named localhost.
func (r *run) isDefaultRedis(address string) bool {
	host, port, _ := net.SplitHostPort(address)
	switch {
	case address == RedisAddress:
		return true
	case port != deployment.RedisPort:
		return false
	case host == "127.0.0.1":
		return true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.redisHost == "" && !slices.Contains(r.setting.Redis, deployment.LocalRedis) {
		r.redisHost = host
	}
	return r.redisHost == host
}

// Refused reports that the actor wanted a server that the user has not named. The address is a host
// and a port, or the path of a Unix socket.
func (c *Client) Refused(address string) {
	c = c.acting()
	if c.tolerate(address) {
		return
	}
	if c.replica != nil {
		c.Unknown(fmt.Sprintf("the request connects to %s, but the server listens on port %d. "+
			"Send it to localhost:$PORT, in single quotes so that your shell leaves $PORT alone; "+
			"name any other server with --real", address, c.Port()))
		return
	}
	role := "the program"
	if c.Worker == 0 {
		role = c.CommandName()
	}
	if c.isWorker() && !c.Inconclusive() {
		c.run.record(note(c.Worker, trace.Connect, "connects to "+c.normalize(address)+", which is refused"))
	}
	c.Unknown(fmt.Sprintf("%s connects to %s, which was refused. %s", role, address, c.AdviceFor(address)))
}
