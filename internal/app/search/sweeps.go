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
	// maxSweeps bounds the kinds of sweeps that are delayed, and maxSweepDelays the further runs for each.
	maxSweeps      = 2
	maxSweepDelays = 3
)

// sweeps is the phase that delays recovery code; see [facts.Sweep].
type sweeps struct {
	*program
	lab lab
	// seen has the requests with which the sweeps write, and pending has the sweeps that have yet to be delayed.
	seen    []trace.Hash
	pending []pendingSweep
}

type pendingSweep struct {
	facts.Sweep
	run point
}

func newSweeps(p *program, l lab) *sweeps {
	s := &sweeps{program: p, lab: l}
	for _, o := range slices.Concat(p.together, []*outcome{p.alone}) {
		s.add(point{Facts: p.examine(o), plan: o.plan})
	}
	return s
}

// observe adds the sweeps that follow a crash. After a delay the holder comes back, and that is tested as a limit.
func (s *sweeps) observe(o *outcome) {
	if o.hadOneFault() && o.plan.Kind() == plan.Crash && o.passes() {
		s.add(point{Facts: o.facts.Stored(), plan: o.plan})
	}
}

func (s *sweeps) add(run point) {
	for _, sweep := range run.Sweeps() {
		write := &run.Events[sweep.Write]
		if len(s.seen) < maxSweeps && !slices.Contains(s.seen, write.Shape) && isTurn(&run.Events[sweep.Read]) {
			s.seen, s.pending = append(s.seen, write.Shape), append(s.pending, pendingSweep{sweep, run})
		}
	}
}

// next delays one sweep.
func (s *sweeps) next() (result, error) {
	if len(s.pending) == 0 {
		return result{}, nil
	}
	sweep := s.pending[0]
	s.pending = s.pending[1:]
	longest := min(max(s.profile.Duration, 2*s.profile.Lease()), plan.MaxDelay).Round(time.Second)
	base, err := s.withRoom(sweep, longest)
	if err != nil {
		return result{}, err
	}
	scout, err := s.lab.experiment(Job{Plan: s.delayed(base, sweep, longest)})
	if err != nil || scout.provesNothing() || scout.Missed {
		return result{hasMore: true}, err
	}
	r := result{suspect: scout, hasMore: true}
	delays := scout.facts.Stored().ChangesDuring(sweep.Sweep)
	for _, delay := range delays[:min(len(delays), maxSweepDelays)] {
		r.plans = append(r.plans, s.delayed(base, sweep, (delay+trace.BriefPause).Round(time.Millisecond)))
	}
	return r, nil
}

// withRoom returns the plan of a sweep's run, with a rival for the sweeper and with time for a delay, if the invariant
// allows that.
func (s *sweeps) withRoom(sweep pendingSweep, delay time.Duration) (plan.Plan, error) {
	usual, at := sweep.run.plan, sweep.run.Events[sweep.Write].At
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

// delayed adds to a plan the fault that holds a sweep up. If its worker is also a holder, only the reply is delayed.
func (s *sweeps) delayed(base plan.Plan, sweep pendingSweep, delay time.Duration) plan.Plan {
	fault := sweep.run.at(sweep.Write).fault(plan.PauseBefore)
	if sweep.HasOwnClaim {
		fault = sweep.run.at(sweep.Read).fault(plan.SlowCall)
	}
	fault.For = delay
	delayed := base.WithFaults(append(slices.Clone(base.Faults), fault)...)
	if s.planner.workload().hasFixedStop {
		return delayed
	}
	return s.planner.withStop(delayed)
}
