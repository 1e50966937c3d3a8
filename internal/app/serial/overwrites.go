package serial

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// overwrite is a write that replaces what another has stored since its own worker has read the data.
//
//	w1  read          write (second)
//	w2        write (first)
type overwrite struct{ first, second write }

// maxRivals bounds the earlier writes that are compared with a write.
const maxRivals = 100

// findOverwrite returns the first overwrite of an object, or nil.
func (r result) findOverwrite(object string) *overwrite {
	writes := r.writesTo[object]
	for i, second := range writes {
		if second.adds {
			continue
		}
		readAt, hasRead := r.readBefore(second)
		for _, first := range writes[max(0, i-maxRivals):i] {
			isRival := r.Events[first.event].Worker != r.Events[second.event].Worker
			if hasRead && isRival && first.at >= readAt && first.overlaps(second) {
				return &overwrite{first, second}
			}
		}
	}
	return overwriteOfThreads(r.ThreadInterleavings(), writes)
}

func overwriteOfThreads(interleavings []facts.Interleaving, writes []write) *overwrite {
	indexOf := func(u facts.Use) int {
		return slices.IndexFunc(writes, func(w write) bool { return w.event == u.Event && !w.adds })
	}
	for _, x := range interleavings {
		first, second := indexOf(x.Between), indexOf(x.Write)
		if min(first, second) >= 0 && writes[first].overlaps(writes[second]) {
			return &overwrite{writes[first], writes[second]}
		}
	}
	return nil
}

// overlaps reports whether two writes may change the same value.
func (w write) overlaps(other write) bool {
	isShared := func(part trace.Hash) bool { return slices.Contains(other.parts, part) }
	isWhole := len(w.parts) == 0 || len(other.parts) == 0
	return w.target == other.target && (isWhole || slices.ContainsFunc(w.parts, isShared))
}

// readBefore returns when the worker of a write has last read its target, unless it has made the same write since.
func (r result) readBefore(w write) (at time.Duration, hasRead bool) {
	own := &r.Events[w.event]
	readsTarget := func(u facts.Use) bool { return u.Reads && u.Access != nil && u.Key.Name == w.target }
	for i := w.event - 1; i >= max(0, w.event-trace.MaxLookback); i-- {
		switch e := &r.Events[i]; {
		case e.Worker != own.Worker || e.Kind != own.Kind || !slices.Contains(e.Objects, w.target):
		case e.Does(trace.LockRows): // the query may have waited for the other write
			return e.End(), true
		case e.Does(trace.Read | trace.Select), slices.ContainsFunc(r.UsesOf(i), readsTarget):
			return e.At, true
		case e.Site == own.Site && e.Write:
			return 0, false
		}
	}
	return 0, false
}

// followsRead reports whether a write may depend on what its target had.
func (r result) followsRead(w write) bool {
	_, hasRead := r.readBefore(w)
	return hasRead
}
