package checker

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
)

// The kinds of a call that never does its job.
const (
	// NeverExtends: no extend succeeded.
	NeverExtends = "never-extends"
	// NeverReleases: no release succeeded, or none of an inner hold.
	NeverReleases = "never-releases"
	// NeverValid: every lease was reported to have ended when it was granted.
	NeverValid = "never-valid"
	// NeverAdvances: no successful extend moved the end that the lease reports.
	NeverAdvances = "never-advances"
)

const (
	// minFailures is how many undisturbed calls must fail before a call is said never to work.
	minFailures = 2
	// minUsefulTTL is the shortest lease that a lock's safety margins cannot use up.
	minUsefulTTL = 100 * time.Millisecond
)

// lockCall is a completed acquire, extend or release of an acquisition that was granted.
type lockCall struct {
	// Op is the completion.
	*history.Op
	hold *facts.Acquisition
	// isReentry is true if the hold is nested in another of its thread.
	isReentry bool
	// invoke and answer are the indices of the call's events, and Interval has their times.
	invoke, answer int
	facts.Interval
}

func (c lockCall) succeeded() bool { return c.Type == history.OK }

// lockCalls returns the calls in the order of their completions.
func (f evidence) lockCalls() (calls []lockCall) {
	events, pending, reentries := f.History.Events, map[int]int{}, f.Reentries()
	for i, e := range events {
		if e.Op == nil || !isLockCall(e.Op) {
			continue
		}
		if e.Op.Type == history.Invoke {
			pending[e.Op.Process] = i
		} else if hold := f.ByAcq[e.Op.Acq]; hold != nil && hold.Held() {
			invoke := pending[e.Op.Process]
			span := facts.Interval{From: events[invoke].T, To: e.T}
			calls = append(calls, lockCall{e.Op, hold, reentries[hold], invoke, i, span})
		}
	}
	return calls
}

// wrongAnswer returns a violation that is about the result of one call.
func (f evidence) wrongAnswer(kind string, c lockCall, format string, args ...any) Found {
	return Found{
		Kind: kind, Ops: []int{c.invoke, c.answer}, Summary: fmt.Sprintf(format, args...),
		Roles:    Roles{RoleHolder: c.hold.DoneIndex, RoleCall: c.invoke, RoleAnswer: c.answer},
		suspects: f.Active(c.From, c.To),
	}
}

// duty is something that a lock must manage at least once in a run, if nothing stands in its way.
type duty struct {
	kind, call string
	// failure completes the sentence "c1's extend at 1.50s ...".
	failure string
	// applies reports whether a call shows if the duty is met. Nil means that every call does.
	applies func(evidence, lockCall) bool
	isMet   func(evidence, lockCall) bool
}

var duties = []duty{{
	kind: NeverValid, call: history.Acquire, failure: "returned a lease that reported an end in the past",
	applies: func(_ evidence, c lockCall) bool { return c.Until != nil },
	isMet:   func(_ evidence, c lockCall) bool { return *c.Until > c.To },
}, {
	kind: NeverExtends, call: history.Extend, failure: "failed",
	isMet: func(_ evidence, c lockCall) bool { return c.succeeded() },
}, {
	kind: NeverAdvances, call: history.Extend, failure: "succeeded without moving the end that the lease reports",
	applies: func(f evidence, c lockCall) bool {
		hasAged := c.From-c.hold.Done >= int64(f.History.Header.TTL)/10
		return c.Until != nil && hasAged
	},
	isMet: func(f evidence, c lockCall) bool {
		return f.UntilAt(c.answer) > f.UntilAt(c.hold.Told[0])+int64(expiryTolerance)
	},
}, {
	kind: NeverReleases, call: history.Release, failure: "failed",
	applies: func(_ evidence, c lockCall) bool { return !c.isReentry },
	isMet:   func(_ evidence, c lockCall) bool { return c.succeeded() },
}, {
	kind: NeverReleases, call: history.Release, failure: "failed for an inner hold",
	applies: func(_ evidence, c lockCall) bool { return c.isReentry },
	isMet:   func(_ evidence, c lockCall) bool { return c.succeeded() },
}}

// uselessCalls finds the duties that a run never met. A single failure is an answer on the safe side, but a call
// that always fails would pass every other check. This needs no server trace.
func (f evidence) uselessCalls() (found []Found) {
	h := &f.History.Header
	if h.TTL < minUsefulTTL || h.OtherTTL {
		return nil
	}
	calls := f.lockCalls()
	for _, d := range duties {
		failed := f.failuresOf(d, calls)
		if len(failed) < minFailures {
			continue
		}
		c, failure := failed[0], d.failure
		if c.Code != "" {
			failure += " with " + c.Code
		}
		found = append(found, f.wrongAnswer(d.kind, c,
			"%s's %s at %s %s, although no fault had affected it. So did all %d such calls of the run.",
			c.Client, c.F, f.At(c.From), failure, len(failed)))
	}
	return found
}

// failuresOf returns the undisturbed calls that have missed a duty, or nil if any call has met it.
func (f evidence) failuresOf(d duty, calls []lockCall) (failed []lockCall) {
	for _, c := range calls {
		switch {
		case c.F != d.call || d.applies != nil && !d.applies(f, c):
		case d.isMet(f, c):
			return nil
		case f.isUndisturbed(c):
			failed = append(failed, c)
		}
	}
	return failed
}

// isUndisturbed reports whether a call had no reason to fail.
func (f evidence) isUndisturbed(c lockCall) bool {
	ttl := f.History.Header.TTL
	if f.troubled(c.Client, c.hold.Invoked, c.To) {
		return false
	}
	cancelsRelease := func(x facts.Fault) bool {
		return x.Fault == "cancel-release" && x.Start <= c.From && f.Concerns(&x, c.Client)
	}
	if c.F == history.Release && slices.ContainsFunc(f.Faults, cancelsRelease) { // it may have come before the hold
		return false
	}
	isBrief := c.To-c.From < int64(ttl)/2
	if c.F == history.Acquire {
		return isBrief // a lock may count its lease from the start of a long wait
	}
	timedOut := f.History.Events[c.invoke].Op.Deadline != nil && c.To >= f.DeadlineAt(c.invoke)
	wasHurried := timedOut && isBrief
	isWithinLease := c.From+int64(ttl)/10 < c.hold.LeaseEnd
	wasLost := slices.ContainsFunc(c.hold.Lapses, func(l facts.Lapse) bool {
		return l.Cause != facts.LapseNever && l.From < c.From
	})
	return isWithinLease && !wasLost && !wasHurried
}
