package schedule

import (
	"cmp"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func (r Run) splitAll(steps []step, d detail) (rows []step) {
	for _, s := range steps {
		rows = append(rows, r.split(s, d)...)
	}
	return rows
}

// split gives each command of a pipeline a row, except for scripts that the client had to send again.
func (r Run) split(s step, d detail) (rows []step) {
	if s.event < 0 || s.folded || len(r.Events[s.event].Parts) == 0 {
		return []step{s}
	}
	e := &r.Events[s.event]
	locking, damaging := r.mainParts(s.event)
	for i, part := range e.Parts {
		row := s
		row.What = exchange(e.Server, part.Shown, part.ShownReply, d)
		row.Culprit = s.Culprit && i == damaging
		row.conflicts = s.conflicts && i == r.conflictingPart(s.event, damaging)
		row.Line = cmp.Or(part.Line, row.Line)
		if i == locking {
			row.What += r.action(s.event)
		}
		if row.Culprit || !part.Got(trace.Retried) {
			rows = append(rows, row)
		}
	}
	return rows
}

// conflictingPart returns the first command of a pipeline that uses a key of the marked step, or else a default.
func (r Run) conflictingPart(event, otherwise int) int {
	for i, part := range r.Events[event].Parts {
		if r.Evidence.Culprit >= 0 && shareObject(part.Op, r.Events[r.Evidence.Culprit].Op) {
			return i
		}
	}
	return otherwise
}

func shareObject(a, b trace.Op) bool {
	return slices.ContainsFunc(a.Objects, func(name string) bool { return slices.Contains(b.Objects, name) })
}

// wasRead reports whether the worker of an event has read a key of one of its commands before.
func (r Run) wasRead(event int, part trace.Part) bool {
	return slices.ContainsFunc(r.Events[:event], func(e trace.Event) bool {
		return e.Worker == r.Events[event].Worker && !e.MayWrite && shareObject(e.Op, part.Op)
	})
}

// mainParts returns the command of a pipeline that acquires or ends a hold, and the command to mark
// if the pipeline does damage: the removal of another worker's lock, or else the last write, preferably of
// a key that the worker has read.
func (r Run) mainParts(event int) (locking, damaging int) {
	e := &r.Events[event]
	_, h := r.ActionAt(event)
	locking, damaging = -1, -1
	for i, part := range e.Parts {
		switch {
		case !part.MayWrite || part.Got(trace.NoScript):
		case h != nil && locking < 0 && slices.Contains(part.Objects, h.Key.Name):
			locking = i
		case damaging < 0, r.wasRead(event, part), !r.wasRead(event, e.Parts[damaging]):
			damaging = i
		}
	}
	if locking < 0 {
		locking = len(e.Parts) - 1
	}
	removesForeignLock := h != nil && h.Worker != e.Worker
	if damaging < 0 || removesForeignLock {
		damaging = locking
	}
	return locking, damaging
}
