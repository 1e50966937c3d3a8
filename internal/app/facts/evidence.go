package facts

import (
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A run is evidence for a pass if the workers have changed what the invariant reads, and have competed for it.

// ChangesChecked reports whether the workers have changed anything that the invariant reads.
func (f *Facts) ChangesChecked() bool {
	isEffect := func(e *trace.Event) bool { return (e.Kind == trace.Output || e.Kind.IsCall()) && f.isCheckedWork(e) }
	return f.Any(isEffect) || f.ChangesCheckedData() || f.Visible
}

// ChangesCheckedData is like [Facts.ChangesChecked], but ignores output and calls.
func (f *Facts) ChangesCheckedData() bool {
	for i := range f.Events {
		if e := &f.Events[i]; f.isCheckedWork(e) && !e.Kind.IsCall() && f.mayLeaveChange(i) {
			return true
		}
	}
	return false
}

func (f *Facts) isCheckedWork(e *trace.Event) bool {
	return e.Checked && !e.IsStartup() && e.Worker <= f.Workers
}

// TakesLock reports whether any worker has taken a lock, or has asked a database for one.
func (f *Facts) TakesLock() bool {
	return len(f.Holds) > 0 || f.Any(func(e *trace.Event) bool { return e.Does(trace.Lock) })
}

// Competes reports whether workers have competed for what the invariant reads: for the data itself, for a lock that
// guards it, for a claim, or in a program without locks for a job. If the invariant reads no data, or there is none,
// any lock that guards some work will do.
func (f *Facts) Competes() bool {
	readsData := f.Any(func(e *trace.Event) bool { return e.Checked && e.IsRequest() })
	anyDataCounts := !f.Unchecked && !readsData && !f.TakesLock()
	// A counter that is only increased is a statistic, unless the workers take different paths.
	countersCount := anyDataCounts && f.pathsDiffer()
	isMoreThanCounting := func(u Use) bool { return !f.Events[u.Event].Does(trace.Increment) }
	for _, uses := range f.Data() {
		decidesOutput := countersCount || (anyDataCounts && slices.ContainsFunc(uses, isMoreThanCounting))
		if (decidesOutput || f.isCheckedData(uses)) && f.isContended(uses) {
			return true
		}
	}
	if focused := f.Focused(); focused.contendsForLock() || focused.passesLockOn() {
		return true
	}
	return f.scriptsShareCheckedKey() || f.claimDecides() || (!f.TakesLock() && f.competesForJob())
}

// scriptsShareCheckedKey reports whether the scripts of two workers use one key that is no lock, together with
// checked data. [Facts.Data] lacks what a script writes only when it sets a key like a lock.
func (f *Facts) scriptsShareCheckedKey() bool {
	workers := map[trace.Location]int{}
	for _, a := range f.UsesOfKeys() {
		if !a.Verb.Has(trace.Script) || !f.IsChecked(a.Event) || a.Class == ClassLock {
			continue
		}
		worker := f.Events[a.Event].Worker
		if first := workers[a.Location]; first != 0 && first != worker {
			return true
		}
		workers[a.Location] = worker
	}
	return false
}

// isContended reports whether one worker uses data that another worker may write.
func (f *Facts) isContended(uses Data) bool {
	uses = slices.DeleteFunc(slices.Clone(uses), func(u Use) bool { return f.Events[u.Event].IsStartup() })
	if !uses.isWritten() || !f.isShared(uses) {
		return false
	}
	switch e := &f.Events[uses[0].Event]; {
	case e.Kind == trace.Redis:
		return true
	case e.Kind == trace.File: // the file of a database does not show its rows, so any lock must show the contention
		return !e.Does(trace.Embedded) || len(f.Holds) == 0
	}
	return f.Blocked || f.sharesRow(uses) || f.concernSameItem(uses)
}

// concernSameItem reports whether two workers have used the same row of a table or the same resource of a server:
// they have sent the same request, or a write has been refused.
func (f *Facts) concernSameItem(uses Data) bool {
	type request struct{ content, parameters trace.Hash }
	senders := map[request]int{}
	for _, use := range uses {
		e := &f.Events[use.Event]
		id := request{e.Content, e.Parameters}
		isRefused := !use.Reads && e.Got(trace.Unchanged|trace.Failed)
		if isRefused || (senders[id] != 0 && senders[id] != e.Worker) {
			return true
		}
		senders[id] = e.Worker
	}
	return false
}

// pathsDiffer reports whether some worker makes a request or prints a line that another worker does not.
func (f *Facts) pathsDiffer() bool {
	paths := make([]map[trace.Hash]bool, f.Workers)
	for i := range paths {
		paths[i] = map[trace.Hash]bool{}
	}
	for i := range f.Events {
		if e := &f.Events[i]; e.Kind != trace.Note && e.Worker <= f.Workers {
			paths[e.Worker-1][e.Site] = true
		}
	}
	return slices.ContainsFunc(paths, func(path map[trace.Hash]bool) bool { return !maps.Equal(path, paths[0]) })
}

// contendsForLock reports whether a lock was wanted while it was held.
func (f *Facts) contendsForLock() bool {
	redis := f.Stored()
	if len(redis.Refused) > 0 || redis.AnyHold(redis.isHandedOutByQueue) {
		return true
	}
	waitsInDatabase := func(e *trace.Event) bool { return e.Does(trace.Lock) && (f.Blocked || isDenied(e)) }
	return f.competesForClaim() || f.Any(waitsInDatabase) || f.skipsClaimedRow() || f.skipsLockedRow()
}

// skipsClaimedRow reports whether a statement that has locked and changed a row then finds none for another worker.
// This is how contention looks with SKIP LOCKED, which makes nobody wait.
func (f *Facts) skipsClaimedRow() bool {
	claimers := map[trace.Hash]int{}
	for i := range f.Events {
		switch e := &f.Events[i]; {
		case !e.Does(trace.Lock) || !e.Write || e.Answered == 0 || e.Got(trace.Failed):
		case !e.Got(trace.Unchanged):
			claimers[e.Site] = e.Worker
		case claimers[e.Site] != 0 && claimers[e.Site] != e.Worker:
			return true
		}
	}
	return false
}

// skipsLockedRow reports whether a query that has locked a row finds none for another worker during that hold. If both
// have the same parameters, it may also find another row.
func (f *Facts) skipsLockedRow() bool {
	return slices.ContainsFunc(f.HoldsIn(DatabaseLock), func(h *Hold) bool {
		locking := &f.Events[h.Acquire]
		for i := h.Acquire + 1; i < len(f.Events) && f.Events[i].At < h.To; i++ {
			e := &f.Events[i]
			isRival := e.Worker != h.Worker && e.Site == locking.Site && e.Does(trace.LockRows)
			findsOther := e.Equals(locking) && e.Reply != locking.Reply && e.Answered != 0 && !e.Got(trace.Failed)
			if isRival && (e.Got(trace.Unchanged) || findsOther) {
				return true
			}
		}
		return false
	})
}

// isHandedOutByQueue reports whether another worker ran a script in vain during a hold, and got the lock
// from the same script after the hold expired. This is how contention looks in a job queue, which turns a
// worker away without touching the job's lock.
func (f *Facts) isHandedOutByQueue(h *Hold) bool {
	if h.Ending != Expired {
		return false
	}
	next := f.Successor(h)
	if next == nil {
		return false
	}
	for i := h.Acquire + 1; i < next.Acquire; i++ {
		e := &f.Events[i]
		isSameScript := e.Does(trace.Script) && f.SameShape(i, next.Acquire)
		if e.Worker == next.Worker && e.At < h.To && isSameScript && !f.TouchesLock(i) {
			return true
		}
	}
	return false
}
