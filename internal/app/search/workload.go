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
	// firstStop is how long one worker runs at first.
	firstStop = 5 * time.Minute
	// longestStop is how long a worker may run before it is taken for a program that never ends.
	longestStop = 70 * time.Minute
	// defaultFor is how long such a program then runs.
	defaultFor = 2 * time.Minute
)

// workload answers the questions that depend on how the work reaches the programs.
type workload struct {
	behavior
	// workTime is how long a worker needs to finish, or 0 if it never does.
	workTime time.Duration
	// longestPause is the longest pause for which a run has room.
	longestPause time.Duration
	// hasFixedStop is true if a run does not grow with its plan, and so may end before a failed holder's lease does.
	hasFixedStop bool
	// hasCostlyProbes is true if a probe goes on working when it has reached its goal.
	hasCostlyProbes bool
	// passesWorkOn is true if other programs may bring a worker's work to a rival. Every run then has room for that.
	passesWorkOn bool
	// entrances is the number of replicas that get the requests in turn, or 0.
	entrances int
}

// behavior has the answers that need more than a value. A job has the usual ones.
type behavior interface {
	firstRuns
	soloRuns
	meetings
	aftermath
	redeliveries
	failures
}

// firstRuns is how the calibration begins.
type firstRuns interface {
	// firstStop returns the length of the first run, given the user's limit or 0.
	firstStop(limit time.Duration) time.Duration
	// longerStop returns the length of a second run, and whether the first run calls for it.
	longerStop(first *facts.Facts) (time.Duration, bool)
	// showsMore reports whether that run takes the place of the first.
	showsMore(longer, first *facts.Facts) bool
	// learnRoles finds the role of each program in the run that counts. It may shorten the planner's stop.
	learnRoles(alone *facts.Facts, limit time.Duration) result
}

// soloRuns is what a run with one replica of each program shows.
type soloRuns interface {
	// objection returns why the run of one worker makes a search pointless, or no reason.
	objection(alone *outcome) reason
	// activeTime returns how long that worker is at work.
	activeTime(alone *outcome) time.Duration
}

// meetings is how the workers meet.
type meetings interface {
	// arrivals returns the start times with which several workers meet in normal operation, given
	// the run of one worker. It leaves out the start of all workers at once.
	arrivals(alone *facts.Facts) [][]time.Duration
	// calmPlans returns the plans of the runs in which workers meet without a fault.
	calmPlans(alone *facts.Facts) []plan.Plan
	// faultPoints returns the requests at which faults are injected.
	faultPoints(c *calmRuns) []point
	// stopOf returns when the workers of a plan are stopped.
	stopOf(p plan.Plan) time.Duration
}

// aftermath is how the workers go on after a fault.
type aftermath interface {
	// withRivals completes a plan whose second fault is a round's at a point. It returns false if no worker is left
	// to recover.
	withRivals(second plan.Plan, r round, p point) (plan.Plan, bool)
	// probedStarts returns the start times of a plan's workers in a run with probes.
	probedStarts(p plan.Plan) []time.Duration
	// sequels returns how far other workers have got after a run's fault. It returns false if a run with probes
	// cannot repeat that fault.
	sequels(o *outcome, struck time.Duration) ([]facts.Progress, bool)
	// remains identifies what a run leaves for the probes that follow its fault.
	remains(o *outcome) remains
}

// redeliveries is how the work of a failed worker reaches a rival.
type redeliveries interface {
	// claims returns the requests at which a worker may own a job for an unknown time.
	claims(points []point) []claim
	// makeRoom lengthens the runs with faults for a takeover. It returns a doubt if they cannot be long enough.
	makeRoom(c *calibration) (doubt reason, _ error)
}

// failures is how a report words what has gone wrong.
type failures interface {
	// failureOf describes how a worker fails in a calm run.
	failureOf(o *outcome, worker int) reason
	// whyNoLock explains that no worker has taken a lock, given any doubt and what the workers print.
	whyNoLock(doubt reason, sample string) reason
}

func (n *planner) workload() workload {
	w := workload{behavior: job{n}, workTime: n.profile.Duration, longestPause: trace.Forever}
	switch roles := n.profile.Workload; {
	case roles.IsPipeline():
		return workload{
			behavior: pipeline{job{n}}, workTime: n.profile.Duration + n.resend(), longestPause: n.longest,
			hasFixedStop: true, hasCostlyProbes: true, passesWorkOn: true, entrances: n.entrances,
		}
	case roles.Has(trace.Endless):
		w = workload{behavior: endless{job{n}}, longestPause: plan.MaxDelay, hasFixedStop: true, hasCostlyProbes: true}
	case roles.Has(trace.Service):
		w.behavior, w.entrances = service{job{n}}, n.workers
	}
	return w
}

// arrivalGap is the time between the starts of workers that come one shortly after the other.
const arrivalGap = 10 * time.Millisecond

func startTogether(workers int) []time.Duration { return plan.Staggered(workers, 0, 0) }

// meetings returns the plans without faults that every workload has: all workers start at once, or at the
// workload's arrivals.
func (n *planner) meetings(alone *facts.Facts) (plans []plan.Plan) {
	arrivals := [][]time.Duration{startTogether(n.workers)}
	if n.workers > 1 {
		arrivals = append(arrivals, n.workload().arrivals(alone)...)
	}
	for _, starts := range arrivals {
		plans = append(plans, n.withStop(plan.Plan{Starts: starts}))
	}
	return plans
}

// withStop returns a plan with the time at which its workers are stopped.
func (n *planner) withStop(p plan.Plan) plan.Plan {
	p.Stop = n.workload().stopOf(p)
	return n.cast(p, n.programs)
}

// afterExpiry lets the other workers come when the first worker's lease has ended while it is still
// active. It returns nil if no hold that matches ends in this way.
func (n *planner) afterExpiry(alone *facts.Facts, match func(*facts.Hold) bool) [][]time.Duration {
	h := alone.FindHold(func(h *facts.Hold) bool {
		end, hasRunOut := h.RanOutAt()
		return h.From >= 0 && hasRunOut && end < n.profile.Duration && match(h)
	})
	if h == nil {
		return nil
	}
	end, _ := h.RanOutAt()
	return [][]time.Duration{plan.Staggered(n.workers, end-h.From+5*time.Millisecond, arrivalGap)}
}

// job is a program that does its work and exits.
type job struct{ *planner }

func (job) firstStop(limit time.Duration) time.Duration { return cmp.Or(limit, firstStop) }

func (job) longerStop(first *facts.Facts) (time.Duration, bool) {
	return longestStop, first.Exit(1).Stopped && needsLongerRun(first)
}

func (job) showsMore(_, _ *facts.Facts) bool { return true }

func (w job) learnRoles(alone *facts.Facts, limit time.Duration) (r result) {
	switch {
	case !alone.Exit(1).Stopped:
		return r
	case limit > 0:
	case alone.LastActive(1) > alone.Stop/2:
		w.stop, r = defaultFor, untested(EndlessProgram, "2 minutes")
	default: // a program that only forgets to close its connections is not waiting for more work
		return untested(EndlessProgram, format.Seconds(alone.LastActive(1)))
	}
	w.profile.Workload[w.programs[0].Program] = trace.Endless
	return r
}

// objection objects to a server that waits for requests, but has no request command.
func (w job) objection(alone *outcome) reason {
	waits := alone.Port != 0 && alone.Exit(1).Stopped && alone.LastRequest() <= time.Second
	if !waits || facts.Examine(alone.Trace, w.profile).TakesLock() {
		return reason{}
	}
	return because(IdleServer, alone.Port, format.Seconds(alone.Stop))
}

func (job) activeTime(alone *outcome) time.Duration { return alone.LastActive(1) }

func (job) failureOf(o *outcome, worker int) reason {
	return because(ProgramFails, describeExit(o.Trace, worker)).shownBy(o)
}

func (w job) whyNoLock(reason, string) reason {
	return w.withDirections(because(NoLock, w.adviseOnStore()))
}

// adviseOnStore returns the beginning of the advice for a program without a lock. It is empty if the program has found
// its servers.
func (n *planner) adviseOnStore() string {
	if n.usesStore {
		return ""
	}
	return "uses the Redis in REDIS_URL, or a database of --postgres, --mysql or --real, and that it "
}

// arrivals lets the workers come one after the other, during the first worker's work, and after its lease.
func (w job) arrivals(alone *facts.Facts) [][]time.Duration {
	// nextSecond is a typical skew between machines that start the same scheduled job.
	const nextSecond = 1100 * time.Millisecond
	turn := w.profile.Duration + arrivalGap
	all := [][]time.Duration{plan.Staggered(w.workers, turn, turn), plan.Staggered(w.workers, turn/2, turn/2)}
	all = append(all, w.afterExpiry(alone, func(*facts.Hold) bool { return true })...)
	if w.profile.Duration < nextSecond && alone.AnyHold(isDatedMarker) {
		all = append(all, plan.Staggered(w.workers, nextSecond, arrivalGap))
	}
	return all
}

// isDatedMarker reports whether a key marks a job as done for over a minute, and has the time in
// its name. If that time is precise to the second, a worker that is a little late uses another key.
func isDatedMarker(h *facts.Hold) bool {
	return h.Key.Dated && h.Ending != facts.Released && h.TTL > time.Minute
}

func (w job) calmPlans(alone *facts.Facts) []plan.Plan { return w.meetings(alone) }

func (w job) faultPoints(c *calmRuns) []point {
	runs := slices.Concat(c.otherCommands, c.together[:1])
	if w.workers > 1 {
		runs = slices.Insert(runs, 0, c.alone)
	}
	return w.pointsOf(runs...)
}

// stopOf gives every worker the time for its work and for one lease, after the last start and the faults.
func (w job) stopOf(p plan.Plan) time.Duration {
	turn := w.profile.Duration + min(w.profile.Lease(), plan.MaxDelay)
	if p.ColdStart {
		turn += w.startup
	}
	turns := time.Duration(len(p.Starts)) * turn
	stop := (slices.Max(p.Starts) + p.FaultTime() + turns + trace.StopGrace).Round(time.Second)
	if p.Ordered { // only the first half of a run is ordered, so that the workers can finish
		return 2 * stop
	}
	return stop
}

// withRivals lets the workers that have not started by the second fault arrive at that fault, or after the lease.
func (w job) withRivals(second plan.Plan, r round, p point) (plan.Plan, bool) {
	at, started := p.request().At, 0
	for started < len(second.Starts) && second.Starts[started] <= at {
		started++
	}
	arrival := max(at+trace.ReplyTime-p.lead(), second.Starts[started-1])
	if r.length == long {
		arrival = at + afterLease(w.profile.Lease())
	}
	newcomers := plan.Staggered(w.workers-started+1, arrival, arrivalGap)[1:]
	second.Starts = slices.Concat(second.Starts[:started], newcomers)
	second = w.withStop(second)
	canRecover := len(newcomers) > 0 || r.kind.Delays()
	return second, canRecover && second.Stop <= plan.MaxTime
}

func (job) probedStarts(plan.Plan) []time.Duration { return startTogether(1) }

func (w job) sequels(o *outcome, struck time.Duration) (all []facts.Progress, ranAlone bool) {
	// The requests of a worker that has met rivals have other numbers when it runs alone.
	if fault := o.plan.Last(); fault.Worker != 1 || (fault.Request != 1 && slices.Contains(o.plan.Starts[1:], 0)) {
		return nil, false
	}
	for worker := 2; worker <= o.Workers; worker++ {
		if w.commandOf(o, worker) == w.commandOf(o, 1) {
			all = append(all, facts.ProgressOf(o.Trace, worker, struck))
		}
	}
	return all, true
}

// endless is a program that runs until it is stopped.
type endless struct{ job }

// arrivals starts the workers one after the other during the first hold, as a deployment does, and
// after the lease of a lock that is normally released.
func (w endless) arrivals(alone *facts.Facts) (all [][]time.Duration) {
	const maxRollout = 20 * time.Second
	if len(alone.Holds) > 0 {
		h := alone.Holds[0]
		rollout := min(min(h.To, w.stop)-h.From, cmp.Or(h.TTL, trace.Forever), maxRollout)
		gap := rollout / time.Duration(w.workers)
		all = append(all, plan.Staggered(w.workers, h.From+gap, gap))
	}
	return append(all, w.afterExpiry(alone, func(h *facts.Hold) bool { return alone.LockOf(h).Released })...)
}

// faultPoints ignores the run of one worker, because a scheduler or a consumer competes with other workers
// from the start. To the points of the simultaneous start it adds the lock requests and new user code of a
// staggered start, in which the workers have other roles and timers.
func (w endless) faultPoints(c *calmRuns) []point {
	all := w.pointsOf(c.together[0])
	if len(all) > 0 {
		w.workRuns = []point{all[0].at(0)}
	} else { // all requests seem to be a library's, but a fault may still repeat the work
		run := w.firstPoint(c.together[0])
		all, w.workRuns = run.endsOfWork(run.ProgramOf(1), 0), []point{run}
	}
	if len(c.together) == 1 {
		return all
	}
	known, added := map[class]bool{}, map[class]bool{}
	for _, p := range all {
		known[p.class()] = true
	}
	for _, p := range w.pointsOf(c.together[1]) {
		p.repeated = known[p.class()]
		isNewUserCode := !p.repeated && !p.IsFromFramework(p.event)
		if !added[p.class()] && (p.TouchesLock(p.event) || isNewUserCode) {
			added[p.class()] = true
			all = append(all, p)
		}
	}
	return all
}

func (w endless) stopOf(p plan.Plan) time.Duration {
	switch {
	case p.IsCalm():
		return w.stop
	case w.extends:
		return max(w.stop+w.recoveryTime(), w.redeliveryStop)
	}
	return max(w.stop, w.redeliveryStop)
}

func (w endless) withRivals(second plan.Plan, _ round, p point) (plan.Plan, bool) {
	return second, w.workers > 2 && p.request().At+w.recoveryTime() < second.Stop
}

func (w endless) probedStarts(p plan.Plan) []time.Duration {
	return p.Starts[:min(len(p.Starts), w.workers)]
}

func (endless) sequels(o *outcome, struck time.Duration) ([]facts.Progress, bool) {
	return []facts.Progress{facts.JointProgress(o.Trace, struck)}, true
}
