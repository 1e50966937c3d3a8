package facts

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Watcher answers the runner's questions about locks while a run is in progress.
type Watcher struct {
	*Profile
	// facts caches the last result, because the runner asks every 10 ms. size is the number of events, accesses
	// and replies that the trace had then.
	facts *Facts
	size  int
}

// ForRuns returns the profile without the parts that only judge a finished run. A [Watcher] reads none of them. They
// change with each run of the calibration, whose jobs would otherwise all differ from their forecasts.
func (p *Profile) ForRuns() *Profile {
	q := *p
	q.Courses, q.Guarded, q.Unguarded, q.Repeatable, q.Handovers = nil, nil, nil, nil, nil
	q.Habits = Habits{}
	q.Classes, q.Unclear = nil, nil
	q.WritesChecked, q.ShortestTime, q.Work, q.Needed, q.Undone = false, 0, 0, 0, trace.Message{}
	q.Locks, q.Others = map[string]Lock{}, map[string]Other{}
	for pattern, l := range p.Locks {
		l.Releases, l.Recurrences, l.Proof, l.Guard = 0, 0, Proof{}, 0
		l.Exclusive, l.RefusesSecond, l.Overruns, l.EndsEarly = false, false, false, false
		q.Locks[pattern] = l
	}
	q.Observed = map[string]Observed{}
	for pattern, observed := range p.Observed {
		lock, isLock := p.Locks[pattern]
		// The requests of a plain lock show its holds.
		isPlain := lock.Conditional && len(observed.Releases)+len(observed.With)+len(observed.Data) == 0
		if isLock && !isPlain {
			q.Observed[pattern] = observed
		}
	}
	for pattern, other := range p.Others {
		q.Others[pattern] = Other{Role: other.Role}
	}
	return &q
}

// NewWatcher returns a watcher for one run.
func NewWatcher(p *Profile) *Watcher { return &Watcher{Profile: p} }

func (w *Watcher) examine(t *trace.Trace) *Facts {
	size := len(t.Events) + len(t.Accesses)
	for i := 0; i < len(t.Events) && len(w.Claims) > 0; i++ { // only a reply shows the change of a row
		size += count(t.Events[i].Answered != 0)
	}
	if w.facts == nil || w.facts.Trace != t || w.size != size {
		w.facts, w.size = findStoredLocks(t, w.Profile), size
	}
	return w.facts
}

// CanStop reports whether a worker can be stopped without interrupting a critical section.
func (w *Watcher) CanStop(t *trace.Trace, worker int, now time.Duration) bool {
	// idleTime is longer than a worker computes between two requests that belong together.
	const idleTime = 50 * time.Millisecond
	f := w.examine(t)
	isReleased := map[string]bool{}
	for _, h := range f.Holds {
		isReleased[h.Key.Pattern] = isReleased[h.Key.Pattern] || h.Ending == Released || f.LockOf(h).Released
		if h.Worker == worker && h.Ending == StillHeld && isReleased[h.Key.Pattern] {
			return false
		}
	}
	for i := len(t.Events) - 1; i >= 0; i-- {
		if last := &t.Events[i]; last.Worker == worker && last.IsRequest() {
			wasRefused := f.TouchesLock(i) && last.Answered > 0 && !f.IsLocked(i)
			return wasRefused || now-last.End() > idleTime
		}
	}
	return true
}

// LeftBehind returns the request that acquired the hold of [Facts.LeftBehind], if there is one.
func (w *Watcher) LeftBehind(t *trace.Trace) (acquire int, ok bool) {
	if h := findStoredLocks(t, w.Profile).LeftBehind(); h != nil {
		return h.Acquire, true
	}
	return 0, false
}

// Endangers reports whether a request may take a lock whose time is up from another worker, although the run's
// experiment keeps that lock.
func (w *Watcher) Endangers(t *trace.Trace, e *trace.Event, now time.Duration, lives func(worker int) bool) bool {
	f := w.examine(t)
	return f.AnyHold(func(h *Hold) bool {
		if h.stands != trace.Forever || h.Worker == e.Worker {
			return false
		}
		isKeptLease := slices.Contains(t.Experiment.Leases, h.Key.Pattern) && lives(h.Worker)
		isKeptMarker := slices.Contains(t.Experiment.Markers, h.Key.Pattern) && h.Persists
		return (isKeptLease || isKeptMarker) && f.mayTake(e, h) && h.mayBeDue(now)
	})
}

// mayTake reports whether a rival's request may lead to a takeover of a hold.
func (f *Facts) mayTake(e *trace.Event, h *Hold) bool {
	if !h.IsClaim() {
		return slices.Contains(e.Objects, h.Key.Name) || e.Shape == f.Events[h.Acquire].Shape
	}
	claim := f.ClaimOf(h)
	isUpdate := slices.Contains(claim.Updates, stepOf(e))
	return claim.asks(e) || (slices.Contains(e.Objects, h.claim.object) && !isUpdate)
}

// mayBeDue reports whether a rival may find that the time of a hold is up, even if its key is renewed.
func (h *Hold) mayBeDue(now time.Duration) bool {
	hasUnknownEnd := len(h.Leases) == 0 || (h.timing == Stamp && h.timeout == 0)
	if hasUnknownEnd {
		return true
	}
	hasStoredEnd := h.IsPassive || h.timing != Flag
	return hasStoredEnd && h.LastLease().To <= now+min(stampPrecision, h.TTL/2)
}

// IsLock reports whether a key is a known lock.
func (w *Watcher) IsLock(key trace.Key) bool {
	_, ok := w.Locks[key.Pattern]
	return ok
}
