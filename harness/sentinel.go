package harness

import (
	"context"
	"fmt"
	"net"
	"slices"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/process"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/servers/redisclient"
)

// watched is what a client knows of a primary that sentinels name: where the
// sentinels are, and which of its own proxies stands before each address that it
// is told. All addresses are those that the servers announce.
type watched struct {
	Master    string            `json:"master"`
	Sentinels []string          `json:"sentinels"`
	Routes    map[string]string `json:"routes"`
}

// watchedBy is nil where no sentinels watch.
func watchedBy(w *process.World, client string) *watched {
	witnesses := w.Witnesses()
	if w.Topology() != cluster.Sentinel {
		return nil
	}
	s := &watched{Master: process.MasterName, Routes: map[string]string{}}
	at := w.Endpoints(client)
	for addr, name := range w.Announced() {
		s.Routes[addr] = at[name]
		if slices.Contains(witnesses, name) {
			s.Sentinels = append(s.Sentinels, addr)
		}
	}
	slices.Sort(s.Sentinels)
	return s
}

// node is the primary as a lock gets it.
func (s *watched) node(name, client string) impl.Node {
	d := &impl.Discovery{MasterName: s.Master, Addrs: s.Sentinels, Dial: s.dial}
	dialPrimary := func(ctx context.Context) (net.Conn, error) { return redisclient.DialPrimary(ctx, d) }
	return impl.Node{
		Name: name,
		Options: func() *redis.Options {
			return redisclient.WithDefaults(&redis.Options{
				// A lock that asks for no failover client is led to the
				// primary of the moment at every dial. The address is never
				// dialed, and an IP literal, which nobody looks up.
				Addr: "127.0.0.1:0", ClientName: client, PoolSize: 10,
				Dialer: func(ctx context.Context, _, _ string) (net.Conn, error) { return dialPrimary(ctx) },
			})
		},
		Connect: func(o *redis.Options) redis.UniversalClient { return redisclient.Failover(d, o) },
		Dial:    dialPrimary, Discovery: d,
	}
}

// dial leads an announced address through the client's own proxy.
func (s *watched) dial(ctx context.Context, addr string) (net.Conn, error) {
	own, ok := s.Routes[addr]
	if !ok {
		return nil, fmt.Errorf("dial %s: no server announces that address", addr)
	}
	return dialTCP(ctx, own)
}
