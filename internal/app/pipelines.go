package app

import (
	"cmp"
	"slices"
	"strings"
)

// split gives each command of a pipeline a row, except for scripts that the client had to send again.
func (v evidence) split(s step, whole bool) (rows []step) {
	if s.event < 0 || len(v.Events[s.event].Parts) == 0 {
		return []step{s}
	}
	e := &v.Events[s.event]
	locking, damaging := v.mainParts(s.event)
	for i, part := range e.Parts {
		row := s
		row.What, row.Culprit = exchange(e.Server, part.Shown, part.ShownReply, whole), s.Culprit && i == damaging
		row.Line = cmp.Or(part.Line, row.Line)
		if i == locking {
			row.What += v.effect(s.event)
		}
		if row.Culprit || !isNoScriptReply(part.ShownReply) || !v.isRetried(s.event, part.Shown) {
			rows = append(rows, row)
		}
	}
	return rows
}

// mainParts returns the command of a pipeline that acquires or ends a hold, and the one to mark if the
// pipeline does damage: the removal of another worker's lock, or else the last write.
func (v evidence) mainParts(event int) (locking, damaging int) {
	e := &v.Events[event]
	locking, damaging = -1, -1
	h := v.changedHold(event)
	for i, part := range e.Parts {
		switch {
		case !part.mayWrite():
		case h != nil && locking < 0 && strings.Contains(part.Shown+" ", " "+v.shown(h.key)+" "):
			locking = i
		default:
			damaging = i
		}
	}
	if locking < 0 {
		locking = len(e.Parts) - 1
	}
	if damaging < 0 || h != nil && h.worker != e.Worker {
		damaging = locking
	}
	return locking, damaging
}

func (p Part) mayWrite() bool {
	name, _, _ := strings.Cut(strings.ToUpper(p.Shown), " ")
	return !isNoScriptReply(p.ShownReply) && !readOnly.MatchString(name) && !slices.Contains([]string{"MULTI", "EXEC", "BEGIN", "SELECT"}, name)
}
