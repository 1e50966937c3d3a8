package facts

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// UnreadLeases returns the first hold of each lock whose requests do not show how long it keeps rivals out. A long
// stored time may be a short one in another time zone.
func (f *Facts) UnreadLeases() (holds []*Hold) {
	const leastZoneOffset = 15 * time.Minute
	for _, h := range f.Holds {
		lock, claim := f.LockOf(h), f.ClaimOf(h)
		_, isObserved := f.Profile.Observed[h.Key.Pattern]
		isUnreadKey := isObserved && (lock.TTL == 0 || (h.IsPassive && lock.TTL > leastZoneOffset))
		isUnreadRow := claim.IsReusable && claim.Timing == Stamp && claim.Timeout == 0
		isListed := slices.ContainsFunc(holds, func(other *Hold) bool { return other.Key.Pattern == h.Key.Pattern })
		if (isUnreadKey || isUnreadRow) && !isListed && !f.Events[h.Acquire].IsStartup() {
			holds = append(holds, h)
		}
	}
	return holds
}

// EndOfAcquire returns the last of the requests with which a worker begins a hold.
func (f *Facts) EndOfAcquire(h *Hold) int {
	last := h.Acquire
	for i := h.Acquire + 1; i < len(f.Events) && i != h.End && f.Events[i].At <= h.From+trace.NoticeableDelay; i++ {
		if e := &f.Events[i]; e.Worker == h.Worker && e.IsRequest() {
			if !f.IsOn(i, h.Key) && !e.Does(trace.Commit) {
				break
			}
			last = i
		}
	}
	return last
}

// Attempt is a rival's first attempt to get the lock of a holder that has crashed.
type Attempt struct {
	// Age is the time since the acquire, and Offset the time since the one that the holder has stored.
	Age, Offset time.Duration
	Succeeds    bool
}

// FirstAttempt returns how the second worker fares with the first hold of a lock. It returns false if it does not ask
// for that lock. A worker that gets in only after it has waited does not succeed, because it may steal any lock.
func (f *Facts) FirstAttempt(pattern string) (_ Attempt, ok bool) {
	h := f.FindHold(func(h *Hold) bool { return h.Key.Pattern == pattern })
	if h == nil || h.Worker != 1 {
		return Attempt{}, false
	}
	stored := h.From
	for _, a := range f.Accesses {
		if a.Location == h.Location && a.Time != 0 && a.ByWorker() && f.Events[a.Event].Worker == h.Worker {
			stored = f.TimeOf(trace.Value{Time: a.Time})
		}
	}
	for i := range f.Events {
		if e := &f.Events[i]; e.Worker == 2 && f.IsOn(i, h.Key) {
			next := f.Successor(h)
			succeeds := next != nil && next.From <= e.At+trace.NoticeableDelay
			return Attempt{Age: e.At - h.From, Offset: e.At - stored, Succeeds: succeeds}, true
		}
	}
	return Attempt{}, false
}
