package facts

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// QueueWork is the first work that a program takes from a queue.
type QueueWork struct {
	Event int
	// Queue identifies the poll that has found the job, or else the kind of the work.
	Queue trace.Hash
}

// FirstWorkPerQueue returns the work of [Facts.FirstWorkOf], if any, and then the first work from each further queue.
// A poll has found a job if its reply is none of those that it gets while the workers are idle.
func (f *Facts) FirstWorkPerQueue(program string, from time.Duration) (works []QueueWork) {
	first := f.FirstWorkOf(program, from)
	if first < 0 {
		return nil
	}
	idle, queueOf, seen := f.idleReplies(), map[int]trace.Hash{}, map[trace.Hash]bool{}
	for i := range f.Events {
		e := &f.Events[i]
		if f.ProgramOf(e.Worker) != program {
			continue
		}
		if replies, isPoll := idle[codeOf(e)]; isPoll && !replies[replyOf(e)] {
			queueOf[e.Worker] = codeOf(e).hash()
		}
		if i < first || !f.isEffect(i) {
			continue
		}
		queue, hasFoundJob := queueOf[e.Worker]
		if !hasFoundJob {
			queue = e.Site
		}
		if i == first || (hasFoundJob && !seen[queue]) {
			works = append(works, QueueWork{i, queue})
		}
		seen[queue] = true
	}
	return works
}

// queuesBypass reports whether all work comes from queues that a worker also polls while it holds no key of a pattern.
// Such keys do not decide who does the work, although a holder may happen to do it.
func (f *Facts) queuesBypass(pattern string) bool {
	hasPattern := func(h *Hold) bool { return h.Key.Pattern == pattern }
	withoutKey, programs := map[trace.Hash]bool{}, map[string]bool{}
	for i := range f.Events {
		if e := &f.Events[i]; e.IsRequest() && f.LockAt(i).Pattern != pattern {
			request := codeOf(e).hash()
			withoutKey[request] = withoutKey[request] || !slices.ContainsFunc(f.HeldAt(i), hasPattern)
		}
	}
	for worker := 1; worker <= f.Workers; worker++ {
		programs[f.ProgramOf(worker)] = true
	}
	var works []QueueWork
	for program := range programs {
		works = append(works, f.FirstWorkPerQueue(program, 0)...)
	}
	needsKey := func(work QueueWork) bool { return !withoutKey[work.Queue] }
	return len(works) > 0 && !slices.ContainsFunc(works, needsKey)
}

// reply identifies a reply without its variable parts.
type reply struct {
	shape   trace.Hash
	outcome trace.Outcome
}

func replyOf(e *trace.Event) reply { return reply{e.ReplyShape, e.Outcome} }

// idleReplies returns the requests that are still made, or still wait, after the end of the work, with their replies.
func (f *Facts) idleReplies() map[code]map[reply]bool {
	workEnd, isDone := f.EndOfWork()
	if !isDone {
		return nil
	}
	idle := map[code]map[reply]bool{}
	for i := range f.Events {
		e := &f.Events[i]
		if outlastsWork := e.Answered == 0 || e.End() > workEnd+burstTime; !e.IsRequest() || !outlastsWork {
			continue
		}
		if idle[codeOf(e)] == nil {
			idle[codeOf(e)] = map[reply]bool{}
		}
		idle[codeOf(e)][replyOf(e)] = true
	}
	return idle
}

// PreviousWork returns the last work that an event's worker has done before it, or -1.
func (f *Facts) PreviousWork(event int) int {
	for i := event - 1; i >= 0; i-- {
		if f.Events[i].Worker == f.Events[event].Worker && f.isEffect(i) {
			return i
		}
	}
	return -1
}
