package explore

import (
	"context"

	"github.com/holdfast-io/holdfast/reports"
)

// course sums up how a run went. The hash of its history would also differ for a random token in an error's text.
type course struct {
	ops     int
	seconds float64
	outcome string
}

func courseOf(r reports.Run) course { return course{r.Ops, r.VirtualSeconds, r.Outcome} }

// execution is a plan with the course of its first run.
type execution struct {
	plan   plan
	course course
}

// replaySample runs plans again until one takes another course. The seed does not control which ready case a select
// takes, nor the global source of math/rand/v2. A replay never replaces a result: what it finds is added.
func (x *searcher) replaySample(ctx context.Context) error {
	order := spread(len(x.executed))
	for _, i := range order[:min(len(order), x.Replays)] {
		if x.stopped || x.expired(ctx) || x.stalls.any() {
			break
		}
		first := x.executed[i]
		job, err := x.fastJob(first.plan)
		if err != nil {
			return err
		}
		again, err := x.run(ctx, first.plan, job, false)
		if err != nil {
			return err
		}
		if !interrupted(again.Run) && courseOf(again.Run) != first.course {
			x.findings.Varies = true
			x.sorter.add(first.plan, x.sorter.assess(first.plan, again.Run))
			break
		}
	}
	return nil
}
