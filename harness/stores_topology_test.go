package harness

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/impl/catalogue"
	"github.com/holdfast-io/holdfast/scenarios"
)

// A non-Redis lock runs on its own store, whatever the scenario's topology, with a TTL that the store
// supports.
func TestDefaultsOfStores(t *testing.T) {
	s := &scenarios.Scenario{Topology: map[string]cluster.Topology{scenarios.Default: cluster.Independent}}
	for _, tt := range []struct {
		lock     string
		world    cluster.World
		given    time.Duration
		topology cluster.Topology
		ttl      time.Duration
	}{
		{"etcd", cluster.Process, 0, cluster.Etcd, DefaultStoreTTL},
		{"postgres-advisory", cluster.Process, 0, cluster.Postgres, DefaultStoreTTL},
		{"zookeeper", cluster.Process, 5 * time.Second, cluster.ZooKeeper, 5 * time.Second},
		{"etcd", cluster.Sim, 0, cluster.Etcd, DefaultSimTTL},
		{"basic", cluster.Process, 0, cluster.Independent, DefaultProcessTTL},
	} {
		e, ok := catalogue.Find(tt.lock)
		if !ok {
			t.Fatalf("there is no lock %s", tt.lock)
		}
		got := Config{Scenario: s, Lock: e, World: tt.world, TTL: tt.given}.WithDefaults()
		if got.Topology != tt.topology || got.TTL != tt.ttl {
			t.Errorf("%s in %s: topology %s and TTL %v, want %s and %v", tt.lock, tt.world, got.Topology, got.TTL, tt.topology, tt.ttl)
		}
	}
	basic, _ := catalogue.Find("basic")
	c, err := Config{Scenario: s, Lock: basic, World: cluster.Process, Topology: cluster.Etcd}.Play()
	if err != nil {
		t.Fatal(err)
	}
	if why := c.Missing(cluster.Topologies(), nil); why != "the lock basic needs Redis, which the topology etcd does not have" {
		t.Errorf("basic on etcd: %q", why)
	}
}
