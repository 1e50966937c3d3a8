package play

import (
	"fmt"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
)

// liveness tracks the final phase, which ends once every surviving client has been granted the lock.
type liveness struct {
	mu      sync.Mutex
	final   bool
	waiting map[string]bool

	faulted bool
	// silent holds the clients that have sent no command since they last called acquire, and
	// failedFast those whose last acquire then ended without a grant.
	silent, failedFast map[string]bool
}

func newLiveness(clients []string) *liveness {
	l := &liveness{waiting: map[string]bool{}, silent: map[string]bool{}, failedFast: map[string]bool{}}
	for _, c := range clients {
		l.waiting[c] = true
	}
	return l
}

// observe is called with every event.
func (l *liveness) observe(ev history.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch op := ev.Op; {
	case ev.Nemesis != nil:
		l.faulted = l.faulted || ev.Nemesis.Phase == history.Start
	case ev.Server != nil:
		delete(l.silent, ev.Server.Client)
	case op == nil:
	case op.F == history.Crash:
		delete(l.waiting, op.Client)
	case op.F == history.Phase && op.Error == history.Final:
		l.final = true
	case l.final && op.F == history.Acquire && op.Type == history.OK:
		delete(l.waiting, op.Client)
	case op.F == history.Acquire && op.Type == history.Invoke:
		l.silent[op.Client] = true
	case op.F == history.Acquire && (op.Type == history.Fail || op.Type == history.Info):
		l.failedFast[op.Client] = l.silent[op.Client]
	}
}

// failsFast reports whether, after a fault, a client that has yet to be granted the lock fails
// without asking the server.
func (l *liveness) failsFast() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for client := range l.waiting {
		if l.faulted && l.failedFast[client] {
			return true
		}
	}
	return false
}

// allGranted reports whether every surviving client has been granted the lock in the final phase.
func (l *liveness) allGranted() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.final && len(l.waiting) == 0
}

// finalEvent returns the note that starts the final phase.
func finalEvent() history.Event {
	return history.Event{Op: &history.Op{Process: -1, F: history.Phase, Type: history.Note, Error: history.Final}}
}

// finalLength returns the maximum length of the final phase. It exceeds the liveness bound, or a
// violation of the bound could not be observed.
func (c Config) finalLength() time.Duration {
	return c.Scenario.Final.Wait.Of(c.TTL) + c.TTL/2
}

// recoveryTTLs is how much longer the phase may last if a client fails fast, as behind a circuit
// breaker: only time distinguishes that from a client that stays dead. With the default TTL it is
// two minutes, twice the usual timeout of a breaker.
const recoveryTTLs = 12

// Look returns the interval at which a phase polls for its end.
func (c Config) Look() time.Duration { return (c.TTL / checks).Truncate(time.Microsecond) }

// firstPromotion is the ID of the first promotion among the faults. No plan has that many.
const firstPromotion = 100_000

// RecordPromotion records that the sentinels promoted a node at a time of the run, and announced
// it after a delay.
func (r *Run) RecordPromotion(old, promoted string, at int64, delay time.Duration) {
	start := history.Nemesis{
		ID: firstPromotion + int(r.promotions.Add(1)), Fault: history.Promotion, Phase: history.Start, On: []string{old, promoted},
		What: fmt.Sprintf("%s was promoted by the sentinels in place of %s, and clients were told %v later",
			promoted, old, delay.Round(10*time.Millisecond)),
		Why: "elected", Params: &history.Params{},
	}
	stop := history.Nemesis{ID: start.ID, Fault: start.Fault, Phase: history.Stop, On: start.On}
	r.Recorder.Append(history.Event{T: at, Nemesis: &start})
	r.Recorder.Append(history.Event{T: at, Nemesis: &stop})
}
