package causes

import (
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules explain work that goes on when the store of a lock cannot be reached.

// failsOpen applies if a worker takes the failure of its acquire for a permission.
//
//	w1  SET lock NX -> no reply   gives up   work
//	w2                            cannot connect   work
//	    Redis is down ...................................
func failsOpen(f *facts.Facts) *Evidence {
	work := f.WorkWithoutLock()
	if work < 0 {
		return nil
	}
	return at(work, "w%d acquired no lock after Redis had gone down, "+
		"and did work that it otherwise does under the lock.", f.Events[work].Worker)
}

// worksAfterDrop applies if a database has ended a lock with its connection, and the holder goes on beside the next.
//
//	w1  lock   connection breaks   read          write
//	w2                             lock   read         write
func worksAfterDrop(f *facts.Facts) *Evidence {
	for _, h := range f.Holds {
		work := f.WorkAfterDrop(h)
		if work < 0 {
			continue
		}
		next := f.Successor(h)
		const summary = "w%d lost %s with its idle connection at %.3fs. " +
			"w%d then got the lock, and w%d went on with its work."
		evidence := at(work, summary, h.Worker, h.Key, h.To.Seconds(), next.Worker, h.Worker)
		return evidence.with(h.Acquire, next.Acquire).testedBy(trace.Experiment{Omitted: trace.LostSession})
	}
	return nil
}

// leadsWhileCutOff applies if a leader goes on beginning work long after a partition has ended its lease.
//
//	w1  acquire  renewal hangs  lease ends           (a further lease)  work
//	w2                                      acquire                     work
func leadsWhileCutOff(f *facts.Facts) *Evidence {
	h, work := f.WorkOfDeposedLeader()
	if h == nil {
		return nil
	}
	next := f.Successor(h)
	const summary = "%s, while it was cut off. w%d became the leader. " +
		"Over a lease later, w%d still began new work."
	evidence := at(work, summary, leaseEnd(h), next.Worker, h.Worker)
	evidence.Related = []int{h.Acquire, next.Acquire}
	evidence.Fix = "Note when the last successful renewal was sent, and begin no work once that is a lease ago. " +
		"Do not wait for a renewal to fail, because it may hang."
	return evidence.testedBy(renewing(f, h))
}
