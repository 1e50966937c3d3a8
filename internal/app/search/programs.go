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

// The plans for several programs are those for a job. Their starts are arrivals: each sends a request, and starts a
// replica of each program that exits. The other replicas are there from the beginning.

const (
	// programsStop is the usual length of a run. It has room for two rounds of work that is due every minute.
	programsStop = 130 * time.Second
	// longerProgramsStop is for work that takes longer, or is due more rarely.
	longerProgramsStop = 11 * time.Minute
)

// programSet is what the search knows about several programs.
type programSet struct {
	programs   plan.Programs
	schedulers []string
	// hasRequests is true if there are request commands, and hasCheck if the invariant may depend on a run's length.
	hasRequests, hasCheck bool
	// hasOwnStop is true if the user has chosen the length of the runs.
	hasOwnStop bool
	rhythm
	// workRuns has a point of each run whose work gets faults: one for each request command.
	workRuns []point
	// requestTimes has the time of each request that gets faults.
	requestTimes map[requestID]time.Duration
}

type requestID struct{ worker, request int }

// newProgramSet returns nil unless the application has several programs.
func newProgramSet(s Search) *programSet {
	programs := s.programs()
	if programs == nil {
		return nil
	}
	e := &programSet{programs: programs, hasRequests: s.Commands > 0, hasCheck: s.Check != "", hasOwnStop: s.For > 0}
	e.requestTimes = map[requestID]time.Duration{}
	for _, scale := range programs {
		if s.Programs[scale.Program].IsScheduler(scale.Program) {
			e.schedulers = append(e.schedulers, scale.Program)
		}
	}
	return e
}

// cast returns a plan with the programs that it runs. The receiver may be nil.
func (e *programSet) cast(p plan.Plan) plan.Plan {
	if e == nil || p.Programs != nil || len(p.Starts) == 0 {
		return p
	}
	p.Programs = e.programs
	return p
}

// castCalm is [programSet.cast] for a plan of the calibration, in which one arrival means one replica of each program.
func (e *programSet) castCalm(p plan.Plan) plan.Plan {
	if e != nil && p.Programs == nil && len(p.Starts) == 1 {
		p.Programs = e.programs.Minimal()
	}
	return e.cast(p)
}

// noteTime remembers when a point's request is made, so that a run with a fault there lasts long enough.
// The receiver may be nil.
func (e *programSet) noteTime(p point) {
	if e == nil {
		return
	}
	id := requestID{p.request().Worker, p.request().Request}
	e.requestTimes[id] = max(e.requestTimes[id], p.request().End())
}

// rivalOf returns a worker that contends with the worker of a plan's last fault.
func rivalOf(p plan.Plan) int {
	worker, replicas := p.Last().Worker, p.Programs.Replicas()
	for i, r := range replicas {
		if i+1 != worker && r.Program == replicas[worker-1].Program {
			return i + 1
		}
	}
	return worker%p.Workers() + 1
}

// warmup returns the time from an arrival to the work that it causes at the earliest.
func (e *programSet) warmup() time.Duration {
	if e.hasRequests {
		return plan.Warmup
	}
	return 0
}

// isOnlyArrival reports whether a point is from a run of several programs with one arrival.
func (p point) isOnlyArrival() bool { return p.plan.Programs != nil && len(p.plan.Starts) == 1 }

// leadOfProgram is [point.lead] among several programs.
func (p point) leadOfProgram() time.Duration {
	worker := p.request().Worker
	isFirst := func(e *trace.Event) bool { return e.IsRequest() && e.Worker == worker }
	if len(p.Senders) > 0 && !slices.Contains(p.Profile.Jobs, p.ProgramOf(worker)) {
		return plan.Warmup
	}
	return p.Events[p.Find(isFirst)].At
}

// mixed is the workload of several programs.
type mixed struct{ job }

func (w mixed) traits() workload {
	return workload{
		behavior: w, hasFixedStop: true, hasCostlyProbes: true, longestPause: w.programSet.longest,
		workTime: w.profile.Duration + w.programSet.resend(),
	}
}

func (mixed) firstStop(limit time.Duration) time.Duration {
	if limit > 0 {
		return max(limit, plan.Warmup+2*time.Second)
	}
	return programsStop
}

// objection objects to a program or a request that fails, and to a server without requests.
func (w mixed) objection(alone *outcome) reason {
	for i, exit := range alone.Exits[:alone.Workers] {
		if exit.Status != 0 {
			return w.withDirections(w.failureOf(alone, i+1))
		}
	}
	if len(alone.Senders) == 0 {
		return reason{}
	}
	sender, entrance := alone.Senders[0], 1
	if i := alone.Find(func(e *trace.Event) bool { return e.Kind == trace.Received && e.At >= plan.Warmup }); i >= 0 {
		entrance = alone.Events[i].Worker
	}
	switch responses := describeResponses(alone.Trace, entrance); {
	case sender.Stopped:
		return because(RequestHangs, format.Seconds(alone.Stop), responses)
	case w.profile.Commands == 1 && (sender.Status != 0 || !facts.Succeeds(alone.Trace, entrance)):
		return because(RequestFails, responses, describeExit(alone.Trace, entrance))
	}
	return reason{}
}

func (mixed) failureOf(o *outcome, worker int) reason {
	return because(ReplicaFails, o.Name(worker), describeExit(o.Trace, worker))
}

// activeTime returns how long the work takes that one arrival causes.
func (w mixed) activeTime(alone *outcome) time.Duration {
	end, _ := facts.Examine(alone.Trace, w.profile).Stored().EndOfWork()
	return max(end-w.programSet.warmup(), 0)
}

// hasArrivals reports whether the starts of a plan make any difference.
func (w mixed) hasArrivals() bool { return w.programSet.hasRequests || len(w.profile.Jobs) > 0 }

// calmPlans ends with the plans of one arrival, whose runs supply the points.
func (w mixed) calmPlans(alone *facts.Facts) []plan.Plan {
	plans := w.meetings(alone)
	if !w.hasArrivals() {
		return plans[:1]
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

// stopOf gives a run with faults the time for a takeover. With a check, all such runs have one length, for which
// a run without faults vouches.
func (w mixed) stopOf(p plan.Plan) time.Duration {
	e := w.programSet
	switch {
	case e.hasCheck && !p.IsCalm() && w.extends:
		return w.extendedStop()
	case e.hasCheck, p.IsCalm() && e.hasOwnStop:
		return w.stop
	}
	latest := slices.Max(p.Starts) + e.warmup() + w.profile.Duration
	wait := e.takeoverTime()
	switch {
	case p.IsCalm():
		return max(latest+wait+e.period, min(w.stop, e.workEnd+wait)).Round(time.Second)
	case p.Ordered: // only the first half of a run is ordered
		return (2 * (latest + e.lease)).Round(time.Second)
	}
	for _, f := range p.Faults {
		at, isKnown := e.requestTimes[requestID{f.Worker, f.Request}]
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
func (w mixed) withRivals(second plan.Plan, r round, p point) (plan.Plan, bool) {
	fault, wait := second.Last(), w.programSet.takeoverTime()
	if r.kind.Delays() && !p.IsLocked(p.event) && w.programSet.resend() > 0 {
		fault.For = wait
	}
	second = second.WithFaults(second.Faults[0], fault)
	end := (p.request().At + cmp.Or(fault.For, wait) + w.profile.Duration + finishTime).Round(time.Second)
	if !w.programSet.hasCheck {
		second.Stop = max(second.Stop, end)
	}
	return second, end <= second.Stop
}

func (mixed) sequels(*outcome, time.Duration) ([]facts.Progress, bool) { return nil, false }

// runFirstOfPrograms runs one replica of each program, and learns their roles and how long their work takes.
func (c *calibration) runFirstOfPrograms() (r result, err error) {
	e, p := c.planner.programSet, plan.Plan{Starts: startTogether(1), Stop: c.planner.workload().firstStop(c.For)}
	if c.first, r, err = c.learnAlone(Job{Plan: p, Fresh: true}); err != nil {
		return r, err
	}
	c.alone = c.first
	if c.For == 0 && e.needsMoreTime(c.examine(c.first)) && fits(c.first.Trace, longerProgramsStop) {
		p.Stop = longerProgramsStop
		longer, r, err := c.learnAlone(Job{Plan: p, Fresh: true})
		if err != nil {
			return r, err
		}
		if e.showsMore(c.examine(longer), c.examine(c.first)) {
			c.alone = longer
		}
	}
	c.planner.stop = c.alone.Stop
	for i, exit := range c.alone.Exits[:c.alone.Workers] {
		if !exit.Stopped {
			c.profile.Jobs = append(c.profile.Jobs, c.alone.ProgramOf(i+1))
		}
	}
	r.doubt = e.learnRhythm(c.examine(c.alone))
	r.covered.Workers = len(e.programs.Replicas())
	if c.For == 0 {
		r.omit(EndlessProgram, format.Seconds(c.planner.stop))
	}
	return r, nil
}

// forPrograms adapts a table of phases to several programs. Their restarts and their rhythm take the place of the
// phases that add a worker to those of one program.
func (d *driver) forPrograms(table []row) []row {
	p := d.program
	if p.planner.programSet == nil || len(table) == 1 {
		return table
	}
	resumes := row{phase: newEarlyResumes(p), quota: uncounted}
	for i, r := range table {
		switch r.phase.(type) {
		case takeoverRuns:
			table[i] = resumes
		case *expiryOrders:
			table[i].skip = true
		}
	}
	table = slices.Insert(table, 0, row{phase: leftLocks{p, d.evidence}}, row{phase: failingRestarts{d.evidence}})
	later := slices.IndexFunc(table, func(r row) bool {
		_, followsLikelyFaults := r.phase.(*timeoutPauses)
		return followsLikelyFaults
	})
	if later < 0 { // the user has chosen the kinds of faults
		return table
	}
	across := &rhythmPauses{program: p, phase: phaseFunc(p.pausesAcrossSweep)}
	during := &rhythmPauses{program: p, phase: sweepDuringHold{p, d}}
	table = slices.Insert(table, later, row{phase: phaseFunc(across.rest)}, row{phase: phaseFunc(during.rest)})
	return slices.Insert(table, 2, row{phase: across, quota: uncounted}, row{phase: during, quota: uncounted}, resumes)
}

// leftLocks is the phase that watches for a lock which a fault leaves without a TTL. A probe that gets no work never
// asks for that lock, and so shows neither that it is stuck nor that it is taken over.
type leftLocks struct {
	*program
	evidence *evidence
}

func (leftLocks) next() (result, error) { return untested(ProbesOfPrograms), nil }

func (l leftLocks) observe(o *outcome) {
	f := o.facts.Stored()
	if h := f.LeftBehind(); h != nil && o.passes() && f.Successor(h) == nil {
		l.evidence.add(result{doubt: because(LockLeftBehind, o.Name(h.Worker), h.Key, l.Replay(&o.plan))})
	}
}
