package facts

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/core/lists"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A program may count the workers that it turns away, and take a lock for abandoned after any number of them. A run has
// room for only a few probes, so their failure proves nothing while such a count still rises.

// learnChanges adds what the workers of a lone run change, unless they go on to reset it. A statistic is never reset,
// whereas a count of attempts starts again when one succeeds. A lock that is a counter is reset by its release.
func (f *Facts) learnChanges() {
	changes := lists.Filter(usesOf(f.Trace), Use.changesData)
	lastReset := map[trace.Location]int{}
	for _, u := range lists.Filter(changes, f.resets) {
		lastReset[u.object()] = u.Event
	}
	for _, u := range changes {
		isLock := f.TouchesLock(u.Event) && f.isLock(&u)
		if isLock || lastReset[u.object()] <= u.Event {
			f.Profile.Habits.Changes[f.changeOf(u)] = true
		}
	}
}

// resets reports whether a write removes a count, or sets it to 0.
func (f *Facts) resets(u Use) bool {
	if u.Access != nil {
		return u.removes() || (u.Zero && u.Verb.Has(trace.Set))
	}
	becomesZero := func(c trace.Column) bool { return c.Changed() && c.New.Shown == "0" }
	hasZero := func(row trace.Row) bool { return slices.ContainsFunc(row.Columns, becomesZero) }
	return f.Events[u.Event].Does(trace.DeleteRows) || slices.ContainsFunc(f.Events[u.Event].Rows, hasZero)
}

func (u Use) changesData() bool { return u.Writes && (u.Access == nil || u.changesKey()) }

// changeOf identifies a use in other runs. It has the object, because one script may change other keys when it refuses.
func (f *Facts) changeOf(u Use) trace.Hash {
	return trace.HashOf(fmt.Sprint(stepOf(&f.Events[u.Event]), " ", u.object().Key.Pattern))
}

// CountOfLastProbe returns a request with which the last probe may count the attempts, or -1. That is a write which a
// lone worker does not make or goes on to reset, and which builds on what earlier probes have written.
func (f *Facts) CountOfLastProbe() int {
	last := f.Workers + 1
	for f.NextProbe(last) <= len(f.Exits) {
		last = f.NextProbe(last)
	}
	uses := lists.Filter(f.Uses(), func(u Use) bool { return f.workerOf(u) >= last })
	for _, u := range lists.Filter(uses, Use.changesData) {
		isRead := slices.ContainsFunc(uses, func(r Use) bool { return r.Reads && r.object() == u.object() })
		if !f.Profile.Habits.Changes[f.changeOf(u)] && (isRead || !f.isBlind(u)) {
			return u.Event
		}
	}
	return -1
}

// isBlind reports whether a write neither depends on the earlier data nor shows it, as with a log or a queue.
func (f *Facts) isBlind(u Use) bool {
	if u.Access != nil {
		return !u.Verb.Has(trace.Increment | trace.Decrement | trace.Script)
	}
	return f.Events[u.Event].Does(trace.Add | trace.Overwrite)
}
