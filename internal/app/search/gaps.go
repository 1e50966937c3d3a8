package search

import (
	"regexp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// noteGaps adds to a pass the kinds of bugs that such a search does not find, as far as the program can have them. The
// phases report what they themselves have left out.
func (d *driver) noteGaps() {
	p, e := d.program, d.evidence
	if p.Only != nil || d.found.hasFailed() || e.hasOmitted(FailsWithoutFault) {
		return
	}
	alone := facts.Examine(p.alone.Trace, p.profile)
	if p.model != nil && p.Check == "" {
		e.omit(SerialBugs)
		if names := p.model.Divisible(); names != "" {
			e.omit(HalfUpdate, names)
		}
		if takesJob(alone) {
			e.omit(LostJob)
		}
	}
	if lease := shortestLease(alone); lease > 0 {
		e.omit(SlowComputation, format.Approximately(lease))
	}
	if p.hasThreads(alone) {
		e.omit(ThreadRaces)
	}
	if key, ok := p.leaseInHandlerOfPipeline(); ok {
		e.omit(SharedLockObject, key)
	}
	if alone.HasUnjudgedStates() {
		e.omit(StuckJob)
	}
	if p.profile.Workload.Loops() && p.Setup != "" {
		e.omit(StateBehindSetup)
	}
	if writesAfterLine(alone) {
		e.omit(CrashAfterLine)
	}
	if slices.ContainsFunc(d.found.list, d.found.counts) && !e.hasOmitted(BehindKnownBug) {
		e.omit(SameCause)
	}
	if p.Faults < 2 || p.Quick {
		e.omit(SingleFaults)
	}
}

// takesJob reports whether a worker gets its work from another program, or from a queue in Redis.
func takesJob(f *facts.Facts) bool {
	return f.Profile.Workload.IsPipeline() || f.Any(func(e *trace.Event) bool { return e.Does(trace.Take) })
}

// shortestLease returns the shortest TTL on which a holder relies, or 0.
func shortestLease(f *facts.Facts) (shortest time.Duration) {
	for _, h := range f.Holds {
		isUsers := f.LockOf(h).IsLease() && !f.IsBrokersOwn(h.Acquire)
		if isUsers && h.TTL > 0 && (shortest == 0 || h.TTL < shortest) {
			shortest = h.TTL
		}
	}
	return shortest
}

// inJavaScript matches the source line of a program whose tasks never run in parallel.
var inJavaScript = regexp.MustCompile(`\.[cm]?[jt]sx?:\d+$`)

// hasThreads reports whether several threads of one process run the same code: they make the same request for data, or
// work on two requests at once. A thread with a task of its own, such as renewing a lease, does not count.
func (p *program) hasThreads(alone *facts.Facts) bool {
	if alone.Any(func(e *trace.Event) bool { return inJavaScript.MatchString(e.Line) }) {
		return false
	}
	type code struct {
		worker int
		site   trace.Hash
	}
	threads := map[code]string{}
	for _, u := range alone.Uses() {
		e := &alone.Events[u.Event]
		c := code{e.Worker, e.Site}
		if thread, isKnown := threads[c]; isKnown && thread != e.Thread && u.IsData() {
			return true
		}
		threads[c] = e.Thread
	}
	return p.overlapsRequests()
}

// writesAfterLine reports whether a worker prints a line that the invariant reads, and then changes data.
func writesAfterLine(f *facts.Facts) bool {
	hasPrinted := map[int]bool{}
	for i, e := range f.All() {
		switch {
		case e.Kind == trace.Output:
			hasPrinted[e.Worker] = hasPrinted[e.Worker] || e.Checked
		case hasPrinted[e.Worker] && f.WritesData(i):
			return true
		case e.IsRequest():
			hasPrinted[e.Worker] = false // a crash after this request comes between the line and any write
		}
	}
	return false
}
