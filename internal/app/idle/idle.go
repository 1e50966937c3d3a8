// Package idle decides when a run may be fast-forwarded. A worker that only polls costs as much as one that works, so
// the runner delays such a worker whenever it is about to wake up. The worker then polls less often, and the same
// virtual time passes in fewer steps.
//
// A poll is a request that recurs and changes nothing. Any other event is news. A wait is what a worker does between
// two pieces of its own news, and a loop is the repetitions of one kind of poll in a wait. A prompt is something that
// any worker may react to: news, or a deadline such as the expiry of a key.
//
//	0s   w1  SET lock NX PX 30000  OK   news, with a deadline at 30s
//	0s   w1  crashes
//	1s   w2  SET lock NX PX 30000  nil  ten polls in each second
//	3s   w2  is delayed                 for up to half of the time since the last prompt, and until the next
//	29s  w2  SET lock NX PX 30000  nil  ten polls in each second again
//	30s  w2  SET lock NX PX 30000  OK   news
//
// No trace shows that a worker counts its polls, or that it has a timer. So the [Evidence] of exact runs, which have no
// delays, must validate every wait that was delayed.
package idle

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Rules are what a run needs to know to be fast-forwarded.
type Rules struct {
	// Polls has the kinds of the requests that are polls.
	Polls map[trace.Hash]Role
	// Patience is the longest time after which a waiting worker has acted without a prompt.
	Patience time.Duration `json:",omitempty"`
	// Interval is the longest time between two polls in a loop of the user's code.
	Interval time.Duration `json:",omitempty"`
}

// Role is the purpose of a poll.
type Role int

// The roles.
const (
	// Asks is a request that finds nothing to do, or is refused a lock.
	Asks Role = iota + 1
	// KeepsHouse is a request of a task queue's framework, such as a heartbeat.
	KeepsHouse
)

const (
	// minPolls is the number of polls in a wait before its first delay.
	minPolls = 10
	// minSavedPolls is how many polls must be left until the next deadline for a run's first delay. A smaller saving
	// is not worth the exact run that may have to validate it.
	minSavedPolls = 100
	// minDelay is the shortest delay that saves anything.
	minDelay = 200 * time.Millisecond
	// maxDelay is below the timeouts of watchdogs. Celery warns of a heartbeat that is 16 s late.
	maxDelay = 15 * time.Second
	// maxInterval separates polls from scheduled jobs that have found nothing to do.
	maxInterval = 6 * time.Second
)

// exactStart returns for how long a wait goes without a delay. The margin is for a timer that was set before the wait.
func (r *Rules) exactStart() time.Duration { return 2 * r.Patience }

// margin returns for how long no worker is delayed after a prompt, so that each loop can react at its usual pace.
func (r *Rules) margin() time.Duration { return max(2*r.Interval, time.Second) }

// lead returns how long before a deadline all delays end. Every loop is then overdue and polls at once, so it is back
// at its usual pace after one interval.
func (r *Rules) lead() time.Duration { return max(r.Interval*3/2, time.Second) }

// kindOf is equal for the requests that ask the same question and get the same answer.
func kindOf(e *trace.Event) trace.Hash {
	question := e.Site
	if e.Does(trace.Script) { // the site of a script covers no key
		question = e.Shape
	}
	return combine(combine(question, e.ReplyShape), trace.Hash(e.Outcome&^trace.Retried))
}

func combine(a, b trace.Hash) trace.Hash {
	const prime = 1099511628211 // of FNV
	return a*prime ^ b
}
