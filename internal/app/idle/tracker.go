package idle

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Tracker follows the waits of one run. It is not safe for concurrent use.
type Tracker struct {
	rules     *Rules
	trace     *trace.Trace
	deadlines deadlines
	// prompt is the time of the latest prompt.
	prompt  time.Duration
	workers map[int]*worker
	// waits are the waits that have ended, and had any poll.
	waits      []*wait
	hasDelayed bool
}

type worker struct {
	*wait
	inTransaction bool
	// serves is true for a replica of a service.
	serves bool
}

// NewTracker returns a tracker for a trace, which may still grow.
func NewTracker(t *trace.Trace, r *Rules) *Tracker {
	return &Tracker{
		rules: r, trace: t, workers: map[int]*worker{}, deadlines: deadlines{pending: map[any]time.Duration{}},
	}
}

func (k *Tracker) worker(number int) *worker {
	if k.workers[number] == nil {
		k.workers[number] = &worker{wait: &wait{}}
	}
	return k.workers[number]
}

// Expect adds a deadline that the trace does not show, such as the start or the stop of a worker.
func (k *Tracker) Expect(at time.Duration) { k.deadlines.add(at) }

func (k *Tracker) advance(now time.Duration) {
	k.prompt = max(k.prompt, k.deadlines.advance(k.trace, now))
}

// Observe takes the next event, and reports whether it is news. A request counts when it has been answered.
func (k *Tracker) Observe(event int) (isNews bool) {
	e := &k.trace.Events[event]
	if e.IsStartup() || (e.IsRequest() && e.Answered == 0) {
		return false
	}
	now, w, kind := e.End(), k.worker(e.Worker), kindOf(e)
	k.advance(now)
	w.serves = w.serves || e.Kind == trace.Received
	if e.Kind.IsSQL() {
		w.inTransaction = e.InTransaction
	}
	if role := k.rules.Polls[kind]; role != 0 && len(e.Written) == 0 {
		if role == KeepsHouse {
			kind = 0
		}
		w.addPoll(kind, now, k.prompt)
		return false
	}
	switch {
	case e.Does(trace.Start): // a worker begins in the same state whenever it starts
		kind = 0
	case e.Does(trace.Inject):
		kind = combine(w.after, kind)
	}
	k.endWait(w, now, !e.Does(trace.Inject) && e.Kind != trace.Received)
	w.wait, k.prompt = &wait{after: kind}, now
	k.deadlines.addEvent(k.trace, event)
	return true
}

func (k *Tracker) endWait(w *worker, at time.Duration, isOwnAct bool) {
	if w.polls > 0 {
		w.end(at, k.prompt, isOwnAct)
		k.waits = append(k.waits, w.wait)
	}
}

// Delay returns for how long a worker that is about to wake up may be delayed, or 0.
func (k *Tracker) Delay(worker int, now time.Duration) time.Duration {
	w := k.worker(worker)
	// A worker that takes many short sleeps between two polls is delayed in only one of them.
	hasPolled := w.polls >= minPolls && w.last > w.delayedTo
	if !hasPolled || w.inTransaction || now-w.from < k.rules.exactStart() {
		return 0
	}
	k.advance(now)
	left := k.deadlines.next() - now
	isWorthwhile := k.hasDelayed || left > minSavedPolls*w.pace
	if now-k.prompt < k.rules.margin() || !isWorthwhile {
		return 0
	}
	delay := min((now-k.prompt)/2, left-k.rules.lead(), maxDelay)
	if delay < max(2*w.pace, minDelay) {
		return 0
	}
	return delay
}

// Delayed notes that a worker has been delayed.
func (k *Tracker) Delayed(d trace.Delay) {
	k.worker(d.Worker).addDelay(d.From, d.To)
	k.hasDelayed = true
}

// waitsOf returns the waits of a finished run.
func waitsOf(t *trace.Trace, r *Rules) []*wait {
	k := NewTracker(t, r)
	k.replay()
	return k.waits
}

// replay observes a finished run in the order of time.
func (k *Tracker) replay() {
	type step struct {
		at time.Duration
		do func()
	}
	var steps []step
	for i := range k.trace.Events {
		steps = append(steps, step{k.trace.Events[i].End(), func() { k.Observe(i) }})
	}
	for _, d := range k.trace.FastForwards {
		steps = append(steps, step{d.From, func() { k.Delayed(d) }})
	}
	for i, exit := range k.trace.Exits {
		steps = append(steps, step{max(exit.At, k.trace.LastActive(i+1)), func() { k.exit(i+1, exit) }})
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	for _, s := range steps {
		s.do()
	}
}

// exit ends a worker's last wait. In a service, the exit is that of a request command and not of the replica.
func (k *Tracker) exit(number int, exit trace.Exit) {
	w := k.worker(number)
	k.advance(exit.At)
	k.endWait(w, exit.At, !exit.Stopped && !exit.Killed && !w.serves)
	w.wait, k.prompt = &wait{}, max(k.prompt, exit.At)
}
