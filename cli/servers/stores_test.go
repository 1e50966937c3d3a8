//go:build linux && integration

package servers_test

import (
	"testing"

	"github.com/holdfast-io/holdfast"
	_ "github.com/holdfast-io/holdfast/cli/servers"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl/baselines/etcd"
	"github.com/holdfast-io/holdfast/impl/baselines/postgres"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/world/process"
)

func TestOtherStoresRunInVirtualTime(t *testing.T) {
	needs.Programs(t, "cc")
	for _, c := range []holdfast.Config{{Store: "etcd", New: etcd.New, Renews: true}, {Store: "postgres", New: postgres.New}} {
		t.Run(c.Store, func(t *testing.T) {
			needs.Met(t, process.AvailableFor(cluster.Topology(c.Store)))
			c.Scenarios, c.Seeds = []string{"holder-dies"}, 1
			holdfast.TestWith(t, c)
		})
	}
}
