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
		if h.Ending == Released || f.LockOf(h).Released {
			isReleased[h.Key.Pattern] = true
		}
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

// Endangers reports whether a request may take a claim whose time is up from another worker that still lives. Only the
// claims of [trace.Experiment.Leases] count.
func (w *Watcher) Endangers(t *trace.Trace, e *trace.Event, now time.Duration, lives func(worker int) bool) bool {
	f := w.examine(t)
	return f.AnyHold(func(h *Hold) bool {
		if !h.IsClaim() || h.stands != trace.Forever || !slices.Contains(t.Experiment.Leases, h.Key.Pattern) {
			return false
		}
		claim := f.ClaimOf(h)
		isUpdate := slices.Contains(claim.Updates, stepOf(e))
		mayTake := claim.asks(e) || (slices.Contains(e.Objects, h.claim.object) && !isUpdate)
		mayBeDue := len(h.Leases) == 0 || h.isOverdue(now+stampPrecision)
		return h.Worker != e.Worker && mayTake && mayBeDue && lives(h.Worker)
	})
}

// IsLock reports whether a key is a known lock.
func (w *Watcher) IsLock(key trace.Key) bool {
	_, ok := w.Locks[key.Pattern]
	return ok
}
