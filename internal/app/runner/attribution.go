package runner

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// attribution determines which worker (incoming request) a shared replica is working for, whatever the
// replica's language. Computation takes no virtual time, so anything that the replica sends right after an
// input, such as a request or a reply, belongs to that input's worker. The input is said to wake the
// replica. If a timer or a mutex wakes the replica instead, the worker is guessed. The HTTP response
// verifies the guess, because the response's connection identifies its worker.
type attribution struct {
	mu      sync.Mutex
	enabled bool
	// worker owns the replica's latest input, and at is when that input arrived.
	worker int
	at     time.Time
	// doubtful is true if a guess was wrong, or cannot be tested.
	doubtful bool
}

const (
	// sameWake and sameDial are the longest delays after an input at which a write or a dial, respectively,
	// is still attributed to that input.
	sameWake, sameDial = 2 * time.Microsecond, 100 * time.Microsecond
)

func (a *attribution) enable() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.enabled = true
}

// wake records that the replica has received an input for a worker, or for an unknown worker if 0.
func (a *attribution) wake(worker int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	collides := a.enabled && a.at.Equal(time.Now()) && a.worker != 0 && a.worker != worker
	a.doubtful = a.doubtful || collides
	a.worker, a.at = worker, time.Now()
}

// woken returns the worker that owns the replica's latest input, or 0 if that input is older than within.
// enabled reports whether attribution is on, which is while a shared replica serves requests.
func (a *attribution) woken(within time.Duration) (worker int, enabled bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.at) > within {
		return 0, a.enabled
	}
	return a.worker, a.enabled
}

func (a *attribution) doubt() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.doubtful = true
}

// responds records that the replica responds to a worker. If the replica was believed to be working for
// another worker, the attribution becomes doubtful.
func (a *attribution) responds(worker int) {
	if woken, enabled := a.woken(sameWake); enabled && woken != 0 && woken != worker {
		a.doubt()
	}
	a.wake(worker)
}

// caller returns the worker for which the actor makes a request or prints a line.
func (c *Client) caller(o *observation) *Client {
	r := c.run
	worker, enabled := r.attribution.woken(sameWake)
	if !enabled || !c.isWorker() {
		return c
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if worker == 0 {
		var testable bool
		worker, testable = r.guessCaller(o)
		if o.Kind != trace.Output {
			r.attribution.wake(worker)
		}
		if o.Kind != trace.Output && !testable {
			r.attribution.doubt()
		}
	}
	return r.clients[worker-1]
}

// candidate is a worker that may own an event which no recent input explains.
type candidate struct {
	worker int
	// responded is true after the response, and blocked while a request waits for its reply.
	responded, blocked bool
	// likeness is the best [run.likeness] between the worker's earlier events and the new event.
	likeness int
	// last is when its latest event was over.
	last time.Duration
}

func (c *candidate) score() int {
	score := 4 * c.likeness
	if !c.blocked {
		score += 2
	}
	if !c.responded {
		score++
	}
	return score
}

// guessCaller guesses which worker owns the next event. It prefers a worker that has used the same token or
// thread, then a worker that is neither blocked nor finished, and then the longest idle time. testable is
// true if the choice is unambiguous, or if a response is still to come that will verify it. The caller holds
// the mutex.
func (r *run) guessCaller(next *observation) (worker int, testable bool) {
	tokens := variable.FindAllString(next.raw.text, -1)
	var all []*candidate
	for index := max(0, len(r.Events)-trace.MaxLookback); index < len(r.Events); index++ {
		e := &r.Events[index]
		if e.IsStartup() || e.Kind == trace.Note || e.Kind == trace.Output {
			continue
		}
		i := slices.IndexFunc(all, func(c *candidate) bool { return c.worker == e.Worker })
		if i < 0 {
			i, all = len(all), append(all, &candidate{worker: e.Worker})
		}
		c := all[i]
		c.last, c.blocked = e.End(), e.IsRequest() && e.Answered == 0
		if isOnLoopback(e) {
			c.responded = e.Kind == trace.Response
		}
		c.likeness = max(c.likeness, r.likeness(index, next.Thread, tokens))
	}
	if len(all) == 0 {
		return 1, true
	}
	slices.SortStableFunc(all, func(a, b *candidate) int {
		return cmp.Or(b.score()-a.score(), cmp.Compare(a.last, b.last))
	})
	return all[0].worker, len(all) == 1 || all[0].likeness > all[1].likeness || !all[0].responded
}

// likeness scores how much a recorded event resembles a new event: 1 for the same thread, and 1 for each
// long token that both contain.
func (r *run) likeness(event int, thread string, tokens []string) (n int) {
	const minToken = 16
	if thread != "" && thread != "-" && r.Events[event].Thread == thread {
		n++
	}
	for _, token := range tokens {
		if len(token) >= minToken && strings.Contains(r.rawEvents[event].text, token) {
			n++
		}
	}
	return n
}

// isOnLoopback reports whether an event is an HTTP request to a replica or the response. The worker of such
// an event is certain, because each worker has its own connections.
func isOnLoopback(e *trace.Event) bool { return e.Kind == trace.Received || e.Kind == trace.Response }

// finishAttribution turns attribution off. If any guess was doubtful, it assigns all of the replica's events
// to worker 1, as if threads of that worker had caused them.
func (r *run) finishAttribution() {
	a := &r.attribution
	a.mu.Lock()
	doubtful := a.enabled && a.doubtful
	a.enabled = false
	a.mu.Unlock()
	if !doubtful {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Unattributed = true
	for i := range r.Events {
		if e := &r.Events[i]; !isOnLoopback(e) {
			e.Worker = min(e.Worker, 1)
		}
	}
}
