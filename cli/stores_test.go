package cli

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/process"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// needStore is needServers for those of another store.
func needStore(t *testing.T, topology cluster.Topology) {
	t.Helper()
	needs.Met(t, process.AvailableFor(topology))
	needs.Slow(t, "runs in real time")
}

// What Redis's locks are told of pauses, crashes and clocks holds for the others,
// on their own servers and whatever topology the scenario has for Redis's.
func TestStoresOnRealServers(t *testing.T) {
	needs.Alone(t)
	t.Parallel()
	stories := []struct{ scenario, lock, want string }{
		{"majority-down", "etcd", "PASS"},
		{"kleppmann-fencing", "zookeeper", "exclusion        VIOLATION overrun"},
		{"kleppmann-clock-jump", "postgres", "exclusion        VIOLATION broken"},
		{"kleppmann-gc-pause", "etcd", "exclusion        VIOLATION overrun"},
		{"node-stall", "zookeeper", "PASS"},
		{"crash-restart-keep", "postgres", "PASS"},
	}
	if !needs.Long() {
		stories = stories[:3] // one of each store
	}
	for _, tt := range stories {
		t.Run(tt.scenario+" "+tt.lock, func(t *testing.T) {
			t.Parallel()
			store, _, _ := strings.Cut(tt.lock, "-")
			needStore(t, cluster.Topology(store))
			r := invoke(t, "run", tt.scenario, "--lock", tt.lock, "--on", "process", "--out", "", "--quiet", "-v")
			if !strings.Contains(r.out, tt.want) || !strings.Contains(r.out, tt.lock+"   as expected") {
				t.Errorf("exit %d, want %q in\n%s\n%s", r.code, tt.want, r.out, r.errs)
			}
			if !strings.Contains(r.out, "topology "+store) || !strings.Contains(r.out, "TTL 2s") {
				t.Errorf("the wrong place or TTL:\n%s", r.out)
			}
		})
	}
}

// What cannot be played says so, and is no pass.
func TestStoresThatCannotPlay(t *testing.T) {
	for _, tt := range []struct {
		args []string
		want string
	}{
		{[]string{"calm", "--lock", "etcd"}, "the sim world has no etcd"},
		{[]string{"kleppmann-clock-jump", "--lock", "etcd", "--on", "process"}, "the process world cannot do: clock-jump"},
		{[]string{"pause-during-acquire", "--lock", "redlock", "--on", "process"}, "the process world cannot do: pause-inside-acquire"},
		{[]string{"partition-minority", "--lock", "postgres", "--on", "process"}, "the postgres topology has one node"},
		{[]string{"calm", "--lock", "etcd", "--topology", "postgres", "--on", "process"}, "the lock etcd needs the topology etcd, not postgres"},
	} {
		t.Run(strings.Join(tt.args, " "), func(t *testing.T) {
			t.Parallel()
			if len(tt.args) > 3 {
				needStore(t, cluster.Etcd)
				needStore(t, cluster.Postgres)
			}
			r := invoke(t, append([]string{"run"}, append(tt.args, "--out", "", "--quiet", "-v")...)...)
			if !strings.Contains(strings.Join(strings.Fields(r.out), " "), tt.want) || !strings.Contains(r.out, "UNKNOWN") {
				t.Errorf("exit %d, want %q in\n%s\n%s", r.code, tt.want, r.out, r.errs)
			}
		})
	}
}
