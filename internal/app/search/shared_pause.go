package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// sharedPause is the phase that lets a request outlast its lease, and sends the next request to the same replica. If
// the two share a lock object or a token, the first releases the lock of the second. A pause stops the whole replica,
// so the second request comes when the pause is over.
//
//	w1   acquire  paused beyond its lease            work  release
//	w2                                      acquire        work
//
// Such a run also shows the design limit of every lease, and its events may be attributed to the wrong request. So it
// is judged only for that release.
type sharedPause struct {
	*program
	lab lab
}

// wakeLag is the time between two inputs of a replica at which it is clear which of them it reacts to.
const wakeLag = 100 * time.Microsecond

func (s sharedPause) next() (r result, _ error) {
	if s.Shard > 1 || !s.overlapsRequests() {
		return r, nil
	}
	hasRun := map[string]bool{}
	for _, p := range s.points {
		if !p.beginsLease() || hasRun[p.hold().Key.Pattern] {
			continue
		}
		hasRun[p.hold().Key.Pattern] = true
		o, err := s.overtake(s.planner.pauseAtOneReplica(p))
		switch {
		case err != nil:
			return r, err
		case o == nil:
			r.omit(SharedLockObject, s.profile.Example(p.hold().Key))
		case o.cause() == causes.ForeignRelease:
			r.suspect = o
			return r, nil
		}
	}
	return r, nil
}

// overtake returns a run in which the second request has the lock when the first comes to release it, or nil. The
// second may need longer to get there, for example to open a connection. The first then waits for its last reply.
func (s sharedPause) overtake(p plan.Plan) (*outcome, error) {
	o, err := s.lab.experiment(Job{Plan: p})
	if err != nil {
		return nil, err
	}
	if o.provesNothing() || o.Unattributed {
		return nil, nil
	}
	late := o.facts.FindHold(func(h *facts.Hold) bool { return h.Ending == facts.Expired && h.Worker == 1 })
	if late == nil || o.facts.Successor(late) == nil {
		return nil, nil
	}
	next := o.facts.Successor(late)
	release := o.facts.AfterEnd(late, func(event int) bool { return o.facts.Mentions(event, late.Key) })
	if release < 0 || o.Events[release].At > next.From {
		return o, nil
	}
	last := o.facts.PreviousRequest(release)
	if len(p.Faults) > 1 || last.Request == p.Last().Request {
		return nil, nil
	}
	wait := (next.From + wakeLag - o.Events[release].At).Round(time.Microsecond)
	slowReply := plan.Fault{Kind: plan.SlowCall, Worker: 1, Request: last.Request, For: wait}
	return s.overtake(p.WithFaults(p.Last(), slowReply))
}

// leaseInHandlerOfPipeline returns a lease of a server among several programs. [sharedPause] cannot test that, because
// the events of such a server are not attributed to its requests.
func (p *program) leaseInHandlerOfPipeline() (key string, ok bool) {
	i := slices.IndexFunc(p.points, point.beginsLease)
	if i < 0 || !p.profile.Workload.IsPipeline() {
		return "", false
	}
	return p.profile.Example(p.points[i].hold().Key), true
}

// beginsLease reports whether a handler acquires a lock that has a TTL, and that it goes on to release.
func (p point) beginsLease() bool {
	return p.isInHandler() && p.acquires() && p.hold().TTL > 0 && p.hold().Ending == facts.Released
}

// overlapsRequests reports whether a replica has worked on two requests at once in a run without faults.
func (p *program) overlapsRequests() bool {
	return p.profile.Workload.Serves() && slices.ContainsFunc(p.together, func(o *outcome) bool {
		if !o.Shared {
			return false
		}
		workers, sites := workBeforeResponse(o.Trace)
		if !o.Unattributed {
			return workers > 1
		}
		// A replica that takes its requests in turn loses the attribution too, but begins as it does alone.
		_, alone := workBeforeResponse(p.alone.Trace)
		for site, n := range sites {
			if n > max(alone[site], 1) {
				return true
			}
		}
		return false
	})
}

// workBeforeResponse counts the active workers before a run's first response, and their requests by site.
func workBeforeResponse(t *trace.Trace) (workers int, sites map[trace.Hash]int) {
	first := t.Find(trace.OfKind(trace.Response))
	isActive, sites := map[int]bool{}, map[trace.Hash]int{}
	for i := range t.Events[:max(first, 0)] {
		if e := &t.Events[i]; e.IsRequest() && !e.IsStartup() {
			isActive[e.Worker] = true
			sites[e.Site]++
		}
	}
	return len(isActive), sites
}

// pauseAtOneReplica returns the plan of [sharedPause] for an acquire.
func (n *planner) pauseAtOneReplica(p point) plan.Plan {
	pause := n.faultAt(round{plan.PauseAfter, long}, p)
	arrival := (p.request().At + pause.For + wakeLag).Round(time.Microsecond)
	paused := plan.Plan{Starts: []time.Duration{0, arrival}, Shared: true}
	if n.profile.Commands > 1 {
		paused.Commands = slices.Repeat([]int{p.plan.Command(0)}, len(paused.Starts))
	}
	return n.withStop(paused.WithFaults(pause))
}
