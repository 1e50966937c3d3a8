//go:build linux && integration

package servers_test

import (
	"context"
	"net"
	"testing"

	"github.com/holdfast-io/holdfast"
	_ "github.com/holdfast-io/holdfast/cli/servers"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl/baselines/etcd"
	"github.com/holdfast-io/holdfast/impl/baselines/postgres"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/world/process"
)

// postgresByAddress connects as a library does that takes no dialer.
func postgresByAddress(env holdfast.Env) (holdfast.Lock, error) {
	node := env.Nodes[0]
	node.Dial = func(ctx context.Context) (net.Conn, error) { return new(net.Dialer).DialContext(ctx, "tcp", node.Addr) }
	env.Nodes = []holdfast.Node{node}
	return postgres.New(env)
}

func TestOtherStoresRunInVirtualTime(t *testing.T) {
	needs.Programs(t, "cc")
	for name, c := range map[string]holdfast.Config{
		"etcd":                {Store: "etcd", New: etcd.New, Renews: true},
		"postgres":            {Store: "postgres", New: postgres.New},
		"postgres by address": {Store: "postgres", New: postgresByAddress},
	} {
		t.Run(name, func(t *testing.T) {
			needs.Met(t, process.AvailableFor(cluster.Topology(c.Store)))
			c.Scenarios, c.Seeds = []string{"holder-dies"}, 1
			holdfast.TestWith(t, c)
		})
	}
}
