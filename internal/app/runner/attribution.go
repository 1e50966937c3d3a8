package runner

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// attribution finds out for which worker a shared replica acts, in any language. Computation takes
// no virtual time, so what the replica sends belongs to the worker whose input has just woken it.
// Where a timer or a mutex comes in between, that is a guess. The response tests it, because its
// connection shows whose it is.
type attribution struct {
	mu      sync.Mutex
	enabled bool
	// worker is the worker whose input has last woken the replica, and at is when that was.
	worker int
	at     time.Time
	// doubtful is true if a guess was wrong, or cannot be tested.
	doubtful bool
}

const (
	// sameWake is how long after an input the replica may write because of it, and sameDial how long
	// after it a connection may be dialed.
	sameWake, sameDial = 2 * time.Microsecond, 100 * time.Microsecond
)

func (a *attribution) enable() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.enabled = true
}

// wake notes an input for a worker, or with 0 for nobody in particular.
func (a *attribution) wake(worker int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	collides := a.enabled && a.at.Equal(time.Now()) && a.worker != 0 && a.worker != worker
	a.doubtful = a.doubtful || collides
	a.worker, a.at = worker, time.Now()
}

// woken returns the worker whose input has arrived within the given time, or 0. It also reports
// whether the replica is shared and its workers are running.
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

// responds notes a response to a worker, which tests the latest guess.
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

// candidate is a worker that a timer may have woken.
type candidate struct {
	worker int
	// responded is true after the response, and blocked while a request waits for its reply.
	responded, blocked bool
	// likeness counts what its earlier requests share with the new one.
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

// guessCaller prefers the worker with the same token or thread, and then the worker that has slept
// longest. The caller holds the mutex.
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

// likeness counts the thread and the long tokens that an event has too.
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

// isOnLoopback reports whether an event is a request to a replica or its response. Its connection
// shows whose it is.
func isOnLoopback(e *trace.Event) bool { return e.Kind == trace.Received || e.Kind == trace.Response }

// finishAttribution gives all requests of a shared replica to its first worker, as if threads
// had made them, if they could not be told apart.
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
