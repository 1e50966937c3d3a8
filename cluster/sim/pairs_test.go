package sim

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/testkit/faultpairs"
)

func TestPairsOfFaults(t *testing.T) {
	cfg := Config{Topology: cluster.Replicated, Nodes: faultpairs.Nodes, Clients: faultpairs.Clients}
	for _, c := range faultpairs.Cases(Abilities(cfg.Topology)) {
		inWorld(t, cfg, func(w *World) {
			var blocked atomic.Bool
			runs := func() bool {
				if !blocked.Swap(true) {
					go func() {
						w.Step(faultpairs.Victim)
						blocked.Store(false)
					}()
				}
				synctest.Wait()
				return !blocked.Load()
			}
			if err := c.Check(faultpairs.World{Cluster: w, Dial: w.Dial, VictimRuns: runs}); err != nil {
				t.Error(err)
			}
		})
	}
}
