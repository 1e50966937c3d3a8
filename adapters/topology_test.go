package adapters_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/campaign"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/cluster/process"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/store"
)

// failoverFile returns the path of a lock file whose client runs in Sentinel or Cluster mode.
func failoverFile(name string) string { return "failover/" + name + ".yaml" }

// virtualServers declares what a test needs to run libraries on real servers in virtual time.
func virtualServers(t *testing.T) {
	t.Helper()
	libraries(t)
	needs.Programs(t, "cc", "redis-server")
}

// TestTrialsWithATopology includes the warm-up.
func TestTrialsWithATopology(t *testing.T) {
	virtualServers(t)
	files := []string{failoverFile("redis-py-sentinel")}
	if needs.Long() {
		files, _ = filepath.Glob(failoverFile("*")) // the pattern is well formed
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if wrong := try(t, file); wrong != "" {
				t.Error(wrong)
			}
		})
	}
}

// TestClientFollowsRedirects: an adapter reaches the addresses that servers announce.
func TestClientFollowsRedirects(t *testing.T) {
	virtualServers(t)
	r, _ := playIn(t, "sim", scenario(t, "cluster-slot-migration"), load(t, failoverFile("redis-py-cluster")))
	if r.Verdict != checker.Pass { // the scenario's coverage requires redirects
		t.Errorf("got %s %q, want a pass", r.Verdict, violations(r))
	}
}

// TestClientOfAnotherTopologyIsNotAccused: the result is unknown, and says what to do.
func TestClientOfAnotherTopologyIsNotAccused(t *testing.T) {
	for _, c := range []struct{ file, topology, want string }{
		{redisPy, "cluster", "add topology: cluster to its file"},
		{failoverFile("redis-py-sentinel"), "cluster", "needs the topology sentinel"},
		{failoverFile("redis-py-cluster"), "single", "needs the topology cluster"},
	} {
		r, _ := campaign.PlayScenario(t.Context(), scenario(t, "calm"), load(t, c.file).Spec(), store.Job{World: "sim", Seed: 1, Topology: c.topology})
		if said := fmt.Sprint(r.Checks); r.Verdict != checker.Unknown || !strings.Contains(said, c.want) {
			t.Errorf("%s on %s: got %s %q, want unknown with %q", c.file, c.topology, r.Verdict, said, c.want)
		}
	}
}

// TestSeedsRepeatThroughAFailover for each library in both modes. A lock file's topology replaces
// that of the scenario.
func TestSeedsRepeatThroughAFailover(t *testing.T) {
	virtualServers(t)
	needs.LongOnly(t, "160 runs on real servers, half of them with JVMs")
	const runs = 20
	for _, library := range []string{"redis-py", "ioredis", "redisson", "lettuce"} {
		for _, mode := range []string{"sentinel", "cluster"} {
			t.Run(library+"-"+mode, func(t *testing.T) {
				spec, s := load(t, failoverFile(library+"-"+mode)).Spec(), scenario(t, "sentinel-failover-renewal")
				var first string
				for i := range runs {
					r, h := campaign.PlayScenario(t.Context(), s, spec, store.Job{World: "sim", Seed: 7, TTL: 4 * time.Second})
					if r.Error != "" || !slices.ContainsFunc(h.Events, isFailover) {
						t.Fatalf("run %d had no failover: %s", i+1, r.Error)
					}
					if i == 0 {
						first = r.HistorySHA256
					}
					if r.HistorySHA256 != first {
						t.Fatalf("run %d gave the history %s, the first %s", i+1, r.HistorySHA256, first)
					}
					t.Logf("run %d: %s after %d calls", i+1, r.Verdict, r.Ops)
				}
			})
		}
	}
}

func isFailover(e history.Event) bool { return e.Nemesis != nil && e.Nemesis.Fault == "failover" }

// TestAdapterReachesAnnouncedAddressesInRealTime, and the trace knows whose commands it sends.
func TestAdapterReachesAnnouncedAddressesInRealTime(t *testing.T) {
	libraries(t)
	needs.Met(t, process.Available())
	f, s := load(t, failoverFile("redis-py-sentinel")), scenario(t, "testdata/alone.yaml")
	s.Suit(f.Spec())
	s.Clients = 1
	r, h := campaign.PlayScenario(t.Context(), s, f.Spec(), store.Job{World: "process", Seed: 1, TTL: 2 * time.Second})
	if r.Error != "" {
		t.Fatal(r.Error)
	}
	if !slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Server != nil && e.Server.Cmd == "SET" && e.Server.Client == "c1" }) {
		t.Error("the trace has no SET of c1")
	}
}
