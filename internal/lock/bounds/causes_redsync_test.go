//go:build !small

package bounds

import (
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redsync"
)

// redsync waits for every node, and go-redis for 5 s.
func TestTheWaitForASilentNodeIsACause(t *testing.T) {
	lock := InProcess(impl.Spec{Name: "redsync", New: redsync.New, Quorum: true, FixedTTL: 8 * time.Second})
	const deployment = "nodes: 3, work: 2s, harm: lost-update, pause: "
	const wait = "waiting for a silent node and a pause (lost update)"

	r := decide(t, lock, deployment+"2s")
	wantDecision(t, lock, r, []string{wait}, []string{"client timeout", "fence", "work", "pause"})
	if outcome := r.Answer(LostUpdate).Witness.Outcome; !strings.Contains(outcome, "waits 5s for the silent n3") {
		t.Errorf("the times do not add up: %s", outcome)
	}
	r = decide(t, lock, deployment+"12s")
	wantDecision(t, lock, r, []string{"a pause (lost update)", wait}, []string{"fence", "pause"})
}
