package ladder

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/lists"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/reports/fencing"
)

// arrivals adds reads and writes at the time they reached the storage. A delayed write is drawn from
// its invocation, or from the end of the pause that delayed it.
func (s *sequence) arrivals() {
	called, fates := map[int]int64{}, s.facts.Fates()
	next := 0
	for _, w := range s.facts.Resource {
		for ; next < w.Index; next++ {
			if op := s.facts.History.Events[next].Op; op != nil && op.Type == history.Invoke {
				called[op.Process] = s.facts.History.Events[next].T
			}
		}
		a := s.about(w.Acq)
		if a == nil || w.F != history.Read && w.F != history.Write {
			continue
		}
		st := step{t: w.T, from: a.Client, to: storageLane, sent: called[w.Process]}
		for _, x := range s.facts.Faults {
			if x.Fault == "pause" && slices.Contains(x.On, a.Client) && x.Start <= w.T && x.Stop > st.sent {
				st.sent = min(x.Stop, w.T)
			}
		}
		st.access(w, fates[w.Index])
		i := slices.IndexFunc(s.fenced, func(r fencing.Request) bool { return r.Index == w.Index })
		if i >= 0 && fates[w.Index] == facts.KeptWrite {
			st.fence(s.fenced[i])
		}
		s.steps = append(s.steps, st)
	}
}

// access sets the labels of a read or a write, and of the storage's reply.
func (st *step) access(w facts.Arrival, fate facts.Fate) {
	st.words, st.answer = w.F, fmt.Sprintf("version %d", w.Version)
	if w.Fence != nil && (w.F == history.Write || !w.Applied) {
		st.words += fmt.Sprintf(", token %d", *w.Fence)
	}
	switch {
	case !w.Applied:
		st.alarm, st.answer = true, "REJECTED: "+w.Refused
	case fate == facts.LostWrite:
		st.alarm, st.answer = true, st.answer+": LOST UPDATE"
	case fate == facts.OverwritingWrite:
		st.alarm, st.answer = true, fmt.Sprintf("version %d over %d, had read %d", w.Version, w.Before, w.Seen)
	}
}

// otherLosses adds a note for the writes that a drawn hold has made lost, if their own holds are not drawn.
func (s *sequence) otherLosses() {
	for _, o := range s.facts.Overwrites() {
		lost := lists.Filter(o.Lost, func(w facts.Arrival) bool { return s.about(w.Acq) == nil })
		if s.about(o.Acq) == nil || len(lost) == 0 {
			continue
		}
		words := text.Count(len(lost), "write") + " of other holds: LOST"
		s.steps = append(s.steps, step{t: lost[len(lost)-1].T, from: storageLane, words: words, alarm: true})
	}
}
