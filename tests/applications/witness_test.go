//go:build linux && integration

package applications

import (
	"context"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

// withLiveWitness returns a runner that runs the witness live, and replays all other runs. Only the
// witness is run with source lines.
func withLiveWitness(stored []storedRun, live runnerFunc) runnerFunc {
	replay := replaying(stored)
	return func(ctx context.Context, j search.Job, b search.Batch) *trace.Trace {
		if j.Locate {
			return live(ctx, j, b)
		}
		return replay(ctx, j, b)
	}
}

func TestLiveWitnesses(t *testing.T) {
	eachPair(t, func(t *testing.T, p incidents.Pair) {
		needs.Sampled(t, 4)
		if p.Missed != "" {
			return
		}
		stored := readRecording(t, p.Name)
		broken := withLiveWitness(stored.Broken, live(t, p, p.Broken))
		fixed := withLiveWitness(stored.Fixed, live(t, p, p.Fixed))
		wantSameVerdict(t, p, answerOf(t, p, broken, fixed))
	})
}
