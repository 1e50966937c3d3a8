package causes

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules explain work that is done without the lock.

// writeWithoutLock applies if a worker that was refused, or that found no server, makes a write
// that needs the lock.
//
//	w1   acquire                 write  release
//	w2      acquire fails  write
func writeWithoutLock(f *facts.Facts) *Evidence {
	// A write that passing runs also make without the lock proves nothing if it may be background work, or
	// if a retry explains the damage.
	isResent := writeResent(f) != nil
	unrelated := f.UnrelatedRequests()
	for i, e := range f.All() {
		mayBeHarmless := f.KeepsRunning(e.Worker) || isResent
		isExcused := unrelated[i] || (mayBeHarmless && f.Profile.Unguarded[e.Site])
		if !e.Write || !f.WritesData(i) || !f.Profile.Guarded[e.Site] || isExcused || isPreamble(f, i) {
			continue
		}
		if evidence := afterFailedAttempt(f, i, "made a write that it otherwise makes"); evidence != nil {
			return evidence
		}
	}
	return nil
}

// isPreamble reports whether the invariant does not read a write, and its worker has made the same write before it
// first asked for a lock, or sends it with an acquire. Such a write needs no lock, even if a holder makes it too, as in
// a test of each connection.
func isPreamble(f *facts.Facts, write int) bool {
	earlier := f.EventsOf(f.Events[write].Worker).UpTo(write)
	if lock := earlier.FindIndex(f.TouchesLock); lock >= 0 {
		earlier = earlier.UpTo(lock)
	}
	return !f.IsChecked(write) && (earlier.Any(f.Events[write].Equals) || !askedFor(f, write).IsZero())
}

// duplicateWithoutLock is like writeWithoutLock, but examines the two events of [facts.Facts.Duplicate],
// which may be printed lines.
func duplicateWithoutLock(f *facts.Facts) *Evidence {
	const didWork = "did work that it otherwise does"
	first, second := f.Duplicate()
	for _, i := range []int{first, second} {
		if i < 0 || !f.NeedsLock(i) {
			continue
		}
		if evidence := afterFailedAttempt(f, i, didWork); evidence != nil {
			return evidence
		}
		if h := unacknowledgedHold(f, i); h != nil {
			return at(i, "w%d had no reply to its request for %s, did not ask again, and %s under the lock.",
				h.Worker, h.Key, didWork)
		}
	}
	return nil
}

// afterFailedAttempt applies if a worker has failed to get a lock before one of its events, and has had none since.
// action describes the event.
func afterFailedAttempt(f *facts.Facts, event int, action string) *Evidence {
	since, ok := unlockedSince(f, event)
	if !ok {
		return nil
	}
	worker := f.Events[event].Worker
	failure := minorityBefore(f, since, event)
	if failure.key.IsZero() {
		failure = refusalBefore(f, since, event)
	}
	if !failure.key.IsZero() {
		result := "never acquired it"
		if f.AnyHold(func(h *facts.Hold) bool { return h.Worker == worker && h.Key == failure.key }) {
			result = "did not get it this time"
		}
		return at(event, "w%d %s%s, %s, and %s under the lock.", worker, failure.text, failure.place, result, action)
	}
	if loss := unavailableBefore(f, since, event); loss != "" {
		return at(event, "w%d acquired no lock after %s, and %s under the lock.", worker, loss, action)
	}
	return nil
}

// failedAttempt describes how a worker has failed to get a lock. The zero value stands for no attempt.
type failedAttempt struct {
	key   trace.Key
	text  string
	place citation
}

// minorityBefore returns a grant without a majority that a worker has got between a time and one of its events.
func minorityBefore(f *facts.Facts, since time.Duration, event int) failedAttempt {
	for _, grant := range f.Minority {
		if grant.Worker == f.Events[event].Worker && grant.From > since && grant.Acquire < event {
			quorum := f.Profile.QuorumOf(grant.Key)
			text := fmt.Sprintf("had %s on fewer than %d of %d servers",
				grant.Key, quorum.Majority(), len(quorum.Servers))
			return failedAttempt{key: grant.Key, text: text}
		}
	}
	return failedAttempt{}
}

// refusalBefore returns a worker's last refusal between a time and one of its events, or else a request for a lock
// to which it had no reply by then.
func refusalBefore(f *facts.Facts, since time.Duration, event int) (failure failedAttempt) {
	for i, request := range f.Before(event) {
		if request.At <= since || takesOver(f, i) {
			break
		}
		var key trace.Key
		if f.IsRefused(i) {
			key = f.LockAt(i)
		} else if request.Answered == 0 { // it may never have arrived
			key = askedFor(f, i)
		}
		// The requests at one replica may have one owner ID, and the lock then admits them all.
		sharesOwner := func(h *facts.Hold) bool { return f.Events[h.Acquire].Content == request.Content }
		switch {
		case key.IsZero():
		case f.Shared && f.AnyHold(sharesOwner):
			return failedAttempt{}
		case request.Answered != 0 && request.Answered <= f.Events[event].At: // it is negative during a startup
			return failedAttempt{key, fmt.Sprintf("found %s taken", key), place(f, i)}
		default:
			failure = failedAttempt{key: key, text: fmt.Sprintf("had no reply to its request for %s", key)}
		}
	}
	return failure
}

// takesOver reports whether a request atomically takes what a lock's key holds, as the recovery of an abandoned job
// does. Its worker then acts by that right, whatever it was refused earlier.
func takesOver(f *facts.Facts, event int) bool {
	isClaimOfLock := f.TouchesLock(event) && f.Events[event].Does(trace.Claim)
	return isClaimOfLock && !f.ChangesNothing(event)
}

// unacknowledgedHold returns the hold that a worker never learned of: its last lock request before the event
// acquired the lock, the reply was lost, and the hold has ended since. Otherwise it returns nil.
//
//	w1   acquire (reply is lost)  (lease ends)           work
//	w2                                          acquire        work
func unacknowledgedHold(f *facts.Facts, event int) *facts.Hold {
	request := f.Before(event).FindIndex(f.TouchesLock)
	if request < 0 || f.Events[request].Answered != 0 {
		return nil
	}
	return f.FindHold(func(h *facts.Hold) bool { return h.Acquire == request && h.To < f.Events[event].At })
}

// updateWithoutLock applies if workers or threads update some data at the same time, and none holds a lock or has
// made a request that could have taken one.
//
//	w1   read         write
//	w2         write
func updateWithoutLock(f *facts.Facts) *Evidence {
	if len(f.Refused) > 0 && f.Profile.GuardsChecked() {
		return nil
	}
	const maxCandidates = 50 // each costs a pass over the run
	all := slices.Concat(f.Interleavings(), f.ThreadInterleavings())
	for _, x := range all[:min(len(all), maxCandidates)] {
		if !x.Write.Overwrites() || f.IsLocked(x.Read.Event) {
			continue
		}
		writes := []int{x.Write.Event, x.Between.Event}
		mayBeLocked := func(write int) bool { return mayHaveLocked(f, write) || mayLockUnseen(f, x.Read.Event, write) }
		if slices.ContainsFunc(writes, mayBeLocked) {
			continue
		}
		worker, rival := f.Who(x.Write.Event), f.Who(x.Between.Event)
		if rival == worker {
			rival = "another of its threads or tasks"
		}
		evidence := at(x.Write.Event, "%s read the data%s and wrote it, and %s wrote it in between.",
			worker, place(f, x.Read.Event), rival)
		if setsMissingKey(x) {
			evidence.Fix = "If this key is meant to keep other workers out, take it in one step, with SET NX, " +
				"and go on only if that succeeds. If it is data, change it under a lock that all workers share."
		} else if askedForNoLock(f, x.Write.Event) && askedForNoLock(f, x.Between.Event) {
			evidence.Summary += " Neither had asked Redis or a database for a lock on it."
		}
		return evidence.showing(x)
	}
	return nil
}

// setsMissingKey reports whether a worker finds a key missing, and sets it with a TTL, as it would take a lock.
func setsMissingKey(x facts.Interleaving) bool {
	return x.Read.Access != nil && !x.Read.Exists() && x.Write.Verb.Has(trace.Set) && x.Write.PTTL > 0
}

// mayHaveLocked reports whether the worker of a write has asked for a lock that could guard it. A lock that is not
// recognized shows as a request without a key, or as a change of a key that the worker changes in another way
// afterwards. A consumer that takes its next job only repeats its request.
func mayHaveLocked(f *facts.Facts, write int) bool {
	worker := f.Events[write].Worker
	if f.IsLocked(write) || (f.Profile.GuardsChecked() && f.HasAcquired(worker, write)) {
		return true
	}
	changedBy := map[trace.Location][]trace.Hash{}
	for _, a := range f.UsesOfKeys() {
		e := &f.Events[a.Event]
		if e.Worker != worker || a.Verb.Has(trace.Read) || !f.UsesData(a.Event) {
			continue
		}
		mayUndo := slices.ContainsFunc(changedBy[a.Location], func(shape trace.Hash) bool {
			return shape != e.Shape || e.Does(trace.Script)
		})
		if a.Event > write && mayUndo && e.Site != f.Events[write].Site {
			return true
		}
		if isPlain := e.Does(trace.Idempotent | trace.Increment); a.Event <= write && !isPlain {
			changedBy[a.Location] = append(changedBy[a.Location], e.Shape)
		}
	}
	return f.Before(write).AnyIndex(func(i int) bool {
		e := &f.Events[i]
		isKeyless := e.Kind == trace.Redis && len(f.UsesOf(i)) == 0 && !e.Got(trace.NoScript)
		locksOwnRows := len(e.Rows) > 0 && e.Does(trace.LockRows) && !e.InTransaction && keepsNobodyOut(f, i)
		asksDatabase := e.Does(trace.Lock) && !locksOwnRows && !(e.AllRows && e.Write && e.NoEffect)
		return asksDatabase || isKeyless
	})
}
