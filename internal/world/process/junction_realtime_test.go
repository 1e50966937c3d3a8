//go:build realtime

package process

import (
	"os/exec"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// An adapter is a child of its client, and its library dials the addresses that the servers announce.
func TestAChildOfAClientReachesAnAnnouncedAddress(t *testing.T) {
	needs.Programs(t, "redis-cli")
	r, exits := new(record), make(chan error, 1)
	w := start(t, cluster.Sentinel, 3, 2, func(cfg *Config) {
		cfg.Witnesses = 3
		cfg.OnServer, cfg.OnClientExit = r.add, func(_ string, err error) { exits <- err }
	})
	host, port, err := w.announced("n1", 0)
	must(t, err)
	// The second command keeps the shell from replacing itself with the first.
	const script = `redis-cli -h "$0" -p "$1" SET lock token; exit $?`
	must(t, w.StartClient("c2", exec.Command("sh", "-c", script, host, port)))
	must(t, <-exits)
	if got := stored(t, w, "n1", "lock"); got != "token" {
		t.Fatalf("the key is %q", got)
	}
	eventually(t, "the trace has the SET of c2", func() bool {
		return slices.ContainsFunc(r.take(), func(e history.Server) bool { return e.Cmd == "SET" && e.Client == "c2" })
	})
}
