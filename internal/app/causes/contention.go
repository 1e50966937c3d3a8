package causes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules need neither a fault nor an invariant. They compare the workers of a run with workers that meet no rival.

// leaksLock applies if a lock outlasts the work of its holder, and is no marker.
//
//	w1  acquire  work  release
//	w2                          acquire  returns early
//	w3                                                  refused
func leaksLock(f *facts.Facts) *Evidence {
	leak := f.Leak()
	if leak == nil {
		return nil
	}
	evidence := at(leak.Acquire, "w%d %s without releasing %s.", leak.Worker, describeFinish(f, leak), leak.Key)
	if leak.VainRelease >= 0 {
		const sentence = " Its last request about the lock%s left it in place."
		evidence.Summary += fmt.Sprintf(sentence, place(f, leak.VainRelease))
	}
	if leak.Exception >= 0 {
		evidence.Summary += " It printed " + quoteException(f, leak.Exception) + "."
		evidence.Cited = append(evidence.Cited, leak.Exception)
	}
	if leak.IsRenewed() && leak.LastLease().From > leak.Finished {
		evidence.Summary += fmt.Sprintf(" The lease was still renewed at %.3fs.", leak.LastLease().From.Seconds())
	}
	if leak.Refusal >= 0 {
		evidence.Summary += fmt.Sprintf(" The lock then refused w%d.", f.Events[leak.Refusal].Worker)
	}
	return evidence.with(leak.VainRelease, leak.Exception, leak.Refusal)
}

// leaksInRequest applies if a leak's request has had its response. Its replica may then look as if it still waited.
func leaksInRequest(f *facts.Facts) *Evidence {
	if !f.Profile.Workload.Serves() {
		return nil
	}
	return leaksLock(f)
}

func describeFinish(f *facts.Facts, leak *facts.Leak) string {
	how := "went on"
	switch {
	case leak.Sign < 0: // a schedule has no step for an exit, so its time would name nothing
		return "ended"
	case f.Events[leak.Sign].Kind == trace.Response:
		how = "responded"
	}
	return fmt.Sprintf("%s at %.3fs", how, leak.Finished.Seconds())
}

// quoteException returns the message of an exception in quotes, with the line at which it was raised.
func quoteException(f *facts.Facts, message int) string {
	e := &f.Events[message]
	first := f.Find(func(other *trace.Event) bool { return other.Content == e.Content })
	return f.Quote(message) + citation{message, f.Events[first].Thrown}.String()
}

// allGiveUp applies if each worker finds a lock taken and gives up, so that nobody does the work.
//
//	w1  acquire A             refused B  release A
//	w2             acquire B  refused A             release B
func allGiveUp(f *facts.Facts) *Evidence {
	requests := f.Standoff()
	if requests == nil {
		return nil
	}
	var refusals []string
	for _, i := range requests {
		refusals = append(refusals, fmt.Sprintf("w%d gave up on %s", f.Events[i].Worker, f.LockAt(i)))
	}
	const summary = "%s. Nobody did the work that one worker alone does."
	return at(slices.Max(requests), summary, strings.Join(refusals, ", ")).with(requests...)
}

// waitUntilAllGiveUp applies if holders wait for each other's locks, and only their timeouts end the wait.
//
//	w1  acquire A             ask for B ...  ask for B  gives up
//	w2             acquire B  ask for A ...  ask for A  gives up
func waitUntilAllGiveUp(f *facts.Facts) *Evidence {
	const minWait = 500 * time.Millisecond // a worker that backs off sooner does not wait for its rival
	requests := f.Standoff()
	for _, first := range requests {
		until := f.Events[first].At + minWait
		var waits []string
		for request := first; len(waits) < f.Workers; {
			waiter, wanted := f.Events[request].Worker, f.HolderThroughout(request, until)
			if wanted == nil || f.LastActive(waiter) < until {
				break
			}
			waits = append(waits, fmt.Sprintf("w%d waited for %s, which w%d held", waiter, wanted.Key, wanted.Worker))
			if request = requests[wanted.Worker-1]; request == first {
				const summary = "%s. All workers gave up, and nobody did the work."
				return at(first, summary, strings.Join(waits, ", and ")).with(requests...)
			}
		}
	}
	return nil
}

// failsInOverlap applies if a worker fails only because another one runs at the same time, and not by a refusal.
//
//	w1  EXISTS group -> 0  create group -> OK
//	w2  EXISTS group -> 0                      create group -> error, exits with 1
func failsInOverlap(f *facts.Facts) *Evidence {
	failure := f.FailureInOverlap()
	if failure == nil {
		return nil
	}
	e := &f.Events[failure.Event]
	what := fmt.Sprintf("exited with status %d", failure.Status)
	switch {
	case failure.Exception >= 0:
		what = "printed " + quoteException(f, failure.Exception)
	case failure.Status == 0:
		what = strings.TrimSpace("responded with the status 500 " + format.Shorten(e.Body, format.RequestLength))
	case e.Kind == trace.Output:
		what += " after " + f.Quote(failure.Event)
	}
	const summary = "w%d %s. That does not happen to a worker that overlaps no other."
	evidence := at(failure.Event, summary, failure.Worker, what)
	evidence.Related, evidence.Cited = []int{failure.Event}, []int{failure.Event}
	if request := rejectedRequest(f, failure); request >= 0 { // an exception's own line is often a library's
		evidence.Culprit = request
	}
	return evidence
}

// rejectedRequest returns a request just before a failure that a server has answered with an error, or -1.
func rejectedRequest(f *facts.Facts, failure *facts.Failure) int {
	return f.EventsOf(failure.Worker).UpTo(failure.Event + 1).FindLast(func(e *trace.Event) bool {
		return e.IsRejected() && f.Events[failure.Event].At-e.End() < trace.BriefPause
	})
}
