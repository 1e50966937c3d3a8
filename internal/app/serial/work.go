package serial

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// guard is why an effect is taken for work, and not for a statistic or a log.
type guard int

const (
	// unguarded is what every worker does before it asks for its lock.
	unguarded guard = iota
	// gated comes before the lock too, but some check keeps later workers from repeating it.
	gated
	// protected comes under a lock or after it, or in a program without any lock.
	protected
)

// effect is a shape of items that is counted.
type effect struct {
	// item is an example.
	item
	guard guard
	// announces is true for a line that comes before some of the work.
	announces bool
	// isLocked is true if the effect occurs under a lock.
	isLocked bool
}

// object is a kind of key, file or table that the workers change.
type object struct {
	guard guard
	// isLocked is true if a write is made under a lock, and isRead if a write follows its worker's read.
	isLocked, isRead bool
}

// learnWork selects the effects and the data that are compared. It takes them from the runs of one worker, because what
// only a later worker does, such as printing "already sent", is no work. With several request commands it uses all
// runs, because a request to pay may find work only after a request to order.
func (m *Model) learnWork() {
	for _, r := range m.runs {
		m.learnClock(r)
		m.learnLocks(r)
	}
	for _, r := range m.runs {
		if len(r.order) == 1 || m.profile.Commands > 1 {
			m.learnObjects(r)
			m.learnEffects(r)
		}
	}
}

func (m *Model) learnLocks(r reference) {
	for _, h := range r.Holds {
		if !r.IsBrokersOwn(h.Acquire) {
			m.takesLock[r.ProgramOf(h.Worker)] = true
		}
	}
}

// guardOf returns the guard of an event. count returns the number of such events in each of some runs.
func (m *Model) guardOf(r reference, event int, runs []reference, count func(result) int) guard {
	if !m.takesLock[r.ProgramOf(r.Events[event].Worker)] || r.IsLocked(event) || r.followsLock(event) {
		return protected
	}
	if greatest(runs, count) == greatest(m.singles(), count) {
		return gated
	}
	return unguarded
}

// followsLock reports whether a worker has had a lock before it first did something like an event. What begins each
// round of a loop does not follow the lock of the previous round.
func (r result) followsLock(event int) bool {
	own := &r.Events[event]
	return r.latestHold(r.EventsOf(own.Worker).Find(func(e *trace.Event) bool { return e.Site == own.Site })) != nil
}

// isStartup reports whether several programs do something before their first request.
func (r result) isStartup(event int) bool {
	e := &r.Events[event]
	return e.IsStartup() || (len(r.Senders) > 0 && e.At < plan.Warmup && r.KeepsRunning(e.Worker))
}

// learnObjects adds the data that a run changes. What is left in a queue depends on when the run is stopped.
func (m *Model) learnObjects(r reference) {
	isQueue := map[string]bool{}
	for _, a := range r.UsesOfKeys() {
		isQueue[a.Key.Name] = isQueue[a.Key.Name] || (m.loops && a.Verb.Has(trace.Take))
	}
	isOfLock := r.KeysOfIdleLocks()
	for _, w := range r.writes {
		isExempt := matchesAny(m.ignored, w.name) ||
			(r.Events[w.event].Kind.IsSQL() && matchesAny(m.ignored, strings.ToLower(w.target)))
		if isExempt || isQueue[w.target] || isOfLock[w.target] || m.byClock[w.kind()] || r.isStartup(w.event) {
			continue
		}
		guard := m.guardOf(r, w.event, m.runs, countWrites(w.object))
		if w.isUnread {
			if guard == protected && !slices.Contains(m.unread, w.name) {
				m.unread = append(m.unread, w.name)
			}
			continue
		}
		known := cmp.Or(m.objects[w.object], &object{})
		m.objects[w.object] = &object{
			guard:    max(known.guard, guard),
			isLocked: known.isLocked || r.IsLocked(w.event),
			isRead:   known.isRead || r.followsRead(w),
		}
	}
}

func countWrites(object string) func(result) int {
	return func(r result) int { return len(r.writesTo[object]) }
}

// learnEffects adds the items of a run's work.
func (m *Model) learnEffects(r reference) {
	for _, it := range r.all {
		found, isWork := m.effectOf(r, it)
		if !isWork {
			continue
		}
		if known, isKnown := m.work[it.shape]; isKnown {
			found = effect{
				item: known.item, guard: max(known.guard, found.guard),
				announces: known.announces || found.announces, isLocked: known.isLocked || found.isLocked,
			}
		}
		m.work[it.shape] = found
	}
}

// clientCredentials matches a request for a token that leaves earlier tokens valid; see RFC 6749, section 4.4. A
// refresh token, in contrast, may work only once.
var clientCredentials = regexp.MustCompile(`grant_type\W+client_credentials`)

// effectOf reports whether an item is work. Without a lock, nothing shows which lines report the work.
func (m *Model) effectOf(r reference, it item) (e effect, isWork bool) {
	if it.isData() {
		o := cmp.Or(m.objects[it.object], &object{})
		// One consumer does all jobs of a serial run, so no such run shows what a second one adds to a registry.
		mayGrowWithReplicas := m.recurs(it) || (o.guard == gated && !m.hasArrivals())
		listsWorkers := mayGrowWithReplicas && it.Field != "" && !o.isLocked
		return effect{item: it, guard: o.guard, isLocked: o.isLocked}, o.guard != unguarded && !listsWorkers
	}
	e = effect{item: it, guard: protected, isLocked: r.IsLocked(it.Event)}
	switch {
	case m.byClock[it.shape], r.isStartup(it.Event):
		return e, false
	case it.Kind == trace.CallItem:
		// A call stays gated although its marker has expired in a spread run.
		e.guard = m.guardOf(r, it.Event, m.unspread(), counting(it.shape, all))
		isLogin := !e.isLocked && clientCredentials.MatchString(it.Content)
		return e, !isLogin && (!it.isIdempotent() || m.hasAccidentalSubject(it))
	case len(r.order) > 1:
		return e, false
	case it.Kind == trace.LineItem:
		e.announces = r.precedesWork(it.Event)
		return e, r.reportsWork(it.Event)
	case r.Events[it.Event].Status == http.StatusAccepted: // whoever does the work later may still decline it
		return e, r.latestHold(it.Event) != nil
	}
	return e, true
}

// latestHold returns the last hold that the user's code in a worker has begun before one of its events, or nil.
func (r result) latestHold(event int) *facts.Hold {
	isUsers := func(h *facts.Hold) bool { return h.Acquire < event && !r.IsBrokersOwn(h.Acquire) }
	return r.LastHoldOf(r.Events[event].Worker, isUsers)
}

// reportsWork reports whether a line is printed under a lock, or after it and before a queue library takes over.
func (r result) reportsWork(line int) bool {
	h := r.latestHold(line)
	if h == nil || (h.Ending == facts.Released && r.IsDuring(h, line)) {
		return h != nil
	}
	if r.Profile.Workload.Serves() && r.Events[line].At > max(h.To, r.Exit(h.Worker).At)+time.Second {
		return false // the request is over
	}
	return !r.After(h.Acquire).UpTo(line).AnyIndex(func(i int) bool {
		return r.Events[i].Thread == r.Events[h.Acquire].Thread && r.IsBrokersOwn(i) && !r.TouchesLock(i)
	})
}

// precedesWork reports whether a worker writes or calls after a line, before its hold ends.
func (r result) precedesWork(line int) bool {
	isWork := func(i int) bool { return r.Events[i].IsRequest() && r.IsWork(i) }
	worksLater := func(h *facts.Hold) bool { return r.After(line).Through(h.To).AnyIndex(isWork) }
	return slices.ContainsFunc(r.HeldAt(line), worksLater)
}
