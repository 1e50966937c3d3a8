//go:build integration

package bounds

import (
	"testing"

	_ "github.com/holdfast-io/holdfast/cli/servers/virtual"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestFailoverOnSentinel(t *testing.T) {
	needs.Programs(t, "cc", "redis-server")
	search := New(lockNamed(t, "basic"))
	for bounds, want := range map[string]Verdict{
		"failover: {lag: 100ms}":                    Unsafe,
		"failover: {lag: 100ms, down-at-least: 7s}": NoHarmFound,
	} {
		if r := search.Verdict(t.Context(), parse(t, "topology: sentinel, work: 6s, "+bounds)); r.Verdict != want {
			t.Errorf("%s: want %s, got\n%s", bounds, want, r.Text())
		}
	}
}
