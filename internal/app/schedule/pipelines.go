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

// mainParts returns the command of a pipeline that acquires or ends a hold, and the command to mark
// if the pipeline does damage: the removal of another worker's lock, or else the last write.
func (r Run) mainParts(event int) (locking, damaging int) {
	e := &r.Events[event]
	_, h := r.ActionAt(event)
	locking, damaging = -1, -1
	for i, part := range e.Parts {
		switch {
		case !part.MayWrite || part.Got(trace.NoScript):
		case h != nil && locking < 0 && slices.Contains(part.Objects, h.Key.Name):
			locking = i
		default:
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
