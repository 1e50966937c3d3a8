package schedule

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/facts"
)

// namedEvents returns the events that the explanation of a finding is about, and those that have done the damage. It
// also returns the events among them with which the marked step conflicts.
func (r Run) namedEvents() (all, conflicting []int) {
	isRelated := func(event int) bool { return slices.Contains(r.Evidence.Related, event) }
	cited := slices.DeleteFunc(slices.Clone(r.Evidence.Cited), isRelated)
	conflicting = r.conflicting(cited)
	all = slices.Concat(r.Evidence.Related, cited, conflicting, r.damage())
	if culprit := r.Evidence.Culprit; culprit >= 0 {
		all = append(append(all, culprit), r.handover(culprit)...)
	}
	for _, event := range all {
		for _, h := range r.HeldAt(event) {
			all = append(all, h.Acquire)
		}
		if !r.IsRefused(event) {
			continue
		}
		if rival := r.HolderThroughout(event, r.Events[event].At); rival != nil {
			all = append(all, rival.Acquire)
		}
	}
	return all, conflicting
}

// conflicting returns the events with which the marked step conflicts. Unless the evidence has them, they are the
// cited events, or else the read whose data the step overwrites, or else the work that it repeats.
func (r Run) conflicting(cited []int) []int {
	culprit := r.Evidence.Culprit
	switch {
	case len(r.Evidence.Conflicting) > 0:
		return r.Evidence.Conflicting
	case culprit < 0: // the cause is not determined, and the evidence lists the requests that raced
		return r.Evidence.Related
	case len(cited) > 0:
		return cited
	}
	all := slices.Concat(r.Interleavings(), r.ThreadInterleavings())
	if i := slices.IndexFunc(all, func(x facts.Interleaving) bool { return x.Write.Event == culprit }); i >= 0 {
		return []int{all[i].Read.Event}
	}
	if first, second := r.Duplicate(); second == culprit && first >= 0 {
		return []int{first}
	}
	return nil
}

// handover returns the acquires that explain who had the lock at the marked step: those of the holds which the step
// ends or extends, of its worker's latest hold, and of the hold after that one.
func (r Run) handover(culprit int) (acquires []int) {
	var latest *facts.Hold
	for _, h := range r.Holds {
		if h.End == culprit || slices.Contains(slices.Concat(h.ExtendedBy, h.ShortenedBy), culprit) {
			acquires = append(acquires, h.Acquire)
		}
		if h.Worker == r.Events[culprit].Worker && h.Acquire <= culprit {
			latest = h
		}
	}
	if latest == nil || r.UnrelatedRequests()[latest.Acquire] {
		return acquires
	}
	if next := r.Successor(latest); next != nil && next.Acquire < culprit {
		acquires = append(acquires, next.Acquire)
	}
	return append(acquires, latest.Acquire)
}
