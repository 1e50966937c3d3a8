package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A pause within a lease leaves a margin at first, and is much shorter than a long lease, because the polls of the
// waiters make it costly. Only if waiters give up later does every point get a pause that is long enough for that.

// maxPolls bounds the requests of the waiters during one pause.
const maxPolls = trace.MaxEvents / 5

// waiters is the phase that pauses the holders for as long as their leases allow.
type waiters struct {
	*program
	lab lab
	// isQuick limits the phase to the read before a write, under a lease that is too long for the usual pause.
	isQuick bool
	// outlasted is the longest pause that waiters have outlasted.
	outlasted time.Duration
	// affordable is the length of a pause in which they would poll [maxPolls] times.
	affordable time.Duration
}

func (s *waiters) observe(o *outcome) {
	fault, f := o.plan.Last(), o.facts.Stored()
	isPause := o.hadOneFault() && fault.Kind.Pauses()
	isLongest := fault.For > max(s.outlasted, trace.BriefPause)
	if isPause && isLongest && !o.isFastForwarded() && f.HasWaiterThroughPause() {
		s.outlasted, s.affordable = fault.For, min(fault.For/time.Duration(len(f.Refused)), time.Hour)*maxPolls
	}
}

func (s *waiters) next() (paused result, _ error) {
	var plans []plan.Plan
	isLimited := false
	for _, r := range []round{{plan.PauseAfter, short}, {plan.PauseBefore, short}} {
		for _, p := range s.points {
			if s.isQuick && !(r.kind == plan.PauseAfter && p.readsForWrite() && p.slack()*9/10 > minLongPause) {
				continue
			}
			survivable := (p.slack() - trace.NoticeableDelay).Round(time.Millisecond)
			delay := min(survivable, s.affordable.Round(time.Second), s.planner.workload().longestPause/2)
			if p.isAlone() && delay > s.planner.delay(p, short) && s.planner.applies(r, p) {
				plans = append(plans, s.planner.withStop(s.planner.withDelay(r, p, delay)))
				isLimited = isLimited || delay < survivable
			}
		}
	}
	if len(plans) == 0 {
		return paused, nil
	}
	longest := slices.MaxFunc(plans, func(a, b plan.Plan) int { return cmp.Compare(a.FaultTime(), b.FaultTime()) })
	o, err := s.lab.experiment(Job{Plan: longest})
	if err != nil {
		return paused, err
	}
	if o.provesNothing() || o.Missed || o.facts.Stored().HasWaiterThroughPause() {
		if isLimited || o.provesNothing() {
			paused.omit(PatientWaiters, format.Seconds(longest.FaultTime()))
		}
		if o.diagnosis == nil {
			return paused, nil
		}
	}
	paused.plans = s.shard(plans)
	return paused, nil
}
