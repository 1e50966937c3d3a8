package search

import (
	"math"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// measureLeases finds the length of each lease that the requests do not show. If that fails for a lease in a row, no
// pause is known to outlast it, so the search cannot pass.
func (c *calibration) measureLeases() (r result, err error) {
	run := c.planner.firstPoint(c.alone)
	for _, h := range run.UnreadLeases() {
		isMeasured := false
		if c.choosesArrivals() { // see [calibration.measureRedelivery]
			if isMeasured, err = c.measureLease(run.at(run.EndOfAcquire(h)), h); err != nil {
				return r, err
			}
		}
		if !isMeasured && h.IsClaim() && c.Only == nil {
			r.doubt = because(UnmeasuredLease, h.Key.Pattern)
		}
	}
	return r, nil
}

// measureLease crashes a holder at a point, and bisects the time at which a rival gets in at its first attempt. The
// lease is the latest time that is known to be too early, so that no takeover after it is blamed on the rival.
// A lock that always refuses the rival is measured too: it has no lease.
func (c *calibration) measureLease(p point, h *facts.Hold) (isMeasured bool, _ error) {
	// maxRatio leaves the end of the lease within the margin of [afterLease].
	const maxLease, maxRatio, maxRuns = 12 * time.Hour, 1.03, 11
	refused, granted := facts.Attempt{Age: trace.BriefPause}, facts.Attempt{}
	age := maxLease
	for range maxRuns {
		start := (h.From + age - p.Events[h.Acquire].At).Round(time.Millisecond)
		stop := (start + h.From).Round(time.Second) + 2*time.Second
		late := plan.Plan{Starts: plan.Staggered(2, start, 0), Stop: stop}
		o, err := c.experiment(Job{Plan: late.WithFaults(p.fault(plan.Crash)), Exact: true})
		if err != nil {
			return false, err
		}
		if o.provesNothing() {
			return false, nil
		}
		attempt, ok := o.facts.Stored().FirstAttempt(h.Key.Pattern)
		if attempt.Succeeds {
			granted = attempt
		} else {
			refused = attempt
		}
		if !ok || !granted.Succeeds {
			return ok, nil
		}
		if float64(granted.Age) <= maxRatio*float64(refused.Age) {
			break
		}
		age = time.Duration(math.Sqrt(float64(refused.Age) * float64(granted.Age)))
	}
	if refused.Age > trace.BriefPause {
		c.learner.SetLease(h.Key.Pattern, refused)
	}
	return true, nil
}

// meetAfterLease lets rivals come late in the work of a holder that outlasts a stored time, if no rival has got in
// right after that time. It may be rounded, or be measured, and so end a little before the real lease.
func (c *calibration) meetAfterLease() (result, error) {
	h := c.examine(c.alone).FindHold(func(h *facts.Hold) bool {
		end, _ := h.RanOutAt()
		return h.Ending == facts.Released && end < h.To
	})
	isLost := func(other *facts.Hold) bool {
		return other.Key.Pattern == h.Key.Pattern && other.Ending == facts.Expired
	}
	letsRivalIn := func(o *outcome) bool { return c.examine(o).AnyHold(isLost) }
	if h == nil || !c.choosesArrivals() || slices.ContainsFunc(c.together, letsRivalIn) {
		return result{}, nil
	}
	end, _ := h.RanOutAt()
	overrun := h.To - end
	starts := plan.Staggered(c.Workers, end-h.From+overrun/2, overrun*2/5)
	return result{}, c.meet(c.planner.withStop(plan.Plan{Starts: starts}))
}
