package app

import "slices"

// Many libraries raise an error when a holder releases a lease that has ended. The holder has then
// done its work, but never prints the line that --once looks for.

// failsUnreported reports whether a worker fails before the invariant can learn of its work.
func (t *Trace) failsUnreported(worker int) bool {
	return slices.Contains(t.Unreported, worker) && !t.Exits[worker-1].Killed && !t.succeeds(worker)
}

// overlapsUnreported is overlapsSuccessor for a run of which the invariant has therefore seen nothing.
func (v evidence) overlapsUnreported() *cause {
	if !v.Unmatched || v.profile.Fenced {
		return nil
	}
	if c := v.overlapsSuccessor(); c != nil && v.failsUnreported(v.Events[c.culprit].Worker) {
		return c
	}
	return nil
}

const unreportedWrites = "the writes of a holder whose lease has ended: it fails before it prints what --once looks for. Judge the data with --check"

// hasUnreportedWrite reports whether such a worker has written after its lease had passed to another.
func (v evidence) hasUnreportedWrite() bool {
	isWrite := func(i int) bool { return v.Events[i].Write && v.needsLock(i) }
	return slices.ContainsFunc(v.holds, func(h *hold) bool {
		return h.how == expired && v.failsUnreported(h.worker) && isSucceeded(h, v.holds) && v.afterLoss(v.Trace, h, isWrite) >= 0
	})
}
