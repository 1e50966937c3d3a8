package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Recovery code that takes back abandoned claims acts on what it has read a moment before. One run holds it up for long
// between the two steps, and shows when the others change those claims. Further runs let it go on right after each
// such change:
//
//	w1  claims, crashes
//	w2                   finds the claim abandoned   is paused ........................   takes it back
//	w3                                               takes it back   claims it anew

const (
	// maxReclaims bounds the kinds of reclaims that are delayed, and maxReclaimDelays the further runs for each.
	maxReclaims      = 2
	maxReclaimDelays = 3
)

// reclaims is the phase that delays recovery code; see [facts.Reclaim].
type reclaims struct {
	*program
	lab lab
	// seen has the requests with which the reclaims write, and pending has the reclaims that have yet to be delayed.
	seen    []trace.Hash
	pending []pendingReclaim
}

type pendingReclaim struct {
	facts.Reclaim
	run point
}

func newReclaims(p *program, l lab) *reclaims {
	s := &reclaims{program: p, lab: l}
	for _, o := range slices.Concat(p.together, []*outcome{p.alone}) {
		s.add(point{Facts: p.examine(o), plan: o.plan})
	}
	return s
}

// observe adds the reclaims that follow a crash. After a delay the holder comes back, and that is tested as a limit.
func (s *reclaims) observe(o *outcome) {
	if o.hadOneFault() && o.plan.Kind() == plan.Crash && o.passes() {
		s.add(point{Facts: o.facts.Stored(), plan: o.plan})
	}
}

func (s *reclaims) add(run point) {
	for _, reclaim := range run.Reclaims() {
		write := &run.Events[reclaim.Write]
		if len(s.seen) < maxReclaims && !slices.Contains(s.seen, write.Shape) && isTurn(&run.Events[reclaim.Read]) {
			s.seen, s.pending = append(s.seen, write.Shape), append(s.pending, pendingReclaim{reclaim, run})
		}
	}
}

// next delays one reclaim.
func (s *reclaims) next() (result, error) {
	if len(s.pending) == 0 {
		return result{}, nil
	}
	reclaim := s.pending[0]
	s.pending = s.pending[1:]
	longest := min(max(s.profile.Duration, 2*s.profile.Lease()), plan.MaxDelay).Round(time.Second)
	base, err := s.withRoom(reclaim, longest)
	if err != nil {
		return result{}, err
	}
	scout, err := s.lab.experiment(Job{Plan: s.delayed(base, reclaim, longest)})
	if err != nil || scout.provesNothing() || scout.Missed {
		return result{hasMore: true}, err
	}
	r := result{suspect: scout, hasMore: true}
	delays := scout.facts.Stored().ChangesDuring(reclaim.Reclaim)
	for _, delay := range delays[:min(len(delays), maxReclaimDelays)] {
		r.plans = append(r.plans, s.delayed(base, reclaim, (delay+trace.BriefPause).Round(time.Millisecond)))
	}
	return r, nil
}

// withRoom returns the plan of a reclaim's run, with a rival for the reclaimer and with time for a delay, if the
// invariant allows that.
func (s *reclaims) withRoom(reclaim pendingReclaim, delay time.Duration) (plan.Plan, error) {
	usual, at := reclaim.run.plan, reclaim.run.Events[reclaim.Write].At
	longer := usual
	if len(usual.Faults) > 0 && len(usual.Starts) < plan.MaxWorkers {
		longer.Starts = append(slices.Clone(usual.Starts), (at + arrivalGap).Round(time.Millisecond))
	}
	if !s.planner.workload().hasFixedStop {
		return longer, nil
	}
	longer.Stop = min(max(usual.Stop, (at+delay).Round(time.Second)), plan.MaxTime)
	if longer.String() == usual.String() {
		return usual, nil
	}
	if allowed, err := allows(s.lab, longer, s.alone.Trace); !allowed {
		return usual, err
	}
	return longer, nil
}

// delayed adds to a plan the fault that holds a reclaim up. If its worker is also a holder, only the reply is delayed.
func (s *reclaims) delayed(base plan.Plan, reclaim pendingReclaim, delay time.Duration) plan.Plan {
	fault := reclaim.run.at(reclaim.Write).fault(plan.PauseBefore)
	if reclaim.HasOwnClaim {
		fault = reclaim.run.at(reclaim.Read).fault(plan.SlowCall)
	}
	fault.For = delay
	delayed := base.WithFaults(append(slices.Clone(base.Faults), fault)...)
	if s.planner.workload().hasFixedStop {
		return delayed
	}
	return s.planner.withStop(delayed)
}
