package checker

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// A resumed holder that is notified of its loss within TTL/promptNoticeDivisor cannot have acted
// yet. That is the round trip of one refused renewal.
const promptNoticeDivisor = 100

// effectiveBelief returns a holder's belief without the time in which it was paused past its lease,
// provided that it did not use the lock afterwards. It could not know of the loss, and did no harm:
//
//	3    c1 is paused; its lease ends at 10
//	11   c2 is granted the lock
//	15   c1 goes on, is told of its loss, and leaves
//
// The same applies to a holder that had finished its work and only releases. A holder has outlived
// its lease if it works or writes after resuming, if its write arrives after the lease, or if it
// gets no notice and the history does not show its work.
func (f evidence) effectiveBelief(a *facts.Acquisition) []facts.Interval {
	n := len(a.Belief)
	reported := slices.Contains([]string{facts.EndLost, facts.EndAbandon, facts.EndCrash, facts.EndHistory}, a.BeliefWhy)
	if done := a.BeliefWhy == facts.EndRelease && a.Worked > 0; n == 0 || !reported && !done {
		return a.Belief
	}
	last := a.Belief[n-1]
	soon := int64(f.History.Header.TTL)/promptNoticeDivisor + f.Slack()
	for _, pause := range f.Pauses(a.Client, min(last.From, last.To-soon), last.To) {
		if pause.From >= last.To || last.To > pause.To+soon {
			continue
		}
		if still := max(pause.From, lastGuarantee(a)); still < last.To && a.Worked <= still {
			if still <= last.From {
				return a.Belief[:n-1]
			}
			return append(slices.Clone(a.Belief[:n-1]), facts.Interval{From: last.From, To: still})
		}
	}
	return a.Belief
}
