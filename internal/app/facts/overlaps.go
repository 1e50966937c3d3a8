package facts

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Many correct workers fail: they find the lock taken, or the work done. So a failure counts only if workers that come
// one after the other do not have it, and if no refusal precedes it.

// span is the time in which a worker runs, or handles one request.
type span struct {
	worker int
	// first is the index of its first event.
	first    int
	from, to time.Duration
}

// meets reports whether a span overlaps any other in a list.
func (s span) meets(all []span) bool {
	return slices.ContainsFunc(all, func(o span) bool { return o.first != s.first && o.from <= s.to && s.from <= o.to })
}

// overlap reports whether any two spans meet.
func overlap(all []span) bool {
	return slices.ContainsFunc(all, func(s span) bool { return s.meets(all) })
}

// requestsOf returns a span for each HTTP request to a replica.
func requestsOf(t *trace.Trace) (all []span) {
	for i, e := range t.All() {
		switch {
		case e.IsStartup():
		case e.Kind == trace.Received:
			all = append(all, span{e.Worker, i, e.At, trace.Forever})
		case e.Kind == trace.Response:
			isOpen := func(s span) bool { return s.worker == e.Worker && s.to == trace.Forever }
			if k := slices.IndexFunc(all, isOpen); k >= 0 {
				all[k].to = e.At
			}
		}
	}
	return all
}

// replicasOf returns a span for each replica of a program that has done anything since the startup.
func replicasOf(t *trace.Trace, program string) (all []span) {
	for worker := 1; worker <= t.Workers; worker++ {
		first := t.EventsOf(worker).Find(func(e *trace.Event) bool { return !e.IsStartup() })
		if first < 0 || t.ProgramOf(worker) != program {
			continue
		}
		s := span{worker, first, t.Events[first].At, t.LastActive(worker)}
		if t.Exit(worker).Stopped {
			s.to = trace.Forever
		}
		all = append(all, s)
	}
	return all
}

// Failure is an exception that a worker prints, a response with the status 500, or an exit with an error.
type Failure struct {
	Worker int
	// Event is the exception's message or the response. For an exit it is the worker's last event that is no note.
	Event int
	// Exception is the message that explains the failure, or -1.
	Exception int
	// Status is the exit status, or 0 unless the failure is an exit.
	Status int
	// kind is equal for the same failure in other runs.
	kind trace.Hash
}

// failuresOf returns the failures of a run's workers. It ignores the exits of request commands, which only repeat
// the response.
func (p *Profile) failuresOf(t *trace.Trace) (all []Failure) {
	for i, e := range t.All() {
		switch {
		case e.IsStartup():
		case e.Got(trace.Exception):
			message := messageOf(t, i)
			kind := t.Events[message].Site
			all = append(all, Failure{Worker: e.Worker, Event: message, Exception: message, kind: kind})
		case e.Status == http.StatusInternalServerError:
			all = append(all, Failure{Worker: e.Worker, Event: i, Exception: -1, kind: trace.HashOf("response")})
		}
	}
	for i, exit := range t.Exits[:t.Workers] {
		last := t.EventsOf(i + 1).FindLast(func(e *trace.Event) bool { return e.Kind != trace.Note })
		isOfCommand := p.Workload.Serves() && !exit.OfServer
		if exit.Status != 0 && last >= 0 && !isOfCommand {
			kind := trace.HashOf(fmt.Sprint(t.ProgramOf(i+1), " exit ", exit.Status))
			all = append(all, Failure{Worker: i + 1, Event: last, Exception: -1, Status: exit.Status, kind: kind})
		}
	}
	return all
}

// turnOf returns the span in which a failure occurs, and the spans that compete with it: all requests if the worker
// has received one, and otherwise the replicas of its program.
func turnOf(t *trace.Trace, x Failure) (own span, all []span) {
	all = requestsOf(t)
	for _, s := range slices.Backward(all) {
		if s.worker == x.Worker && s.first < x.Event {
			return s, all
		}
	}
	all = replicasOf(t, t.ProgramOf(x.Worker))
	if i := slices.IndexFunc(all, func(s span) bool { return s.worker == x.Worker }); i >= 0 {
		own = all[i]
	}
	return own, all
}

// learnErrors adds the failures of the workers that have overlapped no other. It also gets the first run of all.
func (p *Profile) learnErrors(t, alone *trace.Trace) {
	for _, x := range p.failuresOf(t) {
		if own, all := turnOf(t, x); !own.meets(all) {
			p.Habits.Errors[x.kind] = true
		}
	}
	turns := turnsOf(t)
	isSeveral := len(turns) > len(turnsOf(alone)) // one request command may send several requests
	p.Habits.HasTurns = p.Habits.HasTurns || (isSeveral && !overlap(turns))
}

// turnsOf returns the requests of a run, or without any, the replicas of its first program.
func turnsOf(t *trace.Trace) []span {
	if requests := requestsOf(t); len(requests) > 0 {
		return requests
	}
	return replicasOf(t, t.ProgramOf(1))
}

// FailureInOverlap returns the first failure that only overlapping workers have in runs without faults, or nil.
func (f *Facts) FailureInOverlap() *Failure {
	if !f.Calm || f.Unattributed {
		return nil
	}
	for _, x := range f.Profile.failuresOf(f.Trace) {
		own, rivals := turnOf(f.Trace, x)
		needsOverlap := own.meets(rivals) && f.isComparable(x, own) && !f.Profile.Habits.Errors[x.kind]
		if needsOverlap && !f.followsRefusal(x, own) && !f.isOvercome(x) {
			return &x
		}
	}
	return nil
}

// isComparable reports whether the runs without an overlap would have had a failure that needs none. Replicas that
// never end have only their lone run, in which a consumer does not get the further jobs of other runs.
func (f *Facts) isComparable(x Failure, own span) bool {
	if !f.KeepsRunning(x.Worker) || f.Events[own.first].Kind == trace.Received {
		return f.Profile.Habits.HasTurns
	}
	return !f.Profile.Workload.IsPipeline() || f.Exit(x.Worker).Status != 0
}

// followsRefusal reports whether a failure may be how a worker gives up on a lock, including one that is not
// recognized. That is ruled out if a server has since answered with an error.
func (f *Facts) followsRefusal(x Failure, own span) bool {
	var hasAsked, isRejected, isDeclined bool
	for i := own.first; i <= x.Event; i++ {
		e := &f.Events[i]
		if e.Worker != x.Worker || !e.IsRequest() || e.Kind == trace.File || e.Does(trace.Rollback) {
			continue
		}
		hasAsked = true
		isRejected = e.IsRejected() && !f.IsRefused(i)
		isWrite := e.MayWrite || (e.Kind == trace.Redis && !e.Does(trace.Read))
		isDeclined = isWrite && e.Got(trace.False|trace.Unchanged) && !f.IsLocked(i)
	}
	isBareExit := x.Status != 0 && !f.HasAcquired(x.Worker, x.Event)
	return !isRejected && (!hasAsked || isDeclined || isBareExit || f.unmetRequest(x.Worker, own.first, x.Event) >= 0)
}

// isOvercome reports whether a job or a request has only logged an exception, and has then done its work and succeeded.
func (f *Facts) isOvercome(x Failure) bool {
	return !f.KeepsRunning(x.Worker) && Succeeds(f.Trace, x.Worker) && f.After(x.Event).AnyIndex(f.leavesMark)
}

// unmetRequest returns the first request of a worker between two events that has found a lock taken, if the worker has
// not acquired that lock by the second event. Otherwise it returns -1.
func (f *Facts) unmetRequest(worker, first, last int) int {
	return f.Since(first).UpTo(last + 1).FindIndex(func(i int) bool {
		meets := func(h *Hold) bool { return i <= h.Acquire && h.Acquire <= last && h.Key == f.LockAt(i) }
		return f.Events[i].Worker == worker && f.IsRefused(i) && f.LastHoldOf(worker, meets) == nil
	})
}

// Standoff returns, if all workers of a run without faults have given up on a lock and its work is left undone, the
// first vain request of each. Workers that split the votes of a quorum lock give up by design.
func (f *Facts) Standoff() (requests []int) {
	if !f.Calm || f.Workers < 2 || f.Profile.HasQuorum() {
		return nil
	}
	for worker := 1; worker <= f.Workers; worker++ {
		request := f.unmetRequest(worker, 0, len(f.Events)-1)
		if request < 0 || f.Exit(worker).Stopped {
			return nil
		}
		requests = append(requests, request)
	}
	if !slices.ContainsFunc(requests, f.leavesWorkUndone) {
		return nil
	}
	return requests
}

// leavesWorkUndone reports whether nobody does anything that a lone worker does under the lock of a request.
func (f *Facts) leavesWorkUndone(request int) bool {
	habit := f.Profile.Habits.Locks[f.LockAt(request).Pattern]
	work := habit.Work
	if len(work) == 0 {
		work = habit.Lines
	}
	return len(work) > 0 && !f.Any(func(e *trace.Event) bool { return work[stepOf(e)] })
}
