package causes

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules explain bugs in work that passes from one worker to another.

// takenJobLost applies if a fault keeps a worker from a job that it has removed from its queue, and nobody puts the
// job back.
//
//	w1   pop  crash
func takenJobLost(f *facts.Facts) *Evidence {
	fault := f.LastFault()
	if f.PrintedTwice() {
		return nil
	}
	for i := fault.Event; i >= 0; i-- {
		if f.Events[i].Worker != fault.Worker || !f.TakesJob(i) {
			continue
		}
		if !f.Events[i].Does(trace.Pop) || f.ResultAfter(i) >= 0 || isPutBack(f, i) {
			return nil
		}
		return at(i, "w%d removed a job from the queue, and the fault kept it from the work. "+
			"Nobody put the job back.", fault.Worker)
	}
	return nil
}

// isPutBack reports whether anything but new work may have been added to a queue since a job was taken from it. New
// work comes from the code that has filled the queue.
func isPutBack(f *facts.Facts, take int) bool {
	isProducer := map[string]bool{}
	for i := range f.Events {
		e := &f.Events[i]
		if !e.Does(trace.Add|trace.Script) || !f.ShareObject(i, take) {
			continue
		}
		code := f.ProgramOf(e.Worker) + " " + e.Line
		isOtherProgram := f.ProgramOf(e.Worker) != f.ProgramOf(f.Events[take].Worker)
		if e.At <= f.Events[take].End() || (isOtherProgram && len(isProducer) == 0) {
			isProducer[code] = true
		}
		if !isProducer[code] {
			return true
		}
	}
	return false
}

// unqueuedJobLost applies if a fault strikes between a worker's change and the job that follows it without faults.
//
//	w1   commit  crash  (queue the job)
func unqueuedJobLost(f *facts.Facts) *Evidence {
	fault := f.LastFault()
	if f.PrintedTwice() {
		return nil
	}
	for i := fault.Event; i >= 0; i-- {
		handover, isFollowed := f.Profile.Handovers[f.Events[i].Site]
		if f.Events[i].Worker != fault.Worker || !isFollowed {
			continue
		}
		if !f.IsResult(i) || comesBeforeRepetition(f, i, handover) {
			return nil
		}
		return at(i, "w%d made this change, and the fault kept it from queueing the job that belongs to it.",
			fault.Worker)
	}
	return nil
}

// comesBeforeRepetition reports whether a worker makes a write with a site before it repeats one of its requests.
func comesBeforeRepetition(f *facts.Facts, event int, site trace.Hash) bool {
	first := &f.Events[event]
	next := slices.IndexFunc(f.Events[event+1:], func(e trace.Event) bool {
		return e.Worker == first.Worker && e.Write && (e.Site == site || e.Site == first.Site)
	})
	return next >= 0 && f.Events[event+1+next].Site == site
}

// queuedBeforeCommit applies if a worker queues a job inside a transaction, and the job's worker begins before that
// transaction is committed.
//
//	w1   insert  queue the job                        commit
//	w2                          take the job  query
func queuedBeforeCommit(f *facts.Facts) *Evidence {
	open := map[int][]int{} // the writes of each worker's transaction
	for i := range f.Events {
		switch e := &f.Events[i]; {
		case e.Kind.IsSQL() && !e.InTransaction:
			delete(open, e.Worker)
		case e.Kind.IsSQL() && e.Write:
			open[e.Worker] = append(open[e.Worker], i)
		case e.Does(trace.Add|trace.Script) && len(open[e.Worker]) > 0 && f.UsesData(i):
			if evidence := overtakesCommit(f, i, open[e.Worker]); evidence != nil {
				return evidence
			}
		}
	}
	return nil
}

// overtakesCommit looks for the worker of a job that was queued after some uncommitted writes.
func overtakesCommit(f *facts.Facts, push int, writes []int) *Evidence {
	take, producer := takerOf(f, push), f.Events[push].Worker
	if take < 0 {
		return nil
	}
	commit := f.CommitOf(writes[0])
	isKept := commit >= 0 || slices.ContainsFunc(f.UsesOf(writes[0]), func(u facts.Use) bool { return u.Commit >= 0 })
	for i := max(push, take) + 1; i < len(f.Events); i++ {
		e := &f.Events[i]
		needsChange := slices.ContainsFunc(writes, func(write int) bool { return f.ShareObject(write, i) })
		switch {
		case e.Worker != f.Events[take].Worker:
		case !isKept && (needsChange || f.IsResult(i)):
			return at(push, "w%d queued the job inside a transaction that was never committed. "+
				"w%d ran the job all the same%s.", producer, e.Worker, place(f, i))
		case needsChange && commit >= 0 && e.End() < f.Events[commit].End():
			evidence := at(push, "w%d queued the job before it committed its change. "+
				"w%d took the job, and used the table%s before that commit.", producer, e.Worker, place(f, i))
			evidence.Related = []int{writes[0], take, commit}
			return evidence.testedBy(reversing(f, i, commit))
		}
	}
	return nil
}

// takerOf returns the first request by which another worker has taken a job from a queue after a push, or -1. Some
// libraries use scripts at both ends of the queue.
func takerOf(f *facts.Facts, push int) int {
	first, sent := -1, &f.Events[push]
	for i := range f.Events {
		e := &f.Events[i]
		isOtherScript := e.Does(trace.Script) && f.ProgramOf(e.Worker) != f.ProgramOf(sent.Worker)
		isCandidate := e.Worker != sent.Worker && e.Answered > sent.At && (f.TakesJob(i) || isOtherScript)
		if isCandidate && f.ShareObject(i, push) && (first < 0 || e.Answered < f.Events[first].Answered) {
			first = i
		}
	}
	return first
}

// claimIgnored applies if two workers do the same work, although their last conditional write had only one winner.
//
//	w1   SADD -> 1   work
//	w2   SADD -> 0   work
func claimIgnored(f *facts.Facts) *Evidence {
	first, second := f.Duplicate()
	if first < 0 {
		return nil
	}
	for _, work := range [][2]int{{first, second}, {second, first}} {
		won, lost := lastWriteBefore(f, work[0]), lastWriteBefore(f, work[1])
		if min(won, lost) < 0 || !f.Beats(won, lost) || mayRecordDecision(f, lost) {
			continue
		}
		if len(f.Events[lost].Rows) > 0 { // MySQL does not count a row that gets the value which it has
			continue
		}
		evidence := at(lost, "This write changed nothing, because w%d had made it first. "+
			"w%d did the work all the same%s.", f.Events[won].Worker, f.Events[lost].Worker, place(f, work[1]))
		evidence.Related = []int{won}
		return evidence
	}
	return nil
}

// mayRecordDecision reports whether a write follows its worker's read of the same key. A command such as SADD is also
// an ordinary write, so the read may have decided, and nothing shows that the write was meant as a claim.
//
//	w2   SCARD -> 1   SADD 2 -> 0   work
func mayRecordDecision(f *facts.Facts, write int) bool {
	if !f.Events[write].Does(trace.Claim) {
		return false
	}
	for i := write - 1; i >= 0; i-- {
		if e := &f.Events[i]; e.Worker == f.Events[write].Worker && f.ShareObject(i, write) {
			return e.Does(trace.Read)
		}
	}
	return false
}

// lastWriteBefore returns the last request in which the worker of an event has tried to change data, or -1.
func lastWriteBefore(f *facts.Facts, event int) int {
	for i := event - 1; i >= 0; i-- {
		if e := &f.Events[i]; e.Worker == f.Events[event].Worker && e.Write && !e.Does(trace.Commit|trace.Expire) {
			return i
		}
	}
	return -1
}
