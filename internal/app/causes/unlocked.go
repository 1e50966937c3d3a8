package causes

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules explain work that is done without the lock.

// writeWithoutLock applies if a worker that was refused, or that found no server, makes a write
// that needs the lock.
func writeWithoutLock(f *facts.Facts) *Evidence {
	const madeWrite = "and made a write that it otherwise makes under the lock."
	// A write that passing runs also make without the lock proves nothing if it may be background work, or
	// if a retry explains the damage.
	mayBeHarmless := f.Profile.Workload.Loops() || writeResent(f) != nil
	fault, unrelated := f.LastFault(), f.UnrelatedRequests()
	for i := range f.Events {
		e := &f.Events[i]
		isExcused := unrelated[i] || (mayBeHarmless && f.Profile.Unguarded[e.Site])
		// The keys of a lock and of its data may be so alike that their requests have one site.
		onlyAsksForLock := f.TouchesLock(i) && len(e.Objects) == 1 && !e.Does(trace.Script)
		if !e.Write || !f.Profile.Guarded[e.Site] || isExcused || onlyAsksForLock || f.HasAcquired(e.Worker, i) {
			continue
		}
		if minority := minorityBefore(f, i); minority != "" {
			return at(i, neverAcquired, e.Worker, minority, "", madeWrite)
		}
		if refusal, where := refusalBefore(f, i); refusal != "" {
			return at(i, neverAcquired, e.Worker, refusal, where, madeWrite)
		}
		switch {
		case i <= fault.Event:
		case fault.Is(trace.NoPrimary):
			return at(i, "w%d acquired no lock after the primary had crashed, %s", e.Worker, madeWrite)
		case fault.Is(trace.ServerDown):
			return at(i, "w%d acquired no lock after a server had gone down, %s", e.Worker, madeWrite)
		}
	}
	return nil
}

// neverAcquired has the worker, how it has failed to get a lock and at which line, and what it did then.
const neverAcquired = "w%d %s%s, never acquired it, %s"

// minorityBefore describes a grant without a majority that a worker had got before one of its
// events, or returns "".
func minorityBefore(f *facts.Facts, event int) string {
	for _, grant := range f.Minority {
		if grant.Worker == f.Events[event].Worker && grant.Acquire < event {
			quorum := f.Profile.QuorumOf(grant.Key)
			return fmt.Sprintf("had %s on fewer than %d of %d servers",
				grant.Key, quorum.Majority(), len(quorum.Servers))
		}
	}
	return ""
}

// refusalBefore describes how a worker had last failed to get a lock before one of its events, or returns "".
func refusalBefore(f *facts.Facts, event int) (text string, _ citation) {
	e := &f.Events[event]
	for _, i := range slices.Backward(f.Refused) {
		request := &f.Events[i]
		if i >= event || request.Worker != e.Worker {
			continue
		}
		// The requests at one replica may have one owner ID, and the lock then admits them all.
		sharesOwner := func(h *facts.Hold) bool { return f.Events[h.Acquire].Content == request.Content }
		if f.Shared && f.AnyHold(sharesOwner) {
			return "", citation{}
		}
		if request.Answered != 0 && request.Answered <= e.At { // the time is negative during a service's startup
			return fmt.Sprintf("found %s taken", f.LockAt(i)), place(f, i)
		}
		text = fmt.Sprintf("had no reply to its request for %s", f.LockAt(i))
	}
	return text, citation{}
}

// duplicateWithoutLock is like writeWithoutLock, but examines the two events of [facts.Facts.Duplicate],
// which may be printed lines.
func duplicateWithoutLock(f *facts.Facts) *Evidence {
	const didWork = "and did work that it otherwise does under the lock."
	first, second := f.Duplicate()
	for _, i := range []int{first, second} {
		if i < 0 || !f.NeedsLock(i) {
			continue
		}
		worker := f.Events[i].Worker
		if refusal, where := refusalBefore(f, i); refusal != "" && !f.HasAcquired(worker, i) {
			return at(i, neverAcquired, worker, refusal, where, didWork)
		}
		if h := unacknowledgedHold(f, i); h != nil {
			return at(i, "w%d had no reply to its request for %s, did not ask again, %s", worker, h.Key, didWork)
		}
	}
	return nil
}

// unacknowledgedHold returns the hold that a worker never learned of: its last lock request before the event
// acquired the lock, the reply was lost, and the hold has ended since. Otherwise it returns nil.
func unacknowledgedHold(f *facts.Facts, event int) *facts.Hold {
	e := &f.Events[event]
	for i := event - 1; i >= 0; i-- {
		if f.Events[i].Worker == e.Worker && f.TouchesLock(i) {
			wasLost := f.Events[i].Answered == 0
			return f.FindHold(func(h *facts.Hold) bool { return wasLost && h.Acquire == i && h.To < e.At })
		}
	}
	return nil
}

// updateWithoutLock applies if workers or threads update some data at the same time, and none holds a lock or has
// made a request that could have taken one.
func updateWithoutLock(f *facts.Facts) *Evidence {
	if len(f.Refused) > 0 && f.Profile.GuardsChecked() {
		return nil
	}
	const maxCandidates = 50 // each costs a pass over the run
	all := slices.Concat(f.Interleavings(), f.ThreadInterleavings())
	for _, x := range all[:min(len(all), maxCandidates)] {
		mayOverwrite := x.Write.Writes && !x.Write.Conditional
		if !mayOverwrite || f.IsLocked(x.Read.Event) {
			continue
		}
		if mayHaveLocked(f, x.Write.Event) || mayHaveLocked(f, x.Between.Event) {
			continue
		}
		worker, rival := f.Who(x.Write.Event), f.Who(x.Between.Event)
		if rival == worker {
			rival = "another of its threads or tasks"
		}
		return at(x.Write.Event, "%s read the data%s and wrote it, and %s wrote it in between. "+
			"Neither had asked Redis or a database for a lock on it.", worker, place(f, x.Read.Event), rival).showing(x)
	}
	return nil
}

// mayHaveLocked reports whether the worker of a write has asked for a lock that could guard it. A lock that is not
// recognized shows as a request without a key, or as a change of a key that the worker changes again afterwards.
func mayHaveLocked(f *facts.Facts, write int) bool {
	worker := f.Events[write].Worker
	if f.IsLocked(write) || (f.Profile.GuardsChecked() && f.HasAcquired(worker, write)) {
		return true
	}
	changed, hasKey := map[trace.Location]bool{}, map[int]bool{}
	for _, a := range f.Accesses {
		hasKey[a.Event] = true
		if !a.ByWorker() || f.Events[a.Event].Worker != worker || a.Verb.Has(trace.Read) || f.TouchesLock(a.Event) {
			continue
		}
		if a.Event > write && changed[a.Location] && f.Events[a.Event].Site != f.Events[write].Site {
			return true
		}
		isPlain := f.Events[a.Event].Does(trace.Idempotent | trace.Increment)
		changed[a.Location] = changed[a.Location] || (a.Event <= write && !isPlain)
	}
	for i := range write {
		e := &f.Events[i]
		isKeyless := e.Kind == trace.Redis && !hasKey[i] && !e.Got(trace.NoScript)
		if e.Worker == worker && (e.Does(trace.Lock) || isKeyless) {
			return true
		}
	}
	return false
}
