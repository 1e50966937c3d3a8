package play

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
)

// outdatedServer returns why the real servers of a run are too old for its lock, or "". The simulated
// nodes report no version.
func outdatedServer(lock impl.Spec, versions map[string]string) string {
	if !slices.Contains(lock.Needs, impl.NeedDelex) {
		return ""
	}
	for _, product := range []string{"redis", "valkey"} {
		var major, minor int
		if _, err := fmt.Sscanf(versions[product], "%d.%d", &major, &minor); err != nil {
			continue
		}
		if hasDelex := product == "redis" && (major > 8 || major == 8 && minor >= 4); !hasDelex {
			return fmt.Sprintf("the lock %s needs DELEX, which %s %s lacks: "+
				"use Redis 8.4 or later, or the simulated nodes", lock.Name, product, versions[product])
		}
	}
	return ""
}

// HasSimulatedNodes reports whether the run uses the simulator's model of Redis.
func (c Config) HasSimulatedNodes() bool {
	isModeled := c.Topology != cluster.Sentinel && c.Topology != cluster.RedisCluster && !c.Topology.Store()
	return isModeled && c.Server == "" && !c.World.Name().Real()
}
