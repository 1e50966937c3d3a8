package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

const (
	// programsStop is the usual length of a run. It has room for two rounds of work that is due every minute.
	programsStop = 130 * time.Second
	// longerProgramsStop is for work that takes longer, or is due more rarely.
	longerProgramsStop = 11 * time.Minute
)

// pipeline is work that passes through several programs, as from a server through a queue to its consumers. Its plans
// are those for a job. Their starts are arrivals: each sends a request, and starts a replica of each job.
type pipeline struct{ job }

// entranceOf returns the worker that gets a run's first request, or without HTTP, the first that listens.
func entranceOf(t *trace.Trace) int {
	if i := t.Find(func(e *trace.Event) bool { return e.Kind == trace.Received && e.At >= plan.Warmup }); i >= 0 {
		return t.Events[i].Worker
	}
	return max(slices.IndexFunc(t.Exits, func(e trace.Exit) bool { return e.Listened }), 0) + 1
}

func (w pipeline) longerStop(first *facts.Facts) (time.Duration, bool) {
	return longerProgramsStop, w.needsMoreTime(first.Stored()) && fits(first.Trace, longerProgramsStop)
}

func (w pipeline) learnRoles(alone *facts.Facts, limit time.Duration) (r result) {
	jobs := 0
	for i, exit := range alone.Exits[:alone.Workers] {
		switch scale := w.programs[i]; {
		case !exit.Stopped:
			w.profile.Workload[scale.Program], jobs = trace.Job, max(jobs, scale.Replicas)
		case exit.Listened:
			w.profile.Workload[scale.Program] = trace.Service
		}
	}
	if w.profile.Commands > 0 {
		entrance := w.programs[entranceOf(alone.Trace)-1]
		w.profile.Workload[entrance.Program], w.entrances = trace.Service, entrance.Replicas
	} else if jobs > 1 { // each arrival is a replica of a job
		w.workers = jobs
	}
	if program := w.silentScheduler(alone); program != "" {
		r.doubt = because(SilentScheduler, program, format.Seconds(alone.Stop))
	}
	if limit == 0 {
		r.omit(EndlessProgram, format.Seconds(alone.Stop))
	}
	r.covered.Workers = len(w.programs.Replicas())
	return r
}

// activeTime returns how long the work takes that one arrival causes.
func (w pipeline) activeTime(alone *outcome) time.Duration {
	f := facts.Examine(alone.Trace, w.profile).Stored()
	end, _ := f.EndOfWork()
	active := max(end-w.warmup, 0)
	for worker := 1; worker <= f.Workers; worker++ {
		if f.RoleOf(worker) == trace.Job {
			active = max(active, f.LastActive(worker))
		}
	}
	return active
}

// calmPlans ends with the plans of one arrival, whose runs supply the points. Without arrivals, the replicas also start
// one after the other, like those of one loop.
func (w pipeline) calmPlans(alone *facts.Facts) []plan.Plan {
	plans := w.meetings(alone)
	if !w.hasArrivals() {
		plans = plans[:1]
		for _, starts := range endless(w).arrivals(alone) {
			plans = append(plans, w.withStop(plan.Plan{Starts: starts, ColdStart: true}))
		}
		return plans
	}
	if w.entrances > 1 {
		for _, p := range plans[:2] { // the requests come at once, and one after the other
			p.Shared = true
			plans = append(plans, p)
		}
	}
	for command := range max(w.profile.Commands, 1) {
		first := w.withStop(plan.Plan{Starts: startTogether(1)})
		if command > 0 {
			first.Commands = []int{command}
		}
		plans = append(plans, first)
	}
	return plans
}

// probedStarts returns the arrivals of the calm run that has supplied the point of the plan's fault.
func (pipeline) probedStarts(p plan.Plan) []time.Duration {
	if slices.Max(p.Starts) == 0 {
		return p.Starts
	}
	return startTogether(1)
}

func (pipeline) sequels(o *outcome, struck time.Duration) ([]facts.Progress, bool) {
	return endless{}.sequels(o, struck)
}

func (pipeline) remains(o *outcome) remains { return endless{}.remains(o) }

func (pipeline) firstStop(limit time.Duration) time.Duration {
	if limit > 0 {
		return max(limit, plan.Warmup+2*time.Second)
	}
	return programsStop
}

// objection returns why the application cannot be tested, if a program or a request fails without any fault. There is
// one exception, in the run by which the application is judged. A worker that fails after it has got a lock may have
// met a bug, such as a lease that has ended, so [calibration.holdersFail] decides about it.
func (w pipeline) objection(alone *outcome) reason {
	f := facts.Examine(alone.Trace, w.profile)
	isJudged := alone.plan.Commands == nil && alone.Stop != longerProgramsStop
	for i, exit := range alone.Exits[:alone.Workers] {
		mayShowBug := isJudged && f.HasAcquired(i+1, len(f.Events))
		if exit.Status != 0 && !mayShowBug {
			return w.withDirections(w.failureOf(alone, i+1))
		}
	}
	if len(alone.Senders) == 0 {
		return reason{}
	}
	sender, entrance := alone.Senders[0], entranceOf(alone.Trace)
	switch responses := describeResponses(alone.Trace, entrance); {
	case sender.Stopped:
		return because(RequestHangs, format.Seconds(alone.Stop), responses)
	case w.profile.Commands == 1 && (sender.Status != 0 || !facts.Succeeds(alone.Trace, entrance)):
		return requestFailure(alone.Trace, entrance)
	}
	return reason{}
}

func (pipeline) failureOf(o *outcome, worker int) reason {
	return because(ReplicaFails, o.Name(worker), describeExit(o.Trace, worker)).shownBy(o)
}

// stopOf also lets all jobs finish.
func (w pipeline) stopOf(p plan.Plan) time.Duration {
	stop := w.stopOfLoops(p)
	switch {
	case !w.profile.Workload.Has(trace.Job):
		return stop
	case w.hasCheck: // the run is lengthened no more than the work itself needs
		work := time.Duration(len(p.Starts)) * w.profile.Duration
		return max(stop, (max(work, slices.Max(p.Starts)+w.profile.Duration) + finishTime).Round(time.Second))
	}
	return max(stop, w.job.stopOf(p))
}

// stopOfLoops gives a run with faults the time for a takeover. With a check, all such runs have one length, so that
// one run without faults can show that the check passes at that length.
func (w pipeline) stopOfLoops(p plan.Plan) time.Duration {
	switch {
	case w.hasCheck && !p.IsCalm() && w.extends:
		return w.extendedStop()
	case w.hasCheck, p.IsCalm() && w.hasOwnStop:
		return w.stop
	}
	latest := slices.Max(p.Starts) + w.warmup + w.profile.Duration
	wait := w.takeoverTime()
	switch {
	case p.IsCalm():
		return max(latest+wait+w.period, min(w.stop, w.workEnd+wait)).Round(time.Second)
	case p.Ordered: // only the first half of a run is ordered
		return (2 * (latest + w.lease)).Round(time.Second)
	}
	for _, f := range p.Faults {
		at, isKnown := w.requestTimes[requestID{f.Worker, f.Request}]
		if !isKnown && f.Request > 0 {
			at = latest + wait
		}
		if f.Kind.Delays() && f.For >= wait { // any takeover has happened meanwhile
			at -= wait - finishTime
		}
		latest = max(latest, max(at, f.At)+f.For+w.profile.Duration)
	}
	return min(latest+wait, plan.MaxTime).Round(time.Second)
}

// withRivals pauses recovery code for as long as a takeover needs, unless the pause is meant to stay within a lease.
func (w pipeline) withRivals(second plan.Plan, r round, p point) (plan.Plan, bool) {
	fault, wait := second.Last(), w.takeoverTime()
	if r.kind.Delays() && !p.IsLocked(p.event) && w.resend() > 0 {
		fault.For = wait
	}
	second = second.WithFaults(second.Faults[0], fault)
	end := (p.request().At + cmp.Or(fault.For, wait) + w.profile.Duration + finishTime).Round(time.Second)
	if !w.hasCheck {
		second.Stop = max(second.Stop, end)
	}
	return second, end <= second.Stop
}

// leftLocks is the phase that watches for a lock which a fault leaves without a TTL. A probe that gets no work never
// asks for that lock, and so shows neither that it is stuck nor that it is taken over.
type leftLocks struct {
	*program
	evidence *evidence
}

func (leftLocks) next() (result, error) { return result{}, nil }

func (l leftLocks) observe(o *outcome) {
	f := o.facts.Stored()
	if h := f.LeftBehind(); h != nil && o.passes() && f.Successor(h) == nil {
		l.evidence.add(result{doubt: because(LockLeftBehind, o.Name(h.Worker), h.Key, l.Replay(&o.plan)).shownBy(o)})
	}
}
