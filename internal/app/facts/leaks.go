package facts

import (
	"net/http"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/lists"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A key that stays after its holder has finished is either a leak or a marker, and both refuse later workers. So a
// leak needs evidence that the program means to release the lock.

// Leak is a hold that outlasts the work of its holder, although no fault has struck.
type Leak struct {
	*Hold
	// Finished is when the holder was done with the lock. Sign is the event that shows this, or -1 for its exit.
	Finished time.Duration
	Sign     int
	// Exception is the message of an exception that the holder has printed by then, or -1.
	Exception int
	// VainRelease is the holder's attempt to release the lock, or -1.
	VainRelease int
	// IsReadBack is true if that attempt is only a read, with which the owner of a marker may end too.
	IsReadBack bool
	// Refusal is a request of a worker that the leak has kept out, or -1.
	Refusal int
}

// Leak returns the first leak of a run, or nil.
func (f *Facts) Leak() *Leak {
	if !f.Calm || f.Unattributed { // an order may hold a worker up until its own timeout has ended
		return nil
	}
	for _, h := range f.Holds {
		if !f.mayLeak(h) {
			continue
		}
		if leak := f.finishOf(h); leak != nil && f.isUnintended(leak) {
			return leak
		}
	}
	return nil
}

// mayLeak reports whether a hold of a lock has stayed, and only its holder could have ended it.
func (f *Facts) mayLeak(h *Hold) bool {
	switch {
	case !f.isUnreleased(h), f.LockOf(h).HandedOver:
		return false
	case h.Store == DatabaseLock: // the trace does not show that a connection is closed, unless a rival gets the lock
		return f.Events[h.Acquire].Does(trace.LockSession) && f.IsLast(h)
	case h.IsClaim() && !f.ClaimOf(h).IsReusable: // a job that stays unfinished keeps nobody from other jobs
		return false
	}
	return f.IsKnownLock(h)
}

// finishOf returns when a holder was done with its lock, or nil if it may still have been at work.
func (f *Facts) finishOf(h *Hold) *Leak {
	exit := f.Exit(h.Worker)
	leak := &Leak{Hold: h, Finished: exit.At, VainRelease: f.vainRelease(h)}
	isSign := func(i int) bool { return i == leak.VainRelease || f.endsTurn(h, i) }
	if leak.Sign = f.After(f.lastUse(h)).Through(h.To).FindIndex(isSign); leak.Sign >= 0 {
		leak.Finished = f.Events[leak.Sign].At
	}
	mayYetRelease := exit.Stopped && exit.At-leak.Finished < f.Profile.StopGrace()
	if mayYetRelease || leak.Finished > h.To {
		return nil
	}
	leak.Exception, leak.Refusal = f.exceptionOf(h, leak.Finished+trace.ReplyTime), f.keptOutBy(leak)
	leak.IsReadBack = leak.VainRelease >= 0 && f.onlyReadsBack(leak)
	return leak
}

// onlyReadsBack reports whether nothing but a read suggests that a leak's holder means to release its key. A program
// that releases the key on another path, or whose refused workers wait for the key, uses it as a lock.
func (f *Facts) onlyReadsBack(leak *Leak) bool {
	isAwaited := leak.Refusal >= 0 && f.waitsForKey(leak.Refusal, leak.Hold)
	return f.Events[leak.VainRelease].Does(trace.Get) && !f.LockOf(leak.Hold).Released && !isAwaited
}

// waitsForKey reports whether a refused job or request asks for the key of a hold again. A loop does so anyway.
func (f *Facts) waitsForKey(refusal int, h *Hold) bool {
	asksAgain := f.After(refusal).AnyIndex(func(i int) bool { return f.SameShape(i, h.Acquire) })
	return asksAgain && !f.Profile.Workload.Loops()
}

// RepeatsWorkUnder reports whether the second holder of a key with a pattern does what the first one has done. It takes
// the same steps, and its reads show nothing of the first holder's work.
func (f *Facts) RepeatsWorkUnder(pattern string) bool {
	holds := lists.Filter(f.Holds, func(h *Hold) bool { return h.Key.Pattern == pattern })
	if len(holds) < 2 {
		return false
	}
	workOf := func(h *Hold) []int {
		return f.During(h).UpTo(f.vainRelease(h)).Indices(f.UsesData)
	}
	return slices.EqualFunc(workOf(holds[0]), workOf(holds[1]), func(a, b int) bool {
		first, second := &f.Events[a], &f.Events[b]
		onlyWrites := first.Write && !first.Does(trace.Take)
		return f.SameShape(a, b) && (onlyWrites || first.Reply == second.Reply)
	})
}

// lastUse returns the last step of a holder that a lone worker takes only under the lock, or else the acquire.
func (f *Facts) lastUse(h *Hold) int {
	habit := f.Profile.Habits.Locks[h.Key.Pattern]
	needsLock := func(e *trace.Event) bool { return habit.Inside[stepOf(e)] && !habit.Outside[stepOf(e)] }
	return max(h.Acquire, f.After(h.Acquire).Through(f.NextAcquire(h)).FindLast(needsLock))
}

// endsTurn reports whether an event shows that a holder has moved on: it responds, prints an exception, or asks for the
// lock again in its next round.
func (f *Facts) endsTurn(h *Hold, event int) bool {
	e := &f.Events[event]
	asksAgain := f.KeepsRunning(h.Worker) && f.IsRefused(event) && f.IsOn(event, h.Key)
	return e.Kind == trace.Response || e.Got(trace.Exception) || asksAgain
}

// vainRelease returns a holder's last request about its lock if that is a release which does not recognize the lock as
// its own, or else -1. A holder that has replaced its token, as with a result, expects that.
//
//	SET lock t1 NX   work   EVAL lock t2 -> 0       the release has another token
//	SET lock t1 NX   work   GET lock -> t1, exits   the comparison fails, as that of bytes with a string does
func (f *Facts) vainRelease(h *Hold) int {
	asks := f.During(h).Indices(func(i int) bool { return f.AsksAbout(h, i) })
	tokens := f.Events[h.Acquire].Tokens
	if len(asks) == 0 || h.stored != h.Acquire || len(tokens) == 0 {
		return -1
	}
	last := asks[len(asks)-1]
	e := &f.Events[last]
	isDenied := e.Does(trace.Script|trace.Compare) && e.Got(trace.False)
	hasOtherToken := len(e.Tokens) > 0 && !slices.Contains(e.Tokens, tokens[0])
	isUnexpected := hasOtherToken || f.exceptionOf(h, e.End()+trace.ReplyTime) > last
	marks := f.marksOf(h, Habit{}, h.To)
	followsAllWork := len(marks) > 0 && marks[len(marks)-1] < last
	isLastRequest := last == f.During(h).FindLast((*trace.Event).IsRequest)
	onlyReads := e.Does(trace.Get) && len(asks) == 1 && isLastRequest && followsAllWork
	const maxLease = 10 * time.Minute // a key that lasts longer may be a marker that is only read back
	isBrief := h.TTL > 0 && h.TTL <= maxLease
	isMarker := slices.Contains(f.Profile.ReadBack, h.Key.Pattern)
	if (isDenied && isUnexpected) || (onlyReads && isBrief && !isMarker) {
		return last
	}
	return -1
}

// keptOutBy returns a request that a leak has refused after its holder had finished, or whose worker has then waited
// until the lease ran out. It returns -1 if there is none.
func (f *Facts) keptOutBy(leak *Leak) int {
	next := f.Successor(leak.Hold)
	for _, i := range f.Refused {
		e := &f.Events[i]
		isDuringHold := i > leak.Acquire && (e.At <= leak.To || leak.Store == DatabaseLock)
		waitsItOut := next != nil && next.Worker == e.Worker
		isLate := e.At > leak.Finished+trace.ReplyTime || waitsItOut
		if isDuringHold && f.IsOn(i, leak.Key) && isLate && f.isAttempt(i, leak.Hold) {
			return i
		}
	}
	return -1
}

// isUnintended reports whether the program means to release a lock that a holder has left.
func (f *Facts) isUnintended(leak *Leak) bool {
	habit := f.Profile.Habits.Locks[leak.Key.Pattern]
	// Any other lock may have ended unseen, or may have room for further holders.
	isPlainKey := leak.Store == RedisKey && !f.LockOf(leak.Hold).Shared
	switch {
	case leak.Refusal < 0 && !(isPlainKey && habit.Releases), habit.Keeps:
		return false
	case leak.VainRelease >= 0:
		return true
	case !habit.Releases:
		return f.isRenewedForNobody(leak)
	case f.convertsLock(leak.Hold, habit):
		return false
	}
	hasFailed := leak.Exception >= 0 || !Succeeds(f.Trace, leak.Worker)
	isOtherWork := func(event int) bool { return !habit.Work[stepOf(&f.Events[event])] }
	return hasFailed || !slices.ContainsFunc(f.marksOf(leak.Hold, habit, leak.Finished), isOtherWork)
}

// isRenewedForNobody reports whether a request has left a lock to its watchdog, and the same replica has then turned a
// further request away. A replica that stays the leader would have served it, and one that has only accepted the work
// would go on with it.
func (f *Facts) isRenewedForNobody(leak *Leak) bool {
	if !f.Shared || !leak.IsRenewed() || leak.Ending != StillHeld {
		return false
	}
	marks := f.marksOf(leak.Hold, Habit{}, leak.To)
	isDone := len(marks) > 0 && marks[len(marks)-1] < leak.Sign && f.Events[leak.Sign].Status != http.StatusAccepted
	rival := f.Events[leak.Refusal].Worker
	goesOn := func(i int) bool { return f.Events[i].Worker == rival && f.Events[i].IsRequest() && f.UsesData(i) }
	return isDone && !f.Since(leak.Refusal).AnyIndex(goesOn)
}
