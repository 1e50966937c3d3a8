package facts

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// burstTime is the time within which the requests for one job follow each other.
const burstTime = time.Second

// code identifies the requests that one statement of a program makes.
type code struct {
	line string
	site trace.Hash
}

func codeOf(e *trace.Event) code { return code{e.Line, e.Site} }

// FirstWorkPerQueue returns the event of [Facts.FirstWorkOf], if any, and then the first work that the program takes
// from each further queue. Such work is of a new kind, and follows another poll than the work before it.
func (f *Facts) FirstWorkPerQueue(program string, from time.Duration) []int {
	first := f.FirstWorkOf(program, from)
	if first < 0 {
		return nil
	}
	var events []int
	polls, lastPoll := f.idleRequests(), map[int]code{}
	queues, kinds := map[code]bool{}, map[trace.Hash]bool{}
	for i := range f.Events {
		e := &f.Events[i]
		if f.ProgramOf(e.Worker) != program {
			continue
		}
		if polls[codeOf(e)] {
			lastPoll[e.Worker] = codeOf(e)
		}
		if i < first || !f.isEffect(i) {
			continue
		}
		queue, hasPolled := lastPoll[e.Worker]
		isFromNewQueue := hasPolled && !queues[queue] && !kinds[e.Site]
		if i == first || isFromNewQueue {
			events = append(events, i)
		}
		queues[queue], kinds[e.Site] = true, true
	}
	return events
}

// idleRequests returns the requests that are still made, or still wait for a reply, after the end of the work.
func (f *Facts) idleRequests() map[code]bool {
	idle := map[code]bool{}
	workEnd, isDone := f.EndOfWork()
	for i := range f.Events {
		e := &f.Events[i]
		outlastsWork := e.Answered == 0 || e.End() > workEnd+burstTime
		if isDone && e.IsRequest() && outlastsWork {
			idle[codeOf(e)] = true
		}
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

// Redelivery returns how long after the run's fault other workers have taken up work, or 0. calm is the run without
// that fault, claim is its request, and work is the site of the work that follows. A rival that works on other jobs
// proves nothing, so isComplete is true only if no work is missing, or if a rival has later begun a job once more
// than in the calm run.
func (f *Facts) Redelivery(calm *Facts, claim int, work trace.Hash) (delay time.Duration, isComplete bool) {
	claimed, fault := &calm.Events[claim], f.LastFault()
	missing, workEnd := 1, claimed.At
	if end, isDone := calm.EndOfWork(); isDone {
		missing = max(calm.countEffects(work, len(calm.Events))-f.countEffects(work, fault.Event), 1)
		workEnd = max(workEnd, end)
	}
	// A restarted worker repeats the requests of its start, which may have come shortly before the claim.
	expected := calm.jobRequests(claim, workEnd, fault.Is(trace.Paused))
	var repeatedAfter time.Duration
	for i := range f.Events {
		e := &f.Events[i]
		left, isOfJob := expected[codeOf(e)]
		isOfJob = isOfJob && !f.IsRefused(i)
		if isOfJob {
			expected[codeOf(e)]--
		}
		isRival := e.Worker != fault.Worker && e.Worker <= f.Workers
		if !isRival || i <= fault.Event {
			continue
		}
		elapsed := max(e.At-f.Events[fault.Event].At, time.Millisecond)
		followsOtherJobs := delay == 0 || elapsed > delay+burstTime
		switch {
		case e.Site == work && f.isEffect(i):
			missing--
			if missing == 0 {
				return elapsed, true
			}
			delay, repeatedAfter = elapsed, 0
		case isOfJob && left <= 0 && followsOtherJobs && repeatedAfter == 0:
			repeatedAfter = elapsed
		}
	}
	return max(delay, repeatedAfter), repeatedAfter > 0
}

// countEffects returns how often the workers do one kind of work before an event.
func (f *Facts) countEffects(site trace.Hash, before int) (n int) {
	for i := range before {
		if f.Events[i].Site == site && f.isEffect(i) {
			n++
		}
	}
	return n
}

// jobRequests counts the requests that workers make only for a job: those like a claim, and if withEarlier is true,
// like the requests that lead to it. A request that is still made after the end of the work is a poll.
func (f *Facts) jobRequests(claim int, workEnd time.Duration, withEarlier bool) map[code]int {
	claimed := &f.Events[claim]
	counts := map[code]int{codeOf(claimed): 0}
	for i := claim - 1; withEarlier && i >= 0 && f.Events[i].At >= claimed.At-burstTime; i-- {
		if e := &f.Events[i]; e.Worker == claimed.Worker && e.IsRequest() {
			counts[codeOf(e)] = 0
		}
	}
	for i := range f.Events {
		e := &f.Events[i]
		switch _, isCounted := counts[codeOf(e)]; {
		case !isCounted:
		case e.At > workEnd+burstTime:
			delete(counts, codeOf(e))
		case !f.IsRefused(i):
			counts[codeOf(e)]++
		}
	}
	return counts
}
