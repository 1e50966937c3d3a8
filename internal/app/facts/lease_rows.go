package facts

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// leaseRows returns the holds of rows that are used as locks: a statement succeeds for one worker and changes nothing
// for another, and some worker for which it has succeeded later writes the table again.
func (f *Facts) leaseRows() (holds []*Hold) {
	contended := map[trace.Hash]bool{}
	for i := range f.Events {
		if e := &f.Events[i]; writesOneTable(e) && e.Got(trace.Unchanged) {
			contended[e.Site] = true
		}
	}
	isReleased := map[trace.Key]bool{}
	for i := range f.Events {
		claim := &f.Events[i]
		if !contended[claim.Site] || !writesOneTable(claim) || claim.Got(trace.Unchanged|trace.Failed) {
			continue
		}
		release := f.releaseOfRow(i)
		key := namedKey("a lease row", claim.Objects[0])
		h := f.holdUntil(i, LeaseRow, key, func(later *trace.Event) bool { return later == release })
		holds = append(holds, h)
		isReleased[h.Key] = isReleased[h.Key] || h.Ending == Released
	}
	return slices.DeleteFunc(holds, func(h *Hold) bool { return !isReleased[h.Key] })
}

// releaseOfRow returns the write that ends the hold of a claim, or nil. That is the holder's next write to the table.
// But if a rival is still refused after it and the holder writes again, it was only a renewal.
func (f *Facts) releaseOfRow(index int) (release *trace.Event) {
	claim := &f.Events[index]
	isStillHeld, isTaken := true, false
	for i := index + 1; i < len(f.Events); i++ {
		e := &f.Events[i]
		if e.Kind != claim.Kind || !writesOneTable(e) || e.Objects[0] != claim.Objects[0] {
			continue
		}
		isClaim, isHolder := e.Site == claim.Site, e.Worker == claim.Worker
		switch {
		case isHolder && isClaim && release != nil:
			return release
		case isHolder && !isClaim && isStillHeld:
			release, isStillHeld = e, false
		case !isHolder && isClaim && e.Got(trace.Unchanged):
			isStillHeld = isStillHeld || !isTaken
		case !isHolder && isClaim:
			isTaken = true
		}
	}
	return release
}

func writesOneTable(e *trace.Event) bool {
	return e.Write && !e.Does(trace.Commit) && len(e.Tables()) == 1 && e.Answered > 0
}

// LeaseRowTakeover returns the first hold of a [LeaseRow] whose lease has ended, and the hold that shows that: its
// worker was refused, and has later claimed the row although it was not released. Both are nil if there is none.
func (f *Facts) LeaseRowTakeover() (former, next *Hold) {
	holds := f.HoldsIn(LeaseRow)
	for _, h := range holds {
		for _, rival := range holds {
			isLateInHold := rival.From < h.To && rival.From-h.From > trace.BriefPause
			if !rival.SameLock(h) || rival.Worker == h.Worker || !isLateInHold {
				continue
			}
			wasRefused := slices.ContainsFunc(f.Events[:rival.Acquire], func(e trace.Event) bool {
				return e.Worker == rival.Worker && e.At > h.From && e.Write && e.Got(trace.Unchanged)
			})
			if wasRefused {
				return h, rival
			}
		}
	}
	return nil, nil
}

// WritesAfterTakeover reports whether the former holder of a [LeaseRow] changes other data when a rival has the row.
func (f *Facts) WritesAfterTakeover(former, next *Hold) bool {
	table := f.Events[former.Acquire].Objects[0]
	return slices.ContainsFunc(f.Events[next.Acquire:], func(e trace.Event) bool {
		hasChanged := e.Write && e.Answered > 0 && !e.Got(trace.Unchanged|trace.Failed)
		return e.Worker == former.Worker && e.At < former.To && hasChanged && !slices.Contains(e.Objects, table)
	})
}
