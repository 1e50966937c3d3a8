package search

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A worker's connection to a server that the user has not named is refused, and the run goes on. Most such
// servers take metrics or logs. But one may have the lock or the data, and a program that carries on without
// it must neither pass nor be accused.

// firstRefusal returns the first refusal of a server that may exist for which keep is true.
func firstRefusal(t *trace.Trace, keep func(trace.Refusal) bool) (_ trace.Refusal, ok bool) {
	for _, r := range t.Refusals {
		if !r.Absent && keep(r) {
			return r, true
		}
	}
	return trace.Refusal{}, false
}

// isUnderLock reports whether a connection may be a part of the work that a lock protects.
func isUnderLock(f *facts.Facts, r trace.Refusal) bool {
	return f.AnyHold(func(h *facts.Hold) bool {
		return (h.Worker == r.Worker || f.Shared) && h.From <= r.Last && r.First <= h.To
	})
}

// becauseRefused returns a reason that names a refused connection after what it casts doubt on.
func (s Search) becauseRefused(what string, r trace.Refusal) reason {
	return because(UnnamedServer, what, r.Address, s.Deployment.AdviceFor(r.Address))
}

// weighRefusals finds out whether a pass would ignore the lock or the data.
func (c *calibration) weighRefusals() (result, error) {
	runs := c.judged()
	if !slices.ContainsFunc(runs, func(o *outcome) bool { return len(o.Refusals) > 0 }) {
		return result{}, nil
	}
	var all []*facts.Facts
	for _, o := range runs {
		all = append(all, facts.Examine(o.Trace, c.profile))
	}
	takesLock := slices.ContainsFunc(all, (*facts.Facts).TakesLock)
	worked := slices.ContainsFunc(all, (*facts.Facts).DidWork)
	for _, f := range all {
		what, keep := "no worker took a lock", func(trace.Refusal) bool { return true }
		if takesLock {
			what = "no invariant shows that the work is done"
			keep = func(r trace.Refusal) bool { return f.Unchecked && (!worked || isUnderLock(f, r)) }
		}
		if r, ok := firstRefusal(f.Trace, keep); ok {
			return result{doubt: c.becauseRefused(what, r)}, nil
		}
	}
	return result{}, nil
}

// missingGuards are the causes which say that nothing has kept two workers from the same work.
var missingGuards = []causes.ID{
	"rerun-after-release", "rerun-after-expiry", "no-common-lock", "different-locks", causes.WriteWithoutLock,
}

// excuseByRefusal ends the search without a verdict if a refused connection may be the cause of a failure.
func (c *confirmer) excuseByRefusal(f *finding.Finding, o *outcome) error {
	if f == nil || !c.found.counts(f) {
		return nil
	}
	lacksGuard := !o.facts.TakesLock() || causes.Lookup(f.Cause()).IsVague || slices.Contains(missingGuards, f.Cause())
	r, ok := firstRefusal(o.Trace, func(r trace.Refusal) bool { return lacksGuard || isUnderLock(o.facts, r) })
	if !ok {
		return nil
	}
	c.executor.setProblem(o, c.program.becauseRefused("a run fails ("+f.Violation().Title+")", r))
	return errStop
}
