package search

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// point is an injection point: a request of a recorded run at which later runs inject faults.
type point struct {
	// Facts, limited to the locks in Redis, and plan describe the recorded run. event is the request's
	// index.
	*facts.Facts
	plan  plan.Plan
	event int
	// repeated is true if a point of the same class from another run already gets all faults.
	repeated bool
	// endsWork is true for the points of [point.endOfWork].
	endsWork bool
	redundancy
}

// at returns another point of the same run.
func (p point) at(event int) point { return point{Facts: p.Facts, plan: p.plan, event: event} }

// find returns the point of the first of some events that matches.
func (p point) find(events trace.EventSeq, match func(event int) bool) (_ point, ok bool) {
	event := events.FindIndex(match)
	return p.at(event), event >= 0
}

// next returns the point of the worker's next event that matches.
func (p point) next(match func(event int) bool) (_ point, ok bool) {
	return p.find(p.After(p.event), match)
}

// equal reports whether two points are the same event of the same run.
func (p point) equal(q point) bool { return p.Facts == q.Facts && p.event == q.event }

func (p point) request() *trace.Event { return &p.Events[p.event] }

// program returns the name of the program that makes the request, or "" if there is only one.
func (p point) program() string { return p.ProgramOf(p.request().Worker) }

// fault returns a fault at the point's request.
func (p point) fault(kind plan.Kind) plan.Fault {
	return plan.Fault{Kind: kind, Worker: p.request().Worker, Request: p.request().Request}
}

// isAlone reports whether the point is from a run with one arrival, so that a plan can choose when
// the other workers come.
func (p point) isAlone() bool { return len(p.plan.Starts) == 1 }

// pointsOf returns the injection points of some runs: the first request of each class, and also the last if
// the same worker repeats a write. Of the writes that find an empty queue in a row, only the first counts.
func (n *planner) pointsOf(runs ...*outcome) (kept []point) {
	seen := map[class]bool{}
	for _, o := range runs {
		run := n.firstPoint(o)
		first, last := map[class]int{}, map[class]int{}
		isEmptyPoll := func(i int) bool {
			return n.profile.Workload.Loops() && run.Events[i].Write && run.WritesData(i) && run.MayBePoll(i)
		}
		for i := range run.Events {
			p := run.at(i)
			if !p.isTarget() {
				continue
			}
			c, e := p.class(), p.request()
			if !seen[c] {
				seen[c] = true
				first[c] = i
			} else if k, ok := first[c]; ok && run.Events[k].Worker == e.Worker && e.Works() && !run.IsRefused(i) {
				if previous, ok := last[c]; !ok || !isEmptyPoll(previous) || !isEmptyPoll(i) {
					last[c] = i
				}
			}
		}
		events := slices.AppendSeq(slices.Collect(maps.Values(first)), maps.Values(last))
		slices.Sort(events)
		for _, i := range events {
			kept = append(kept, run.at(i))
		}
	}
	return kept
}

// firstPoint returns the point of a run's first event, from which [point.at] reaches the others.
func (n *planner) firstPoint(o *outcome) point {
	return point{Facts: facts.Examine(o.Trace, n.profile).Stored(), plan: o.plan}
}

// isTurn reports whether an event is a request that recurs reliably, so that a plan can refer to it.
// Requests during startup do not, nor do NOSCRIPT attempts, which only the first worker makes.
func isTurn(e *trace.Event) bool { return e.IsRequest() && !e.IsStartup() && !e.Got(trace.NoScript) }

// isTarget reports whether the event may be a request of the user's code, or is a write under a lock.
func (p point) isTarget() bool {
	if isProbe := p.request().Worker > p.Workers; isProbe || !isTurn(p.request()) {
		return false
	}
	return p.mayBeUsersCode() || (p.request().Write && p.IsLocked(p.event))
}

// mayBeUsersCode reports whether the request is not known to be a framework's. A helper function through which the user
// sends all requests looks like a framework, but may use the invariant's data, or a lock that is not recognized.
func (p point) mayBeUsersCode() bool {
	mayMatter := p.IsChecked(p.event) || p.Profile.LacksLock()
	return !p.IsFromFramework(p.event) || (mayMatter && !p.IsBrokerTraffic(p.event))
}

// class is equal for requests at which a fault is likely to have the same effect.
type class struct {
	line string
	site trace.Hash
	// shape is set only for requests that touch a lock. It separates an acquire, a renewal and a release
	// that have the same site, as when all three are scripts on the same key.
	shape   trace.Hash
	refused bool
	action  facts.Action
	// checksRelease separates the check before a release from an equal check before the work.
	checksRelease bool
	// readsForHold separates the read on which a hold rests from earlier reads by the same function.
	readsForHold bool
	// victim is the worker whose lock the request removes.
	victim int
}

func (p point) class() class {
	e := p.request()
	action, h := p.ActionAt(p.event)
	c := class{line: e.Line, site: e.Site, refused: p.IsRefused(p.event), action: action}
	c.readsForHold = p.readsForHold()
	if p.TouchesLock(p.event) {
		c.shape, c.checksRelease = e.Shape, p.checksRelease()
	}
	if action == facts.Removes {
		c.victim = h.Worker
	}
	return c
}

// remoteness is how far a request is from the user's locks.
type remoteness int

const (
	aroundLock remoteness = iota
	inUserCode
	elsewhere
	inBroker
)

func (p point) remoteness() remoteness {
	switch {
	case p.endsWork:
		return aroundLock
	case p.IsBrokersOwn(p.event):
		return inBroker
	case p.TouchesLock(p.event) || p.IsLocked(p.event):
		return aroundLock
	case p.request().Line != "":
		return inUserCode
	}
	return elsewhere
}

// maxNear is the number of points that get their faults in the first phase.
const maxNear = 30

// splitPoints returns those points, and the others.
func splitPoints(points []point) (near, far []point) {
	slices.SortStableFunc(points, func(a, b point) int { return cmp.Compare(a.remoteness(), b.remoteness()) })
	advanceNearWork(points)
	n := min(len(points), maxNear)
	if i := slices.IndexFunc(points, func(p point) bool { return p.remoteness() == inBroker }); i > 0 {
		n = min(n, i)
	}
	return points[:n], points[n:]
}

// advanceNearWork gives every second place to the points that are nearest to the invariant's data, if they would miss
// the first phase. An installed product has hundreds of requests without a source line, and locks for other purposes.
func advanceNearWork(points []point) {
	if len(points) <= maxNear {
		return
	}
	distances := map[*facts.Facts][]int{}
	var nearest []int
	for i, p := range points {
		if distances[p.Facts] == nil {
			distances[p.Facts] = p.DistancesToWork()
		}
		if distances[p.Facts][p.event] < len(p.Events) && p.remoteness() != inBroker {
			nearest = append(nearest, i)
		}
	}
	distance := func(i int) int { return distances[points[i].Facts][points[i].event] }
	slices.SortStableFunc(nearest, func(a, b int) int { return cmp.Compare(distance(a), distance(b)) })
	nearest = nearest[:min(len(nearest), maxNear/2)]
	if len(nearest) == 0 || slices.Max(nearest) < maxNear {
		return
	}
	var ordered []point
	for i, p := range points {
		if !slices.Contains(nearest, i) {
			ordered = append(ordered, p)
		}
	}
	for place, i := range nearest {
		ordered = slices.Insert(ordered, 2*place, points[i])
	}
	copy(points, ordered)
}

// mayTouchLock reports whether the request touches a lock. If the lock that guards the work is not recognized, any
// write may do so.
func (p point) mayTouchLock() bool {
	return p.TouchesLock(p.event) || (p.Profile.LacksLock() && p.request().Works())
}

// takesLock reports whether the request acquires a stored lock, or asks for a lock of a database.
func (p point) takesLock() bool { return p.acquires() || p.request().Does(trace.Lock) }

// hold returns the hold whose lease a pause at the point would end first, or nil. The short TTL of an
// unrelated key, such as a throttle, must not set the length of the pauses.
func (p point) hold() *facts.Hold {
	holds := p.MainHoldsAt(p.event)
	if len(holds) == 0 {
		return nil
	}
	return slices.MinFunc(holds, func(a, b *facts.Hold) int {
		return cmp.Compare(cmp.Or(a.TTL, trace.Forever), cmp.Or(b.TTL, trace.Forever))
	})
}

// lease returns the TTL of the point's hold, or else the application's usual lease.
func (p point) lease() time.Duration {
	if h := p.hold(); h != nil && h.TTL > 0 {
		return h.TTL
	}
	if len(p.Profile.Locks) == 0 && p.Profile.Fenced {
		return cmp.Or(p.Profile.ShortestTime, p.Profile.Lease())
	}
	return p.Profile.Lease()
}

// slack returns the delay at the point that would end its lease, or 0 if it has no lease.
func (p point) slack() time.Duration {
	if h := p.hold(); h != nil && h.TTL > 0 {
		return h.Slack(p.request().At)
	}
	return 0
}

// hasParallelWork reports whether the holder also uses the request's data on another connection during the hold,
// as a second thread does.
func (p point) hasParallelWork() bool {
	e, h := p.request(), p.hold()
	isParallel := func(other *trace.Event) bool { return other.Site == e.Site && other.Connection != e.Connection }
	return h != nil && p.UsesData(p.event) && p.During(h).Any(isParallel)
}

// afterLease returns a time that is safely longer than a lease.
func afterLease(lease time.Duration) time.Duration { return lease * 21 / 20 }

// takeoverStart returns when a worker must start to find the lease over after a fault at the point. If the fault
// ends the renewals while the holder goes on, the worker comes as early as it can.
func (p point) takeoverStart(endsRenewals bool) time.Duration {
	at, h := p.request().At, p.hold()
	if endsRenewals && h != nil && h.LeaseEndAt(at) > 0 {
		return max(h.LeaseEndAt(at)-p.lead(), at) + 5*time.Millisecond
	}
	return at + afterLease(p.lease())
}

// hasFinished reports whether a holder makes no further write before its release.
func (p point) hasFinished(h *facts.Hold) bool {
	writes := func(i int) bool { return p.Events[i].Write && p.IsWork(i) }
	return !p.Since(p.event+1).UpTo(h.End).AnyIndex(writes) && (p.event < h.End || !p.followsReply())
}

// renews reports whether the request extends a lease.
func (p point) renews() bool {
	e, h := p.request(), p.hold()
	if h == nil || e.At <= h.From+trace.BriefPause {
		return false
	}
	return slices.ContainsFunc(h.Leases, func(l facts.Lease) bool { return l.From > e.At && l.From <= e.Answered })
}

// plainExtension returns the first request after a pause at the point, if that request extends the lease without
// a script, and so without comparing the token in the same step. Otherwise it returns nil. The point must be
// from a run of one worker.
func (p point) plainExtension(pause plan.Kind) *trace.Event {
	h, first := p.hold(), p.event
	if pause == plan.PauseAfter {
		first++
	}
	next := p.Since(first).UpTo(h.End).Find((*trace.Event).IsRequest)
	if next < 0 {
		return nil
	}
	e := &p.Events[next]
	isAfterAcquire := e.At > p.Events[h.Acquire].Answered
	if isAfterAcquire && e.Write && p.LockAt(next) == h.Key && !e.Does(trace.Script|trace.Compare) {
		return e
	}
	return nil
}

// renewalWithin returns the time of the holder's first renewal, at or after the point, that is less than
// grace before the end of the hold. After an earlier SIGTERM, the holder would be killed before it finishes,
// which is only a crash.
func (p point) renewalWithin(grace time.Duration) time.Duration {
	h := p.hold()
	isLate := func(i int) bool { return i >= p.event && p.Events[i].At+grace > h.To && p.at(i).renews() }
	return p.Events[max(p.event, p.After(h.Acquire).UpTo(h.End).FindIndex(isLate))].At
}

// followsReply reports whether the worker sends the request as soon as it has the previous reply.
// A pause before this request is then a pause after the previous request.
func (p point) followsReply() bool {
	previous := p.PreviousRequest(p.event)
	return previous != nil && previous.Kind != trace.File && previous.Answered == p.request().At
}

// nextRequest returns the worker's next request that a plan can refer to.
func (p point) nextRequest() (_ point, ok bool) {
	return p.next(func(i int) bool { return isTurn(&p.Events[i]) })
}

// nextOfKind returns the worker's next request to a kind of server, or nil.
func (p point) nextOfKind(kind trace.Kind) *trace.Event {
	if next := p.After(p.event).Find(trace.OfKind(kind)); next >= 0 {
		return &p.Events[next]
	}
	return nil
}

// isWaiting reports whether the request is refused a lock, or is a request without a lock that follows a refusal.
func (p point) isWaiting() bool {
	previous := p.PreviousRequest(p.event)
	followsRefusal := slices.ContainsFunc(p.Refused, func(i int) bool { return &p.Events[i] == previous })
	return p.IsRefused(p.event) || (followsRefusal && !p.TouchesLock(p.event))
}

// racesOutsideLock reports whether it would matter if a rival acquired, worked and released right after this request.
// It would if the request:
//
//   - reads the invariant's data without holding a lease, or any data on which a write of its next hold rests;
//   - releases a lock, and the worker writes that data afterwards;
//   - finds the lock free before the worker acquires it.
func (p point) racesOutsideLock() bool {
	readsData := !p.holdsLease() && p.IsChecked(p.event) && !p.request().Works()
	releasesBeforeWrite := p.releases() && p.precedesUnlockedWrite()
	return readsData || releasesBeforeWrite || p.HoldAfterRead(p.event) != nil || p.readsForHold()
}

// readsForHold reports whether the request reads data without a lock, and its worker next writes that data under one.
func (p point) readsForHold() bool {
	if !p.UsesData(p.event) || p.request().Works() || !p.isUnlocked() {
		return false
	}
	sharesObject := func(i int) bool { return p.ShareObject(p.event, i) }
	next := p.After(p.event).UpTo(p.event + trace.MaxLookback).FindIndex(sharesObject)
	return next >= 0 && p.WritesData(next) && p.IsLocked(next)
}

// precedesUnlockedWrite reports whether the worker's next use of the invariant's data is a write without a lease.
func (p point) precedesUnlockedWrite() bool {
	next, ok := p.next(func(i int) bool { return isTurn(&p.Events[i]) && p.IsChecked(i) })
	return ok && next.request().Works() && !next.holdsLease()
}

// holdsLease reports whether the worker holds a lock that is more than a marker or a throttle.
func (p point) holdsLease() bool {
	return slices.ContainsFunc(p.HeldAt(p.event), func(h *facts.Hold) bool { return p.LockOf(h).IsLease() })
}
