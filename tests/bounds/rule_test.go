//go:build integration || long

package bounds

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/tests/internal/saferegion"
)

// The rule of docs/choosing-a-lock.md must give the model's longest safe work, on any odd number of nodes.
func TestRuleAgreesWithModel(t *testing.T) {
	s := source{rand.New(rand.NewPCG(*seed, 0))}
	for range 12 {
		ttl := s.between(5*time.Second, 30*time.Second)
		b := saferegion.Bounds{
			TTL: ttl, Nodes: pick(s, 1, 3, 5), AtOnce: 4, ClockRate: pick(s, 0, 0.001, 0.1),
			Pause: s.between(0, ttl/5), LateMessage: s.between(0, ttl/5), Step: s.between(0, ttl/5), StepNodes: 1,
			Outage: saferegion.Outage{Nodes: 1, AtLeast: s.between(ttl/2, ttl), Loses: pick(s, 0, time.Second)},
		}
		design := saferegion.Designs(ttl)["redlock"]
		design.ReusesValueAfter = 0

		firstLoss := time.Duration(float64(ttl-b.Step) / (1 + b.ClockRate))
		if b.Outage.Loses > 0 {
			firstLoss = min(firstLoss, b.Outage.AtLeast)
		}
		acquire := time.Duration(b.Nodes/2) * design.Timeout
		longestWork := firstLoss - acquire - b.Pause - b.LateMessage

		for _, excess := range []time.Duration{-time.Millisecond, time.Millisecond} {
			b.Work = longestWork + excess
			got, wantSafe := saferegion.Explore(design, b), excess < 0
			if (got.TwoHolders == saferegion.Safe) != wantSafe || (got.LostUpdate == saferegion.Safe) != wantSafe {
				t.Errorf("%+v: the model gives %+v, and the rule allows work of %v", b, got, longestWork)
			}
		}
	}
}
