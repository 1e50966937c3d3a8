package worlds

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/campaign"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/process"
	core "github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/internal/testkit/cputime"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/stalled"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// Every Sentinel and Cluster scenario, with each of its locks, has one verdict in virtual and in
// real time, and so has ZooKeeper. Both worlds use the same TTL, because an election takes the same
// time whatever the TTL is. No run is repeated.
func TestParityOfVirtualServers(t *testing.T) {
	needs.LongOnly(t, "fifty runs in real time")
	needServers(t)
	needs.Met(t, process.AvailableFor(cluster.ZooKeeper))
	var jobs []store.Job
	for _, name := range scenarios.Names() {
		s, err := scenarios.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		for i := 0; i < len(s.Locks) && (strings.HasPrefix(name, "sentinel-") || strings.HasPrefix(name, "cluster-")); i++ {
			jobs = append(jobs, store.Job{Scenario: name, Lock: s.Locks[i], World: "process", Seed: 1, TTL: core.DefaultSimTTL})
		}
	}
	for _, name := range []string{"kleppmann-gc-pause", "kleppmann-fencing", "delayed-write", "crash-restart-keep", "node-stall", "majority-down"} {
		jobs = append(jobs, store.Job{Scenario: name, Lock: "zookeeper", World: "process", Seed: 1, TTL: core.DefaultSimTTL})
	}
	real, histories := sideBySide(t.TempDir(), jobs, 4)
	table := []string{"scenario\tlock\tvirtual time\treal time\tstall"}
	for i, j := range jobs {
		j.World = "sim"
		virtual, _ := campaign.Play(t.Context(), j, "")
		stall, explained := "", false
		same := agree(virtual, real[i])
		if !same {
			stall, explained = stalled.Explains(histories[i], accuses(real[i]))
		}
		if !asExpected(i, virtual) || !same && !explained {
			t.Errorf("%s / %s: virtual time gives %s %v, real time %s %v %s\n%s", j.Scenario, j.Lock,
				told(virtual), virtual.Mismatches, told(real[i]), real[i].Mismatches, real[i].Error, complaints(real[i]))
		}
		table = append(table, fmt.Sprintf("%s\t%s\t%s\t%s\t%s", j.Scenario, j.Lock, told(virtual), told(real[i]), stall))
	}
	publish(t, table)
}

// footprint returns the live heap in MiB, and the number of open descriptors.
func footprint() (heap, descriptors float64) {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&stats)
	open, _ := os.ReadDir("/proc/self/fd")
	return float64(stats.HeapAlloc) / (1 << 20), float64(len(open))
}

// BenchmarkFailover compares whole runs, with all checks, in virtual and in real time.
func BenchmarkFailover(b *testing.B) {
	needs.Programs(b, "cc", "redis-server")
	needs.Met(b, process.AvailableFor(cluster.ZooKeeper))
	for _, world := range []string{"sim", "process"} {
		for _, c := range [][2]string{{"sentinel-failover", "basic"}, {"cluster-failover", "basic"}, {"kleppmann-gc-pause", "zookeeper"}} {
			b.Run(world+"/"+c[0], func(b *testing.B) {
				j := store.Job{Scenario: c[0], Lock: c[1], World: world, TTL: 6 * time.Second}
				for ; world == "sim" && j.Seed < 2; j.Seed++ { // these boot the servers
					campaign.Play(b.Context(), j, "")
				}
				heap, descriptors := footprint()
				start, unexpected := cputime.Total(), 0
				for b.Loop() {
					j.Seed++
					if r, _ := campaign.Play(b.Context(), j, ""); reports.Stand(r) != reports.AsExpected {
						unexpected++
						b.Log(r.Repeat, r.Mismatches, r.Error)
					}
				}
				b.ReportMetric((cputime.Total()-start).Seconds()/float64(b.N), "cpu-s/op")
				b.ReportMetric(float64(unexpected), "unexpected")
				heapAfter, descriptorsAfter := footprint()
				b.ReportMetric(heapAfter-heap, "heap-growth-MiB")
				b.ReportMetric(descriptorsAfter-descriptors, "descriptor-growth")
			})
		}
	}
}
