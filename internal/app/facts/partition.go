package facts

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A holder that is cut off from its servers may finish the work that it has begun too late, and cannot help that. But
// a leader never finishes. It has a clock, and can stop beginning work once no renewal has been confirmed for a lease.

// IsLeadership reports whether a holder keeps renewing the lock for as long as it runs.
func (l Lock) IsLeadership() bool { return l.Renewed && !l.EndsEarly }

// learnLed derives from all runs without faults which work is left to a leader.
func (p *Profile) learnLed(runs []*trace.Trace) {
	clear(p.Led)
	if !p.anyLock(Lock.IsLeadership) {
		return
	}
	var all []*Facts
	isOpen := map[trace.Hash]bool{}
	for _, t := range runs {
		f := Examine(t, p)
		all = append(all, f)
		for i, e := range t.All() {
			isOpen[e.Site] = isOpen[e.Site] || !f.leadsAt(i)
		}
	}
	for _, f := range all {
		for i, e := range f.All() {
			if f.IsWork(i) && !isOpen[e.Site] && !f.runsOpenJob(i, isOpen) {
				p.Led[e.Site] = true
			}
		}
	}
}

func (f *Facts) leadsAt(event int) bool {
	return slices.ContainsFunc(f.HeldAt(event), func(h *Hold) bool { return f.LockOf(h).IsLeadership() })
}

// runsOpenJob reports whether an event belongs to a job, or is under a further lock, for which other workers than the
// leader ask too. The leader may get all of those jobs, because it is the first to learn of them.
func (f *Facts) runsOpenJob(event int, isOpen map[trace.Hash]bool) bool {
	isOpenLock := func(h *Hold) bool { return !f.LockOf(h).IsLeadership() && isOpen[f.Events[h.Acquire].Site] }
	if slices.ContainsFunc(f.HeldAt(event), isOpenLock) {
		return true
	}
	take := f.Before(event).Find(func(e *trace.Event) bool { return e.Does(trace.Take) })
	if take < 0 {
		return false
	}
	e := &f.Events[take]
	return isOpen[e.Site] && !e.Got(trace.False) && e.Answered <= f.Events[event].At
}

// IsWorkOfLeader reports whether an event is work that only a leader does, and that may break the invariant. A
// scheduler leaves the checked work to whoever takes its jobs, so any of its own writes counts.
func (f *Facts) IsWorkOfLeader(event int) bool {
	e := &f.Events[event]
	switch {
	case !f.Profile.Led[e.Site]:
		return false
	case f.IsChecked(event):
		return f.isCheckedEffect(event)
	}
	return e.Answered != 0 && f.mayLeaveChange(event) && !f.Profile.leaderDoesCheckedWork()
}

func (p *Profile) leaderDoesCheckedWork() bool {
	for site := range p.Led {
		if p.Checked[site] {
			return true
		}
	}
	return false
}

// WorkOfDeposedLeader returns the hold of a leader that has lost its lease in a partition, and the first work
// that it has begun over a whole lease later. It returns nil and -1 if there is none. Earlier work may have been under
// way, after a check that was right at its time.
//
//	w1      acquire  renewal hangs                              work
//	lease   |----------------------|. . . . . . . . . . . .|
//	w2                               acquire                    work
func (f *Facts) WorkOfDeposedLeader() (*Hold, int) {
	cut := f.FaultWith(trace.CutOff)
	if cut == nil {
		return nil, -1
	}
	for _, h := range f.HeldAt(cut.Event) {
		if !f.LockOf(h).IsLeadership() || f.Successor(h) == nil {
			continue
		}
		work := f.AfterEnd(h, func(i int) bool { return f.IsWorkOfLeader(i) && f.isBegunLate(i, h, cut) })
		if work >= 0 {
			return h, work
		}
	}
	return nil, -1
}

// isBegunLate reports whether a former holder began some work over a lease after the end of its hold. The work may have
// waited for a request that the partition held up.
func (f *Facts) isBegunLate(work int, h *Hold, cut *trace.Fault) bool {
	issued, healed := f.Events[work].IssuedAt(), f.Events[cut.Event].At+cut.For
	lease := h.TTL
	for _, l := range h.Leases { // a renewal may ask for more than the acquire
		lease = max(lease, l.To-l.From)
	}
	if issued > max(healed, h.To)+lease {
		return true
	}
	began := issued
	if issued > healed { // only its own connection shows since when it has waited
		began = f.firstHeldUp(cut, work, func(i int) bool { return f.sharesConnection(i, work) })
	}
	// The work may also repeat or continue work that has hung.
	earlier := f.firstHeldUp(cut, work, func(i int) bool { return f.Profile.Led[f.Events[i].Site] })
	return began <= healed && min(began, earlier) > h.To+lease
}

// firstHeldUp returns when a worker issued the first request that matches, and that a partition has held up. It looks
// at the events before an index, and returns [trace.Forever] if there is none.
func (f *Facts) firstHeldUp(cut *trace.Fault, before int, match func(event int) bool) time.Duration {
	for i, e := range f.Since(cut.Event + 1).UpTo(before) {
		if e.Issued > 0 && match(i) {
			return e.Issued
		}
	}
	return trace.Forever
}
