package model

import (
	"cmp"
	"math/rand/v2"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/scenarios"
)

// One stale write loses every write that the other clients have made since its read:
//
//	c1       reads v0, pauses ........................ writes over v3
//	others                  writes v1    v2    v3      three are lost
//
// So a trial that has lost a write ends with one more run, in which the other clients take the lock as often as they
// do in production. That run counts the lost writes for one length from the log. The count for other lengths is taken
// to be proportional to [trial.shape]. The length is drawn in the same proportion, so the total is unbiased even where
// that shape is wrong.

const (
	// mostOthers is the number of clients that stand for all the others.
	mostOthers = 7
	// mostCounted is about the most writes in such a run. If there would be more, the other clients work and think
	// more slowly, a fault lasts for at most longestCounted TTLs, and the count is scaled up.
	mostCounted    = 100
	longestCounted = 10
)

// lossRun is the run that counts the lost writes of a trial.
type lossRun struct {
	// length is the entry of the log for which it counts, or 0 without a log.
	length time.Duration
	// gap is the mean time between two grants to the other clients.
	gap time.Duration
	// factor scales the writes after the first up to production.
	factor float64
}

// gap returns the mean time between two grants to the clients other than one.
func (u Use) gap() time.Duration {
	return time.Duration(float64(u.Every) * float64(u.Clients) / float64(u.Clients-1))
}

// shape returns how many writes some harmful log entries would lose if another client wrote at the trial's onset, and
// then once in each gap.
func (t *trial) shape(e entries) float64 {
	beyond := max(e.seconds-e.count*t.onset.Seconds(), 0)
	return e.count + beyond/t.part.question.Use.gap().Seconds()
}

// losses returns how many writes some harmful log entries lose.
func (t *trial) losses(e entries) float64 { return cmp.Or(t.lossScale, 1) * t.shape(e) }

// planLossRun makes the count of the lost writes the trial's next run, if it needs one.
func (t *trial) planLossRun() {
	q, log, harmful := t.part.question, t.part.log(), t.hi[LostWrite]
	switch {
	case harmful == never:
		return
	case log == nil && t.part.cause == working: // a run would also count what the other clients' holds lose
		t.lossScale = q.Use.lostPerOverrun()
		return
	}
	run, next := &lossRun{factor: 1}, time.Duration(0)
	if log != nil {
		t.onset = min(max(t.onset, t.lo[LostWrite]), harmful)
		if log.AtLeast(harmful) == 0 {
			return
		}
		run.length = t.drawLength(log.Lengths[len(log.Lengths)-log.AtLeast(harmful):])
		enough := t.onset + max(mostCounted*min(q.Use.gap(), maxPause), longestCounted*q.TTL)
		if next = min(run.length, max(min(enough, t.part.cap), harmful, t.hold)); next < run.length {
			run.factor = float64(run.length-t.onset) / float64(max(next-t.onset, 1))
		}
	}
	run.gap = max(q.Use.gap(), max(next, t.hold, q.TTL)/mostCounted)
	run.factor *= float64(run.gap) / float64(q.Use.gap())
	t.lossRun, t.next = run, next
}

// drawLength draws one of the harmful lengths, in proportion to its shape.
func (t *trial) drawLength(lengths []time.Duration) time.Duration {
	left := rand.New(rand.NewPCG(t.seed, 0x6c6f7374)).Float64() * t.shape(entriesOf(lengths...))
	for _, length := range lengths {
		if left -= t.shape(entriesOf(length)); left <= 0 {
			return length
		}
	}
	return lengths[len(lengths)-1] // the sum was rounded
}

// recordLosses ends the trial with the count of its last run. An earlier run has shown that there is at least one.
func (t *trial) recordLosses(lost float64) {
	t.lossScale, t.next = 1+max(lost-1, 0)*t.lossRun.factor, -1
	if t.part.log() != nil {
		t.lossScale /= t.shape(entriesOf(t.lossRun.length))
	}
}

// addOthers replaces the one rival in a scenario by clients that share the lock as those in production do.
func (t *trial) addOthers(s *scenarios.Scenario) {
	q, gap, length := t.part.question, t.lossRun.gap, s.Length.Fixed
	others := min(q.Use.Clients-1, mostOthers)
	period := time.Duration(others) * gap
	// They hold the lock for the same share of the time, because a stale write within their hold loses only itself.
	hold := min(time.Duration(float64(q.usual())*float64(gap)/float64(q.Use.gap())), max(q.usual(), q.TTL/2))
	const mostAttempts = 2000
	w := &s.Workload
	w.Retry = fixed(max(min(w.Retry.Of(q.TTL), gap), length/mostAttempts))
	w.Clients = map[string]scenarios.ClientWorkload{victim: {Rounds: 1}}
	rng, start := rand.New(rand.NewPCG(t.seed, 0x6f746872)), t.asks
	for range others {
		if start < length {
			w.Clients[cluster.ClientName(len(w.Clients)+1)] = scenarios.ClientWorkload{
				Start: new(fixed(start)), Hold: fixed(hold), Think: fixed(min(period-hold, 2*length)),
			}
		}
		start = t.asks + time.Duration(rng.Float64()*float64(max(period-t.asks, gap)))
	}
	s.Clients = len(w.Clients)
}

// lostPerOverrun returns how many writes are lost for each hold that is overlapped by a later one, if all holds are
// alike and outlast their leases. That is less than one, because of three overlapping holds the first and the last may
// both survive. Each surviving write loses those that were made during its hold.
func (u Use) lostPerOverrun() float64 {
	during := float64(u.Hold) / float64(u.gap())
	return during / (1 + during) / u.askedBy(u.Hold)
}
