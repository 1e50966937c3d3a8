package causes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules explain a lease that has ended too early.

// lapse returns a matcher for the runs in which a lease ended too early (a [facts.Lapse]) for one of these
// reasons. Only the lapse that [decisiveLapse] selects counts.
func lapse(reasons ...facts.Reason) matcher {
	return stored(func(f *facts.Facts) *Evidence {
		l := decisiveLapse(f)
		if l == nil || !slices.Contains(reasons, l.Reason) {
			return nil
		}
		return describeLapse(f, l)
	})
}

// decisiveLapse returns the lapse by which a run is judged, or nil. If the user's own invariant holds, a lapse counts
// only if the invariant could not have detected the resulting damage.
func decisiveLapse(f *facts.Facts) *facts.Lapse {
	switch s := situationOf(f); {
	case s == broken:
		return cmp.Or(firstLapse(f), firstLapse(f.Unfocused()), f.LapseOfOtherKey())
	case s == unchecked:
		return firstOverlap(f)
	case f.Profile.Fenced:
		return nil
	case s&unchecked != 0:
		return cmp.Or(firstOverlap(f), unreportedOverlap(f))
	}
	if l := firstOverlap(f); f.Unmatched && l != nil && f.FailsUnreported(l.Worker) {
		return l
	}
	return unreportedOverlap(f)
}

// unreportedOverlap returns the lapse of a claim in a calm run, if the former holder changes data that needs the claim,
// and then fails before the invariant can learn of its work.
func unreportedOverlap(f *facts.Facts) *facts.Lapse {
	changesData := func(i int) bool { return len(f.Events[i].Written) > 0 && isGuardedWork(f, i) }
	for _, h := range f.HoldsIn(facts.LeaseRow) {
		if l := f.LapseOf(h); l != nil && f.Calm && f.FailsUnreported(h.Worker) && f.AfterEnd(h, changesData) >= 0 {
			return l
		}
	}
	return nil
}

// firstLapse returns the first lapse that a fault has caused, or else the first of any lapse. A lease that also
// ends without the fault may be meant to.
func firstLapse(f *facts.Facts) (first *facts.Lapse) {
	for _, h := range f.Holds {
		l := f.LapseOf(h)
		if l != nil && (f.Calm || l.Reason != facts.WorkTooLong) {
			return l
		}
		first = cmp.Or(first, l)
	}
	return first
}

// firstOverlap returns the first lapse of a calm run after which the former holder goes on working.
func firstOverlap(f *facts.Facts) *facts.Lapse {
	if !f.Calm {
		return nil
	}
	for _, h := range f.Holds {
		if l := f.LapseOf(h); l != nil && f.ReliesOn(h) && f.IsWork(l.Event) {
			return l
		}
	}
	return nil
}

const (
	whileWorking    = ", while it was still working."
	normallyRenewed = " Without the fault it is renewed."
)

// lapseClauses complete the sentence that states when a lease has ended.
var lapseClauses = map[facts.Reason]string{
	facts.MarkerExpired:  ", and the key was set again.",
	facts.HolderPaused:   " because it was paused.",
	facts.ReplyDelayed:   " because it waited for a reply.",
	facts.PrimaryMissing: ", after Redis had no primary.",
	facts.ServerMissing:  ", after a server had gone down.",
	facts.HolderDelayed:  whileWorking,
	facts.RenewalStopped: whileWorking + normallyRenewed,
	facts.WorkTooLong:    whileWorking,
}

func describeLapse(f *facts.Facts, l *facts.Lapse) *Evidence {
	end := leaseEnd(l.Hold)
	if isLock := slices.Contains(f.Unfocused().Holds, l.Hold); !isLock {
		end = fmt.Sprintf("w%d's %s expired at %.3fs", l.Worker, l.Key, l.To.Seconds())
	}
	evidence := at(l.Event, "%s%s", end, lapseClauses[l.Reason])
	if l.Reason == facts.RenewalRejected {
		evidence = at(l.Event, "%s, after Redis had answered %s.", end, f.Rejection(l.Hold))
	}
	evidence.Related, evidence.Needs = []int{l.Acquire}, needs(f, l)
	isUnreleased := !f.LockOf(l.Hold).IsLease() && l.IsFollowed(f.Unfocused().Holds)
	if l.Reason == facts.MarkerExpired || (l.Reason == facts.HolderPaused && isUnreleased) {
		return evidence.testedBy(trace.Experiment{Markers: []string{l.Key.Pattern}})
	}
	return evidence.testedBy(renewing(f, l.Hold))
}

// renewing returns the experiment in which the lease of a hold does not end.
func renewing(f *facts.Facts, h *facts.Hold) trace.Experiment {
	return trace.Experiment{Leases: f.KeysOfLease(h)}
}

// needs returns [Evidence.Needs] for a lapse.
func needs(f *facts.Facts, l *facts.Lapse) string {
	disturbance := map[facts.Reason]string{facts.HolderPaused: "a pause", facts.ReplyDelayed: "a call"}[l.Reason]
	switch delay := f.MinimumDelay(l); {
	case l.Reason == facts.MarkerExpired && l.LeaseEnd() > l.From:
		return "a worker that comes over " + format.Approximately(l.LeaseEnd()-l.From) + " later"
	case disturbance != "" && delay > 0:
		return disturbance + " of over " + format.Approximately(delay)
	}
	return ""
}

func leaseEnd(h *facts.Hold) string {
	return fmt.Sprintf("w%d's lease of %s ended at %.3fs", h.Worker, h.Key, h.To.Seconds())
}

// leaseTooShort applies if the lease of a delayed holder has ended within an everyday pause.
//
//	w1      acquire  paused ...............  write
//	lease   |--30 ms--|
func leaseTooShort(f *facts.Facts) *Evidence {
	if l := firstLapse(f); l != nil && f.NeedsOnlyEverydayPause(l) {
		return describeLapse(f, l)
	}
	return nil
}

// leaseShortened applies if a holder's own request has reduced the TTL, so that its lease ended early.
//
//	w1      acquire  PEXPIRE 30        write
//	lease   |------------------|. . . . . . . .|
func leaseShortened(f *facts.Facts) *Evidence {
	for _, h := range f.Holds {
		if h.Store == facts.RedisQuorum || !h.ExpiredEarly() || f.LapseOf(h) == nil {
			continue
		}
		cut := slices.IndexFunc(f.Accesses, func(a trace.Access) bool {
			isInHold := a.Location == h.Location && a.Event > h.Acquire
			return isInHold && a.PTTL >= 0 && a.Deadline() < h.To+trace.ReplyTime
		})
		if cut >= 0 && f.IsDuring(h, f.Accesses[cut].Event) {
			a := &f.Accesses[cut]
			return at(a.Event, "This request left a TTL of %d ms. %s%s", a.PTTL, leaseEnd(h), whileWorking)
		}
	}
	return nil
}

// renewalEndsEarly applies if the work has outlasted the lease of a lock that gets renewals.
//
//	w1   acquire  renew  (no renewal)  lease ends           write
//	w2                                             acquire
func renewalEndsEarly(f *facts.Facts) *Evidence {
	l := firstLapse(f)
	if l == nil {
		return nil
	}
	evidence := describeLapse(f, l)
	switch {
	case l.IsRenewed():
		evidence.Summary += fmt.Sprintf(" It was last renewed at %.3fs.", l.LastLease().From.Seconds())
	case f.LockOf(l.Hold).Renewed:
		evidence.Summary += " It was not renewed, although other leases of this lock are."
	default:
		return nil
	}
	return evidence
}

// renewalAbandoned applies if a holder stops renewing after one lost request, lost reply or SIGTERM, and
// goes on working when its lease has ended. A program with fencing may do so if the invariant holds.
//
//	w1   acquire  renew  renewal lost  (no renewal)  lease ends  write
func renewalAbandoned(f *facts.Facts) *Evidence {
	fault := f.LastFault()
	isFencedOff := f.Profile.Fenced && !f.IsBroken()
	if isFencedOff || f.HadPair() || !fault.Is(trace.LostRequest|trace.LostReply|trace.Terminated) {
		return nil
	}
	for _, h := range f.Holds {
		wasHit := h.Worker == fault.Worker && h.Acquire <= fault.Event
		ranOut := h.Ending == facts.Expired && len(h.Leases) > 0
		isRenewedLock := f.IsKnownLock(h) && f.LockOf(h).Renewed
		if !wasHit || !ranOut || !isRenewedLock || !f.IsAcknowledged(h) {
			continue
		}
		work := f.AfterEnd(h, func(i int) bool { return f.NeedsLock(i) && !f.IsLocked(i) })
		if work >= 0 && !triesToRenew(f, h, fault.Event, work) {
			return at(work, "%s%s%s", leaseEnd(h), whileWorking, normallyRenewed).testedBy(renewing(f, h))
		}
	}
	return nil
}

// triesToRenew reports whether a holder makes a request about its lock between a fault and some
// later work. An immediate retry of the client library does not count.
func triesToRenew(f *facts.Facts, h *facts.Hold, fault, work int) bool {
	since := max(f.Events[fault].At+trace.BriefPause, h.LastLease().From)
	asks := func(i int) bool { return f.Events[i].At > since && f.Mentions(i, h.Key) }
	return f.After(h.Acquire).Until(f.Events[work].At).AnyIndex(asks)
}

// lossIgnored applies if a thread learns from Redis that its lock has expired, and then makes a write that
// needs the lock. A background renewer's requests do not count, because the writing thread may never see
// their result. A run without thread IDs and source lines cannot make that distinction, so the match is
// tentative until the confirming run, which has them.
//
//	w1   acquire  lease ends  extend -> 0  write
func lossIgnored(f *facts.Facts) *Evidence {
	isLocated := f.Any(func(e *trace.Event) bool { return e.Thread != "" })
	for _, h := range f.Holds {
		if h.Ending != facts.Expired {
			continue
		}
		question := f.AfterEnd(h, func(i int) bool {
			isInBackground := isLocated && f.Events[i].Line == ""
			isAnswered := f.AsksAbout(h, i) && f.Events[i].Answered != 0
			return isAnswered && !isInBackground && f.ProvesLoss(h, i) && writeAfterAnswer(f, h, i) >= 0
		})
		if question >= 0 {
			const summary = "w%d asked about %s after it had expired, and then wrote all the same."
			return at(writeAfterAnswer(f, h, question), summary, h.Worker, h.Key).testedBy(renewing(f, h))
		}
	}
	return nil
}

// writeAfterAnswer returns the first write that needs the lock and that the thread which sent the request
// question makes after the reply, without acquiring a lock again. It returns -1 if there is none.
func writeAfterAnswer(f *facts.Facts, h *facts.Hold, question int) int {
	asked := &f.Events[question]
	isNew := func(other *facts.Hold) bool { return other.Acquire > question }
	return f.AfterEnd(h, func(i int) bool {
		e := &f.Events[i]
		knowsAnswer := e.At >= asked.Answered && e.Thread == asked.Thread
		return knowsAnswer && e.Write && f.NeedsLock(i) && !slices.ContainsFunc(f.HeldAt(i), isNew)
	})
}

// splitUpdate is a lost update whose read and write come under two holds of one lock.
type splitUpdate struct {
	facts.Interleaving
	atRead, atWrite *facts.Hold
}

func splitUpdates(f *facts.Facts) (all []splitUpdate) {
	for _, x := range f.Interleavings() {
		before, after := f.HeldAt(x.Read.Event), f.HeldAt(x.Write.Event)
		if len(before) != 1 || len(after) != 1 || !x.Write.Writes {
			continue
		}
		if before[0] != after[0] && before[0].SameLock(after[0]) {
			all = append(all, splitUpdate{x, before[0], after[0]})
		}
	}
	return all
}

// writeUnderLaterLease applies if a worker whose lease has ended acquires the lock again, and then
// overwrites what another holder has written since it read the data.
//
//	w1   acquire  read  lease ends                           acquire  write
//	w2                              acquire  write  release
func writeUnderLaterLease(f *facts.Facts) *Evidence {
	for _, u := range splitUpdates(f) {
		if f.LapseOf(u.atRead) != nil {
			return at(u.Write.Event,
				"%s. It acquired the lock again, and overwrote what w%d had written since its read%s.",
				leaseEnd(u.atRead), f.Events[u.Between.Event].Worker, place(f, u.Read.Event))
		}
	}
	return nil
}

// leaseRevived applies if a holder gets its lost lock back by a request that is no acquire, and
// then overwrites what another holder has written in between.
//
//	w1   acquire  read  lease ends                           renew  write
//	w2                              acquire  write  release
func leaseRevived(f *facts.Facts) *Evidence {
	if holdersAreUncertain(f) {
		return nil
	}
	for _, u := range splitUpdates(f) {
		lost, revived := u.atRead, u.atWrite
		if lost.Ending == facts.Expired && lost.Token == revived.Token && !f.SameShape(lost.Acquire, revived.Acquire) {
			return at(revived.Acquire,
				"%s. This request set the key again, and w%d then overwrote%s what w%d had written.",
				leaseEnd(lost), lost.Worker, place(f, u.Write.Event), f.Events[u.Between.Event].Worker)
		}
	}
	return nil
}
