package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// faultRow is how the search plans a kind of fault. Only kind, rounds and applies are required.
type faultRow struct {
	kind plan.Kind
	// rounds has the length of each round.
	rounds []length
	// applies reports whether the fault is worth a run at a point.
	applies func(*planner, point, length) bool
	// aim returns the fault for a point, if it does not strike at the point's request.
	aim func(point) plan.Fault
	// duration returns [plan.Fault.For].
	duration func(*planner, point, length) time.Duration
	// arrivals returns the start times to try beside those that the length selects. It is called only for a point
	// from a run of one worker.
	arrivals func(*planner, point, length, plan.Fault) [][]time.Duration
	// refine gets the plans for a point, and returns the plans to run.
	refine func(*planner, point, length, []plan.Plan) []plan.Plan
	// sequels returns the plans that follow from a run in which this fault alone has done no damage.
	sequels func(*planner, *outcome) []plan.Plan
	// endsRenewals is true if a holder may stop renewing its lease after the fault, and go on with its work.
	endsRenewals bool
	// leavesState is true if the fault may leave something behind that keeps later workers out, so that their
	// recovery is checked.
	leavesState bool
	// limit is the design limit that the fault is meant to show, if it is not meant to show a bug. Such a fault comes
	// late, and only until that limit is found.
	limit causes.ID
	// pairRank orders the plans with two faults by their first, the highest rank first. Few programs behave
	// differently after a delay, so delays have none.
	pairRank int
	// mayFillTrace is true if the errors of a program may reach a run's limits while the fault lasts. The search
	// cannot pass then, but the other faults are not affected and may still show a bug.
	mayFillTrace bool
}

// faultTable has a row for each kind of fault.
var faultTable = []faultRow{
	{
		kind: plan.PauseBefore, rounds: []length{brief, short, long}, applies: pauseBeforeApplies,
		aim: beforeRequest, duration: (*planner).delay, arrivals: arrivalsAtResume,
	},
	{
		kind: plan.PauseAfter, rounds: []length{brief, short, long}, applies: delayApplies,
		duration: (*planner).delay, arrivals: arrivalsAtResume, sequels: resumeBeforeRivalWrites,
	},
	{kind: plan.SlowCall, rounds: []length{brief, short, long}, applies: slowCallApplies, duration: (*planner).delay},
	{
		kind: plan.LoseRequest, rounds: []length{short, long}, applies: lostRequestApplies,
		sequels: pauseUnlockedWrite, endsRenewals: true, leavesState: true, pairRank: 2,
	},
	{kind: plan.LoseReply, rounds: []length{short, long}, applies: lostReplyApplies, leavesState: true, pairRank: 3},
	{kind: plan.ErrorAfter, rounds: []length{short, long}, applies: errorStatusApplies, leavesState: true},
	{kind: plan.ErrorBefore, rounds: []length{short}, applies: errorStatusApplies, leavesState: true},
	{kind: plan.Crash, rounds: []length{short, long}, applies: crashApplies, leavesState: true, pairRank: 4},
	{
		kind: plan.Terminate, rounds: []length{short, long}, applies: terminationApplies,
		duration: gracePeriod, refine: withTimedSignals, endsRenewals: true, leavesState: true, pairRank: 1,
	},
	{kind: plan.Restart, rounds: []length{long, short}, applies: restartApplies, endsRenewals: true, leavesState: true},
	{
		kind: plan.Partition, rounds: []length{long}, applies: partitionApplies,
		duration: (*planner).delay, endsRenewals: true,
	},
	{
		kind: plan.PartitionLock, rounds: []length{long}, applies: lockPartitionApplies,
		duration: lockPartitionDuration, refine: beforeLeadersRest, endsRenewals: true,
	},
	{kind: plan.Outage, rounds: []length{short}, applies: outageApplies, duration: outageDuration},
	{kind: plan.Election, rounds: []length{short}, applies: electionApplies},
	{
		kind: plan.Failover, rounds: []length{short}, applies: failoverApplies,
		arrivals: arrivalsAfterElection, limit: causes.Failover,
	},
	{
		kind: plan.LongOutage, rounds: []length{short}, applies: longOutageApplies,
		duration: longOutageDuration, sequels: overtakeUnlockedWork, mayFillTrace: true,
	},
	{
		kind: plan.DropIdle, rounds: []length{short}, applies: dropApplies,
		refine: dropWhenIdle, limit: causes.ConnectionLost,
	},
	{kind: plan.ClockAhead, limit: causes.ClockAhead}, // it strikes at no request; see [planner.clockPlans]
}

// rowOf returns the row of a kind, or the zero value.
func rowOf(kind plan.Kind) faultRow {
	if i := slices.IndexFunc(faultTable, func(row faultRow) bool { return row.kind == kind }); i >= 0 {
		return faultTable[i]
	}
	return faultRow{}
}

func delayApplies(n *planner, p point, l length) bool {
	delay := n.delay(p, l)
	switch {
	case delay <= 0:
		return false
	case l == long:
		fitsRun := delay <= n.workload().longestPause
		return (p.IsLocked(p.event) || len(n.profile.Locks) == 0) && fitsRun
	case l == brief:
		return !p.IsRefused(p.event) && p.mayBeUsersCode()
	}
	return true
}

// pauseBeforeApplies leaves out the pauses that [plan.PauseAfter] makes too: right after a reply, and before a
// file access, which is made after its request is recorded.
func pauseBeforeApplies(n *planner, p point, l length) bool {
	onlyDelaysStart := l == brief && p.PreviousRequest(p.event) == nil
	return p.request().Kind != trace.File && !p.followsReply() && !onlyDelaysStart && delayApplies(n, p, l)
}

// beforeRequest aims a pause at the time of a request, so that it begins before the client starts its timeout. A
// worker that wakes to access a file and then makes a request can only be paused at the request.
func beforeRequest(p point) plan.Fault {
	e, previous := p.request(), p.PreviousRequest(p.event)
	if previous != nil && previous.Kind == trace.File && e.At-previous.At <= time.Millisecond {
		return p.fault(plan.PauseBefore)
	}
	return plan.Fault{Kind: plan.PauseBefore, Worker: e.Worker, At: e.At.Truncate(time.Microsecond)}
}

// arrivalsAtResume lets another worker hold the lock when a holder that was paused beyond its lease goes on.
func arrivalsAtResume(n *planner, p point, l length, pause plan.Fault) (all [][]time.Duration) {
	h := p.hold()
	if l != long || h == nil || h.Ending != facts.Released {
		return nil
	}
	middle := (h.From + h.To) / 2
	if extension := p.plainExtension(pause.Kind); extension != nil && n.workers > 1 {
		// The paused worker extends the lock while the second worker holds it.
		all = append(all, plan.Staggered(n.takeoverWorkers(), extension.At+pause.For-middle, arrivalGap))
	}
	if n.workers > 2 || (n.workers == 2 && p.hasFinished(h)) {
		// The paused worker releases while the second worker holds the lock, and then the third asks.
		release := h.To + pause.For
		second, third := release-middle, release+time.Millisecond-h.From
		all = append(all, plan.Staggered(n.workers, second, third-second))
	}
	return all
}

func slowCallApplies(n *planner, p point, l length) bool {
	e := p.request()
	switch {
	case e.Kind == trace.File || !delayApplies(n, p, l):
		return false
	case l == brief: // a pause would stop the other threads too
		return p.hasParallelWork()
	}
	wouldOnlyTimeOut := e.Kind == trace.Redis && l == long
	return p.IsLocked(p.event) && !wouldOnlyTimeOut
}

// mayDisconnect reports whether a broken connection is possible at a point, with the arrivals of a length.
func mayDisconnect(p point, l length) bool {
	return p.request().Kind != trace.File && (l != long || p.isAlone())
}

func lostRequestApplies(_ *planner, p point, l length) bool {
	return mayDisconnect(p, l) && (p.request().Works() || l != long)
}

// lostReplyApplies leaves out reads, whose lost reply has the same effect as a lost request.
func lostReplyApplies(_ *planner, p point, l length) bool {
	return mayDisconnect(p, l) && (p.request().Write || p.request().MayWrite)
}

// errorStatusApplies selects the calls with an effect that holdfast answers itself.
func errorStatusApplies(_ *planner, p point, l length) bool {
	return p.request().Stubbed && p.request().Write && mayDisconnect(p, l)
}

func crashApplies(n *planner, p point, l length) bool {
	waitersMustTakeOver := n.profile.Needed == 1 && p.isAlone()
	return (p.request().Works() || p.IsLocked(p.event) || p.endsWork) && (l == long || waitersMustTakeOver)
}

func terminationApplies(n *planner, p point, l length) bool {
	h := p.hold()
	switch {
	case !n.handlesSIGTERM:
		return false
	case h == nil: // a waiter may clean up a lock that is not its own
		return l != long && p.IsRefused(p.event)
	case l == long:
		return len(h.Leases) > 1 && p.isAlone()
	}
	return true
}

func gracePeriod(n *planner, _ point, _ length) time.Duration { return n.grace }

// withTimedSignals adds the plans in which SIGTERM comes shortly before a request. Just before a renewal, the lease
// has the least time left.
func withTimedSignals(n *planner, p point, l length, plans []plan.Plan) []plan.Plan {
	const signalLead = 10 * time.Millisecond
	signal, grace := plans[0].Last(), cmp.Or(n.grace, plan.DefaultGrace)
	if l == short {
		plans = append(plans, n.signalsBeforeWrite(p, signal, grace/2)...)
	}
	hasRivalsInTime := l == long || !p.isAlone()
	if !hasRivalsInTime || !p.renews() {
		return plans
	}
	last := plans[len(plans)-1]
	for _, renewal := range []time.Duration{p.request().At, p.renewalWithin(grace - signalLead)} {
		signal.Request, signal.At = 0, (renewal - signalLead).Truncate(time.Microsecond)
		plans = append(plans, last.WithFaults(signal))
	}
	return plans
}

// signalsBeforeWrite returns the plan with SIGTERM some time before a holder's write, if the write follows a longer
// step. After a signal at the start of that step, the holder would be killed before it writes.
func (n *planner) signalsBeforeWrite(p point, signal plan.Fault, lead time.Duration) []plan.Plan {
	e, previous := p.request(), p.PreviousRequest(p.event)
	if previous == nil || e.At-previous.At <= lead || !p.IsWork(p.event) {
		return nil
	}
	signal.Request, signal.At = 0, (e.At - lead).Truncate(time.Microsecond)
	starts := p.plan.Starts
	if p.isAlone() {
		starts = n.arrivingAt(p, signal.At+trace.ReplyTime)
	}
	return []plan.Plan{n.planAt(p, starts, signal)}
}

// restartApplies reports whether a restart of Redis at a point can show more than a lost request does. A restart also
// loses scripts and subscriptions:
//
//   - Scripts matter if the worker's next request runs one. The other workers then come late (the length is long),
//     because their startup would load the script again.
//   - Subscriptions matter if the worker waits for a lock, or if no lock is recognized.
func restartApplies(n *planner, p point, l length) bool {
	next := p.nextOfKind(trace.Redis)
	switch {
	case p.request().Kind != trace.Redis || n.deployment.Elects() || next == nil:
		return false
	case l == long:
		return next.Does(trace.Script)
	}
	return p.isWaiting() || len(p.Profile.Locks) == 0
}

// needsRedis reports whether the request is a write to Redis, or a holder's read.
func needsRedis(p point) bool {
	return p.request().Kind == trace.Redis && (p.request().Write || p.IsLocked(p.event))
}

func outageApplies(n *planner, p point, _ length) bool {
	return needsRedis(p) && n.deployment.IsOneOfSeveral(p.request().Server)
}

// outageDuration is longer than the lease for a server of a quorum lock, because such a lock must tolerate the loss
// of a server.
func outageDuration(n *planner, p point, _ length) time.Duration {
	if p.IsVote(p.event) {
		return min(n.delay(p, long), plan.MaxDelay)
	}
	return max(n.delay(p, short), 10*time.Millisecond)
}

func electionApplies(n *planner, p point, _ length) bool {
	return needsRedis(p) && n.deployment.ElectsAt(p.request().Server)
}

func failoverApplies(n *planner, p point, _ length) bool {
	e := p.request()
	return e.Kind == trace.Redis && e.Write && (p.IsLocked(p.event) || len(n.profile.Locks) == 0)
}

// arrivalsAfterElection lets the other workers come when there is a new primary. Workers that come during the
// election may give up.
func arrivalsAfterElection(n *planner, p point, _ length, _ plan.Fault) [][]time.Duration {
	if !n.deployment.ElectsAt(p.request().Server) {
		return nil
	}
	return [][]time.Duration{n.arrivingAt(p, p.request().At+trace.ElectionTime)}
}

// longOutage is longer than clients wait for Redis with their default settings. The most patient one, Lettuce, gives
// up after a minute.
const longOutage = 90 * time.Second

// longOutageApplies selects the acquires of the locks that guard the invariant, and that depend on one server.
func longOutageApplies(n *planner, p point, _ length) bool {
	e := p.request()
	if e.Kind != trace.Redis || p.Unchecked || p.IsVote(p.event) || n.deployment.ElectsAt(e.Server) {
		return false
	}
	return p.Focused().HoldFrom(p.event) != nil
}

func longOutageDuration(*planner, point, length) time.Duration { return longOutage }

// overtakeUnlockedWork follows a run in which a worker went on without its lock, and met nobody: its rivals gave up
// at other times, or could not start. They now come when Redis is back, and the worker waits before its work.
func overtakeUnlockedWork(n *planner, o *outcome) []plan.Plan {
	run := point{Facts: o.facts.Stored(), plan: o.plan}
	work := run.WorkWithoutLock()
	if work < 0 {
		return nil
	}
	sequel, wait := o.plan, longOutage+n.workload().workTime.Round(time.Second)+time.Second
	if !n.workload().hasFixedStop {
		sequel.Starts = slices.Clone(sequel.Starts)
		for i, start := range sequel.Starts {
			if isRival := i+1 != run.Events[work].Worker; isRival && start > 0 {
				sequel.Starts[i] += longOutage + trace.BriefPause
			}
		}
	}
	if write, ok := run.at(work).closingWrite(o.LastFault().Event); ok {
		sequel = withPauseBefore(sequel, write, wait)
	}
	return []plan.Plan{n.withStop(sequel)}
}

// closingWrite returns the write before which a rival must read to repeat the work at a point. That is the work
// itself. For a printed line it is the worker's first write after an event, which may record that the work is done.
func (p point) closingWrite(after int) (_ point, ok bool) {
	if p.request().IsRequest() {
		return p, true
	}
	isWrite := func(i int) bool { return i > after && p.Events[i].Write && p.WritesData(i) }
	return p.find(p.EventsOf(p.request().Worker), isWrite)
}

// withPauseBefore adds to a plan with one fault a pause before a request.
func withPauseBefore(first plan.Plan, p point, length time.Duration) plan.Plan {
	pause := p.fault(plan.PauseBefore)
	pause.For = length
	return first.WithFaults(first.Last(), pause)
}

// dropApplies selects the acquires of a database's locks whose connection is idle before some of their work.
func dropApplies(_ *planner, p point, _ length) bool {
	if !p.request().Does(trace.Lock) {
		return false
	}
	_, ok := facts.Examine(p.Trace, p.Profile).IdleLock(p.event)
	return ok
}

// dropWhenIdle moves the fault from the acquire to the request after which the connection is idle. The other workers
// come then. If they would be too late to read the data before the holder's work, the holder waits for them.
func dropWhenIdle(n *planner, p point, _ length, _ []plan.Plan) []plan.Plan {
	idle, _ := facts.Examine(p.Trace, p.Profile).IdleLock(p.event)
	last := p.at(idle.After)
	arrival, starts := last.request().End()+trace.ReplyTime, p.plan.Starts
	if p.isAlone() {
		starts = n.arrivingAt(p, arrival)
	}
	dropped := n.planAt(p, starts, last.fault(plan.DropIdle))
	write, ok := p.at(idle.Work).closingWrite(idle.After)
	if !ok {
		return []plan.Plan{dropped}
	}
	rivalHasRead := arrival - p.lead() + p.PreviousRequest(write.event).End()
	if lag := rivalHasRead + trace.NoticeableDelay - write.request().At; lag > 0 {
		wait := min(max(lag.Round(time.Millisecond), trace.BriefPause), plan.MaxDelay)
		dropped = n.withStop(withPauseBefore(dropped, write, wait))
	}
	return []plan.Plan{dropped}
}
