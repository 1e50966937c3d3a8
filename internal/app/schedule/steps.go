// Package schedule presents a failing run as the steps that lead to its cause: in the text report,
// as a full timeline, and in diagrams.
package schedule

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

const (
	// replyLength is the length to which a schedule shortens a reply.
	replyLength = 24
	// redisLane is the name shown for steps that belong to no worker.
	redisLane = "redis"
	// databaseLane is the name shown for the end of a lease in a row, and for those steps in a run without Redis.
	databaseLane = "db"
	// faultPrefix begins the step of a fault.
	faultPrefix = "FAULT: "
)

// Run is a run with the evidence for its cause, or with the events that explain why it has no verdict.
type Run struct {
	*facts.Facts
	Evidence causes.Evidence
	// KeepsUnrelated keeps the requests that cannot have affected a broken invariant. They may be why nothing was done.
	KeepsUnrelated bool
}

// step is a line of a schedule.
type step struct {
	checker.Step
	weight weight
	// event is the index of its event, or -1.
	event int
	// ends is the hold whose end the step shows, if it has no event.
	ends *facts.Hold
	// folded is true if it stands for several events.
	folded bool
	// conflicts is true if the marked step conflicts with it.
	conflicts bool
}

// detail is how much of each text a step has.
type detail int

const (
	shortened detail = iota
	whole
)

// steps returns all events and the ends of leases, in order.
func (r Run) steps(d detail) []step {
	var all []step
	overtaken := r.overtaken()
	namedEvents, conflicting := r.namedEvents()
	deliveries, serverLane, isQueryLog := r.deliveries(), r.serverLane(), r.QueryLog()
	for i := range r.Events {
		e := &r.Events[i]
		s := step{weight: r.weigh(i), event: i, Step: checker.Step{
			T: int64(cmp.Or(overtaken[i], e.At)), Who: r.Who(i), What: r.describe(i, d),
			Line: cmp.Or(r.LineOf(i), r.thrownAt(i)), Culprit: i == r.Evidence.Culprit,
		}}
		if e.Worker == 0 {
			s.Who = serverLane
		}
		s.conflicts = slices.Contains(conflicting, i)
		switch {
		case slices.Contains(namedEvents, i):
			s.weight = named
		case slices.Contains(deliveries, i):
			s.weight = essential
		case isQueryLog[i] && s.weight == background: // the request has a step of its own
			s.weight = incidental
		}
		all = append(all, s)
	}
	for _, h := range r.Holds {
		if s, ok := r.leaseEnd(h); ok {
			if s.weight == essential && slices.Contains(namedEvents, h.Acquire) {
				s.weight = named
			}
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b step) int { return cmp.Compare(a.T, b.T) })
	return all
}

// thrownAt returns the source line of an exception that the evidence cites.
func (r Run) thrownAt(event int) string {
	if !slices.Contains(r.Evidence.Cited, event) {
		return ""
	}
	return r.Events[event].Thrown
}

func (r Run) describe(event int, d detail) string {
	e := &r.Events[event]
	switch {
	case e.Does(trace.Inject):
		return faultPrefix + e.Shown
	case e.IsRequest():
		return exchange(e.Server, e.Shown, e.ShownReply, d) + r.action(event)
	case e.Kind != trace.Output:
		return e.Shown
	}
	line := e.Shown
	match := strings.Index(line, r.Match)
	wouldCutMatch := d == shortened && match > 0 && match+len(r.Match) > format.RequestLength-2
	if wouldCutMatch {
		line = ".." + line[match:]
	}
	return "prints " + exchange("", line, "", d)
}

// exchange describes a request with its reply.
func exchange(server, request, reply string, d detail) string {
	if d == shortened {
		request = format.Shorten(request, format.RequestLength)
		reply = format.Shorten(reply, replyLength)
	}
	return strings.TrimSuffix(format.OnServer(server, request)+" -> "+reply, " -> ")
}

// action describes what a request did to a lock.
func (r Run) action(event int) string {
	switch action, h := r.ActionAt(event); action {
	case facts.Acquires:
		if r.isGrantedLater(h) {
			return fmt.Sprintf(" (acquires at %.3fs)", h.From.Seconds())
		}
		return " (acquires)"
	case facts.AcquiresAndReleases:
		return " (acquires and releases)"
	case facts.Releases:
		return " (releases)"
	case facts.Removes:
		return fmt.Sprintf(" (removes %s's lock)", r.Name(h.Worker))
	case facts.GainsAMinority:
		return " (no majority)"
	}
	return ""
}

// isGrantedLater reports whether a database has granted a lock only after the end of a hold that was still in force
// when the request was sent. A step has the time of sending, at which both would seem to hold the lock.
func (r Run) isGrantedLater(h *facts.Hold) bool {
	sent := r.Events[h.Acquire].At
	endsMeanwhile := func(other *facts.Hold) bool {
		return other != h && other.Key == h.Key && sent < other.To && other.To <= h.From
	}
	return h.Store == facts.DatabaseLock && r.AnyHold(endsMeanwhile)
}

// serverLane returns the name shown for the events of no worker.
func (r Run) serverLane() string {
	usesRedis := r.Any(func(e *trace.Event) bool { return e.Kind == trace.Redis })
	if !usesRedis && r.Any(func(e *trace.Event) bool { return e.Kind.IsSQL() }) {
		return databaseLane
	}
	return redisLane
}

// leaseEnd returns the step at which a hold expires or is lost, if that is before the last event.
func (r Run) leaseEnd(h *facts.Hold) (step, bool) {
	verb, byRedis := map[facts.Ending]string{facts.Expired: "expires", facts.Lost: "is lost"}[h.Ending]
	if !byRedis || h.To >= r.Events[len(r.Events)-1].At {
		return step{}, false
	}
	what := fmt.Sprintf("%s's %s %s", r.Who(h.Acquire), h.Key, verb)
	s := step{Step: checker.Step{T: int64(h.To), Who: redisLane, What: what}, weight: essential, event: -1, ends: h}
	if h.IsPassive || h.TTL == 0 {
		s.What = fmt.Sprintf("%s's lease of %s runs out", r.Who(h.Acquire), h.Key)
	}
	if h.Store == facts.LeaseRow {
		s.Who = databaseLane
	}
	if r.LockOf(h).IsThrottle() && h.Acquire != r.Evidence.Culprit {
		s.weight = relevant
	}
	return s, true
}

// overtaken returns adjusted display times, by event, for the requests that were refused because an acquire
// that was sent later reached the server first. Shown in the order of sending, such a request would seem to
// be refused by a free lock.
func (r Run) overtaken() map[int]time.Duration {
	isAcquire := map[int]bool{}
	for _, h := range r.Holds {
		isAcquire[h.Acquire] = true
	}
	times := map[int]time.Duration{}
	latestAcquire := map[trace.Location]int{}
	for _, a := range r.Accesses {
		if isAcquire[a.Event] {
			latestAcquire[a.Location] = a.Event
			continue
		}
		acquire, isHeld := latestAcquire[a.Location]
		if isHeld && a.Event < acquire && a.Event != r.LastFault().Event && r.IsRefused(a.Event) {
			times[a.Event] = r.Events[acquire].At + 1
		}
	}
	return times
}
