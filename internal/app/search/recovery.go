package search

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// recovery is the phase that finds out whether fresh workers get through after a fault. Most runs with a fault have
// a later worker that gets as far as usual, which shows that. Only the other faults cost a further run, in which
// probes come when all leases have ended.
type recovery struct {
	*program
	lab   lab
	found *findings
	// checked counts the setbacks that need no further look.
	setbacks []setback
	checked  int
	// probedStates has the writes that have left a job unfinished, and whose job has had its probes.
	probedStates []trace.Hash
}

// setback is a fault that has ended or disconnected a worker.
type setback struct {
	// plan has the fault and the probes.
	plan plan.Plan
	// sequels are what the other workers of any run have done after this fault.
	sequels []facts.Progress
	// chance is the first of those runs in which no lease was in the way, or nil.
	chance *chance
	// remains are from the first run that shows them.
	remains remains
	// unfinished is the write after which every run with this fault has left a job unfinished, or 0.
	unfinished trace.Hash
}

// observe adds a run's fault to the setbacks, if it may have left something behind.
func (r *recovery) observe(o *outcome) {
	if !o.hadOneFault() || !rowOf(o.plan.Kind()).leavesState {
		return
	}
	sequels, canProbe := r.planner.workload().sequels(o, o.Events[o.LastFault().Event].At)
	if !canProbe {
		return
	}
	probed := r.probePlan(o.plan)
	i := slices.IndexFunc(r.setbacks, func(b setback) bool { return b.plan.String() == probed.String() })
	var unfinished trace.Hash
	if job := o.facts.Unfinished(); job != nil && !job.HasEffect {
		unfinished = o.Events[job.Write].Shape
	}
	if i < 0 {
		i, r.setbacks = len(r.setbacks), append(r.setbacks, setback{plan: probed, unfinished: unfinished})
	}
	if unfinished == 0 {
		r.setbacks[i].unfinished = 0
	}
	r.setbacks[i].sequels = append(r.setbacks[i].sequels, sequels...)
	r.setbacks[i].chance = cmp.Or(r.setbacks[i].chance, r.chanceIn(o))
	r.setbacks[i].remains = cmp.Or(r.setbacks[i].remains, r.planner.workload().remains(o))
}

// probePlan returns the plan with the fault of another plan, and with probes. Its times do not depend on the
// fault, so that one run without a fault sets the goal for all.
func (r *recovery) probePlan(p plan.Plan) plan.Plan {
	const minWait, maxWait = 24 * time.Hour, 7 * 24 * time.Hour // a daily job must have work again
	starts := r.planner.workload().probedStarts(p)
	probed := r.planner.withStop(plan.Plan{Starts: starts, ColdStart: p.ColdStart, Directories: p.Directories})
	if command := p.Command(0); command > 0 {
		probed.Commands = []int{command}
	}
	probed.Stop += cmp.Or(r.Grace, plan.DefaultGrace)
	wait := min(max(facts.LongestLease(r.alone.Trace), minWait), maxWait)
	probed.Probe = (probed.Stop + trace.StopGrace + wait).Truncate(time.Minute) + time.Minute
	return probed.WithFaults(p.Faults...)
}

// next checks one setback.
func (r *recovery) next() (result, error) {
	if r.checked == len(r.setbacks) {
		return result{}, nil
	}
	if why := r.whyNoProbes(); why.isSet() {
		return untested(why.code), nil
	}
	r.checked++
	if slices.ContainsFunc(slices.Concat(r.found.list, r.found.postponed), keepsWorkersOut) {
		return result{}, nil
	}
	if r.isRepetition(r.checked - 1) {
		return result{hasMore: true}, nil
	}
	probed, err := r.probe(r.setbacks[r.checked-1])
	probed.hasMore = true
	return probed, err
}

func keepsWorkersOut(f *finding.Finding) bool {
	return f.Cause() == causes.NeverExpires || f.Cause() == causes.NeverRecovers
}

// whyMayRecover returns a reason if a failing run shows only that workers are kept out, although a further probe might
// get through, or an event of the database might clear the way.
func (c *confirmer) whyMayRecover(o *outcome) reason {
	if !keepsWorkersOut(o.finding()) {
		return reason{}
	}
	if slices.ContainsFunc(o.Remarks, func(remark string) bool { return strings.HasPrefix(remark, trace.IdleEvents) }) {
		const byEvent = "whether an event of the database lets a fresh worker get through after a fault, " +
			"because it runs no events. Without them, none gets through. The run is "
		return because(UnprovenRecovery, byEvent+c.program.Replay(&o.plan))
	}
	count := o.facts.CountOfLastProbe()
	if count < 0 {
		return reason{}
	}
	request := format.Shorten(o.Events[count].Shown, format.RequestLength)
	return because(CountedAttempts, request, o.diagnosis.Cause.Title, c.program.Replay(&o.plan))
}

// probe runs the probes after a setback, unless a worker has been seen to recover from it.
func (r *recovery) probe(b setback) (result, error) {
	goal, err := r.lab.goal(b.plan)
	switch {
	case err != nil || goal == nil: // the run that was to set the goal has ruled out a pass
		return result{}, err
	case b.unfinished != 0 && !slices.Contains(r.probedStates, b.unfinished):
		r.probedStates = append(r.probedStates, b.unfinished)
	case slices.ContainsFunc(b.sequels, func(p facts.Progress) bool { return goal.Shortfall(p) == nil }):
		return result{}, nil
	case r.planner.workload().hasCostlyProbes: // most probes reach the goal at once
		o, err := r.lab.experiment(Job{Plan: b.plan, Experiment: trace.Experiment{BriefProbe: true}})
		if err != nil {
			return result{}, err
		}
		brief := goal.Within(r.profile.Duration, r.alone.Trace)
		if !o.provesNothing() && brief.Shortfall(facts.ProgressOf(o.Trace, o.Workers+1, 0)) == nil {
			return result{}, nil
		}
	}
	return r.runProbes(b.plan)
}

// runProbes runs a plan with probes. If the fault has left a key that outlives their start, they come again when it
// has expired.
func (r *recovery) runProbes(p plan.Plan) (result, error) {
	o, err := r.lab.experiment(Job{Plan: p})
	if err != nil {
		return result{}, err
	}
	if o.provesNothing() {
		return unjudgedRecovery(o), nil
	}
	probed := result{suspect: o}
	first, second := o.facts.Shortfalls()
	if first == nil {
		return probed, nil
	}
	leaveOpen := func(why reason) {
		if second == nil { // a late recovery is no bug
			probed.untested = append(probed.untested, why)
		} else {
			probed.doubt = because(UnprovenRecovery, why.text).shownBy(o)
		}
	}
	expiry := o.facts.LateExpiry()
	later := expiry.Truncate(time.Minute) + 2*time.Minute
	switch {
	case o.facts.ProbesUseRealClock():
		leaveOpen(because(RecoveryInRealTime, r.Replay(&p)))
	case later > plan.MaxTime:
		leaveOpen(because(RecoveryAfterExpiry, format.Seconds(expiry.Round(time.Hour)), r.Replay(&p)))
	case expiry > 0:
		p.Probe = later
		return r.runProbes(p)
	}
	for _, program := range r.idle { // it may wake up once a day, and clear what the fault has left
		if isIdle, err := staysIdle(r.lab, program, plan.ProbeInterval); !isIdle {
			probed.suspect = nil
			leaveOpen(because(RecoveryByIdle, program.Program, r.Replay(&p)))
			return probed, err
		}
	}
	return probed, nil
}

// unjudgedRecovery rules out a pass, because a run that was to test the recovery has no verdict.
func unjudgedRecovery(o *outcome) result {
	const what = "whether a fresh worker gets through after a fault, because a run with that worker has no verdict: "
	return result{doubt: because(UnprovenRecovery, what+o.result().Reason)}
}
