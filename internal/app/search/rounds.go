package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// length is the duration of a pause or a slow call. For other faults it selects when the other workers
// arrive: right at the fault (short), or after the lease has ended (long).
type length int

const (
	brief length = iota // shorter than any timeout
	short               // shorter than the lease
	long                // longer than the lease
)

// round is one pass of the search: a kind of fault with a length, tried at every injection point.
type round struct {
	kind   plan.Kind
	length length
}

// The rounds, in the order in which they are tried.
var (
	// These have found the most bugs for each run in the corpus: lockRounds at the requests that touch a lock, and
	// holderRounds at any request. The brief pause leads although it finds fewer, because it shows a race most clearly.
	lockRounds = []round{
		{plan.PauseAfter, brief}, {plan.LoseReply, short}, {plan.Crash, long}, {plan.LoseRequest, long},
	}
	holderRounds = []round{{plan.Terminate, short}, {plan.PauseAfter, long}}
	// Among the others, the rounds that let no lease expire come first, so that a bug is reported with the mildest
	// fault that exposes it.
	delayRounds = []round{
		{plan.PauseAfter, brief}, {plan.PauseBefore, brief}, {plan.PauseAfter, short}, {plan.PauseBefore, short},
		{plan.SlowCall, brief},
	}
	laterRounds = []round{
		{plan.LoseReply, short}, {plan.LoseRequest, short}, {plan.SlowCall, short}, {plan.Restart, long},
		{plan.Restart, short}, {plan.Crash, short}, {plan.Crash, long}, {plan.LoseReply, long},
		{plan.LoseRequest, long}, {plan.Terminate, long}, {plan.PauseBefore, long}, {plan.SlowCall, long},
		{plan.Outage, short}, {plan.Election, short}, {plan.Failover, short},
	}
)

// handOvers are the rounds in which a lock passes to another worker. A point with repeated set gets only
// these rounds.
var handOvers = []round{{plan.Terminate, short}, {plan.Crash, long}, {plan.PauseAfter, long}}

// applies reports whether a round's fault is worth a run at a point.
func (n *planner) applies(r round, p point) bool {
	if p.repeated && !slices.Contains(handOvers, r) {
		return false
	}
	if r.kind.Delays() && !n.delayApplies(r, p) {
		return false
	}
	e, isHeld, isLong := p.request(), p.IsLocked(p.event), r.length == long
	concernsRedis := e.Kind == trace.Redis && (isHeld || e.Write)
	switch r.kind {
	case plan.PauseBefore:
		// A file is accessed after its request is recorded, so PauseAfter already pauses before the access.
		return e.Kind != trace.File && !p.followsReply()
	case plan.SlowCall:
		if r.length == brief { // a pause would stop the other threads too
			return e.Kind != trace.File && p.hasParallelWork()
		}
		wouldOnlyTimeOut := e.Kind == trace.Redis && isLong
		return e.Kind != trace.File && isHeld && !wouldOnlyTimeOut
	case plan.LoseRequest, plan.LoseReply:
		return lossApplies(r, p)
	case plan.Crash:
		waitersMustTakeOver := n.profile.Needed == 1 && p.isAlone()
		return (e.Works() || isHeld) && (isLong || waitersMustTakeOver)
	case plan.Terminate:
		return n.handlesSIGTERM && terminationApplies(r, p)
	case plan.Failover:
		return e.Kind == trace.Redis && e.Write && (isHeld || len(n.profile.Locks) == 0)
	case plan.Election:
		return concernsRedis && e.Server == "" && n.deployment.Elects()
	case plan.Restart:
		return e.Kind == trace.Redis && !n.deployment.Elects() && restartApplies(r, p)
	case plan.Outage:
		return concernsRedis && n.deployment.MayStop(e.Server)
	}
	return true
}

func (n *planner) delayApplies(r round, p point) bool {
	delay := n.delay(p, r.length)
	switch {
	case delay <= 0:
		return false
	case r.length == long:
		fitsRun := delay <= n.workload().longestPause
		return p.IsLocked(p.event) && fitsRun
	case r.length == brief:
		onlyDelaysStart := r.kind == plan.PauseBefore && p.PreviousRequest(p.event) == nil
		return !p.IsRefused(p.event) && !p.IsFromFramework(p.event) && !onlyDelaysStart
	}
	return true
}

// lossApplies reports whether losing the request or its reply is worth a run at a point. For a read only the
// request is lost, because losing the reply would have the same effect.
func lossApplies(r round, p point) bool {
	e := p.request()
	switch {
	case e.Kind == trace.File, r.length == long && !p.isAlone():
		return false
	case r.kind == plan.LoseReply:
		return e.Write || e.MayWrite
	}
	return e.Works() || r.length != long
}

// restartApplies reports whether a restart of Redis can do more at a point than a lost request does. It can if the
// worker next runs a script; the others then come late, because their startup would load that script again. It also
// can if the worker may rely on a subscription: as a waiter, or for a lock that is not recognized.
func restartApplies(r round, p point) bool {
	next := p.nextInRedis()
	switch {
	case next == nil:
		return false
	case r.length == long:
		return next.Does(trace.Script)
	}
	return p.isWaiting() || len(p.Profile.Locks) == 0
}

func terminationApplies(r round, p point) bool {
	h := p.hold()
	switch {
	case h == nil: // a waiter may clean up a lock that is not its own
		return r.length != long && p.IsRefused(p.event)
	case r.length == long:
		return len(h.Leases) > 1 && p.isAlone()
	}
	return true
}

// minLongPause is the length to which a pause within a long lease is shortened at most.
const minLongPause = time.Minute

// delay returns the duration that l stands for at a point, or 0 if no such delay is possible there.
func (n *planner) delay(p point, l length) time.Duration {
	// slack is the longest delay that the lease survives, and beyond is a delay that it does not.
	slack, beyond := p.lease()*3/10, p.lease()*12/10
	if h := p.hold(); h != nil && h.TTL > 0 {
		slack = min(p.slack()*9/10, max(minLongPause, h.TTL/10))
	}
	beyond += n.workload().workTime
	if len(n.profile.Locks) == 0 {
		slack, beyond = time.Second/2, 0
	}
	switch {
	case l == long:
		return min(beyond, plan.MaxTime/4).Round(time.Millisecond)
	case l == short:
		return min(slack, plan.MaxDelay).Round(time.Millisecond)
	case slack > 2*trace.BriefPause:
		return trace.BriefPause
	}
	return 0
}

// outage returns how long a server is down. For a server of a quorum lock that is longer than the lease,
// because such a lock must tolerate the loss of a server.
func (n *planner) outage(p point) time.Duration {
	if p.IsVote(p.event) {
		return min(n.delay(p, long), plan.MaxDelay)
	}
	return max(n.delay(p, short), 10*time.Millisecond)
}
