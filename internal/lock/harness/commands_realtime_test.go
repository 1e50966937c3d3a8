//go:build realtime

package harness

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/world/process"
)

const crashesAtItsGrant = `
name: crash-at-grant
about: The client dies between its first script and the reply, and leaves a strike without a command.
clients: 1
length: 5s
nemesis:
  - {when: {command: EVAL}, crash: {client: caller}}
  - {when: {at: 0s}, strike: {client: c1, node: resource, deed: lose-request}}
final: {heal: false}
`

// The lock first sends EVALSHA, which fails with NOSCRIPT and must not fire the trigger.
func TestAFaultAtACommandPrecedesItsReply(t *testing.T) {
	needs.Met(t, process.AvailableFor(cluster.Single))
	t.Parallel()
	scenario, lock := parsed(t, crashesAtItsGrant), entry(t, "reentrant")
	r := Run(t.Context(), Config{Scenario: scenario, Lock: lock, Seed: 1, World: cluster.Process, Dir: t.TempDir()})
	if r.Err != nil || r.Skipped != "" {
		t.Fatal(r.Err, r.Skipped)
	}
	var never []string
	hasKey := false
	for _, ev := range r.History.Events {
		switch {
		case ev.Op != nil && ev.Op.F == history.Acquire && ev.Op.Type == history.OK:
			t.Error("the client has read its grant")
		case ev.Server != nil:
			hasKey = hasKey || ev.Server.Owner != ""
		case ev.Nemesis != nil && ev.Nemesis.Phase == history.Never:
			never = append(never, ev.Nemesis.Fault)
		}
	}
	if !hasKey {
		t.Error("the node has not granted the lock")
	}
	if want := []string{"lose-request of a command from c1 to resource, 1 more to come"}; !slices.Equal(never, want) {
		t.Errorf("%q never fired, want %q", never, want)
	}
}
