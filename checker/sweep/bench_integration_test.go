//go:build integration

package sweep

import (
	"runtime"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// TestMillionCalls bounds the allocations for the plainest lock and for the most costly one.
// In "make long" it also bounds the growth of processor time: ten times the calls would take
// a hundred times as long if the cost were quadratic.
func TestMillionCalls(t *testing.T) {
	const most = 25
	for _, rules := range []Rules{{StrictBusy: true}, {Model: Semaphore, Permits: 3, StrictBusy: true}} {
		part, _ := judged(t, rules, 100_000)
		whole, asked := judged(t, rules, 1_000_000)
		t.Logf("model %d: a million calls in %v, a tenth in %v, %d MB allocated", rules.Model, whole, part, asked)
		if needs.Long() && whole > most*part || asked > 300 {
			t.Errorf("model %d: a million calls took %.0f times as long as a tenth of them, and %d MB", rules.Model, whole.Seconds()/part.Seconds(), asked)
		}
	}
}

// judged is how much processor time a history takes, at best of three, and how many
// MB are allocated.
func judged(t *testing.T, rules Rules, calls int) (took time.Duration, asked uint64) {
	t.Helper()
	ops := workload{rules: rules, ops: calls, refusals: true, lost: 100}.history()
	took = time.Hour
	for range 3 {
		runtime.GC()
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		began := cpu()
		got := Check(rules, ops)
		took = min(took, cpu()-began)
		runtime.ReadMemStats(&after)
		if got.Verdict != Linearizable {
			t.Fatal(got)
		}
		asked = (after.TotalAlloc - before.TotalAlloc) >> 20
	}
	return took, asked
}
