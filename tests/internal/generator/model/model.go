// Package model finds out whether a generated program can do harm. It runs the program in a small simulator of its
// own, with each single fault at each request. It shares no code with holdfast, and does not look at the planted bug.
//
// It tries ten faults at each of a worker's first 24 requests, with several arrival times for two rivals. The program
// reports when it acquires, extends and releases, so the model infers nothing. It finds one of these harms:
//
//   - Damage: the invariant breaks, and no delayed holder has written after its lease.
//   - Stuck: nobody can get the lock a week later.
//   - Conduct: a worker releases or extends a lease that another is using, or breaks the invariant after it has learned
//     that its lock is gone.
//
// A delayed holder that writes too late is the design limit, and no harm.
//
// A test sends the programs' requests to the model and to real Redis and PostgreSQL servers, and compares the replies.
// That comparison has no faults, and no lease expires in it.
package model

import (
	"fmt"
	"iter"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// Harm is what a program can do wrong.
type Harm string

// The kinds of harm.
const (
	// Harmless includes the design limit of every lease: a holder that a fault delays may write too late.
	Harmless Harm = "none"
	// Conduct is to release or extend another worker's lease, or to break the invariant after a warning.
	Conduct Harm = "conduct"
	// Stuck means that nobody gets the lock a week later.
	Stuck Harm = "stuck"
	// Damage is a broken invariant that the design limit does not explain.
	Damage Harm = "damage"
)

// Answer is the worst harm that the model has found, with the run that shows it.
type Answer struct {
	Harm    Harm
	Witness Plan
}

func (a Answer) String() string {
	if a.Harm == Harmless {
		return "no harm"
	}
	return fmt.Sprint(a.Harm, " in ", a.Witness)
}

// The kinds of faults have the names that holdfast uses.
const (
	pauseBefore = "pause-before"
	pauseAfter  = "pause-after"
	slowCall    = "slow-call"
	crash       = "crash"
	loseRequest = "lose-request"
	loseReply   = "lose-reply"
	restart     = "restart"
	outage      = "long-outage"
)

// Fault strikes a request of the first worker, counted from 1. The zero value is no fault.
type Fault struct {
	Kind    string
	Request int
	Length  time.Duration
}

// Plan describes a run.
type Plan struct {
	Starts []time.Duration
	Stop   time.Duration
	Fault  Fault
	// Probes is true if a further worker comes much later.
	Probes bool
}

// String returns the plan in the syntax of holdfast test --plan.
func (p Plan) String() string {
	var starts []string
	for _, start := range p.Starts {
		starts = append(starts, start.String())
	}
	text := fmt.Sprintf("%s/%v", strings.Join(starts, ","), p.Stop)
	if f := p.Fault; f.Kind != "" {
		text += fmt.Sprintf("/w%d/%s/%d/%v", victim, f.Kind, f.Request, f.Length)
	}
	if p.Probes {
		text += "/probe/25h"
	}
	return text
}

// Judge searches the runs of a program until one does damage or leaves the lock stuck.
func Judge(s program.Spec) Answer {
	answer := Answer{Harm: Harmless}
	for p := range plans(s) {
		switch harm := harmOf(s, p); {
		case harm == Damage, harm == Stuck:
			p.Probes = harm == Stuck
			return Answer{harm, p}
		case harm == Conduct && answer.Harm == Harmless:
			answer = Answer{harm, p}
		}
	}
	return answer
}

func harmOf(s program.Spec, p Plan) Harm {
	w := newWorld(s, p)
	isBroken := w.run()
	isLimit := p.Fault.Length > 0 && w.ledger.wroteLate
	harmsLivingHolder := w.ledger.touchedForeign && p.Fault.Kind != crash
	switch {
	case isBroken && !isLimit:
		return Damage
	case p.Probes && w.isStuck():
		return Stuck
	case harmsLivingHolder, isBroken && w.ledger.wroteWarned:
		return Conduct
	}
	return Harmless
}

func newPlan(s program.Spec, f Fault, starts ...time.Duration) Plan {
	stop := max(starts[len(starts)-1], f.Length) + 3*s.WorkTime() + 2*s.TTL()
	return Plan{Starts: starts, Stop: stop.Truncate(time.Second) + time.Second, Fault: f, Probes: len(starts) == 1}
}

// plans yields the runs without a fault, and then each fault at each of the first requests, the mildest first.
// The victim runs alone, or with a rival and a third worker. A worker that is restarted is like a late rival.
func plans(s program.Spec) iter.Seq[Plan] {
	const maxRequests, soon = 24, 10 * time.Millisecond
	ttl, work := s.TTL(), s.WorkTime()
	long := ttl*13/10 + s.Rounding() + work
	faults := []Fault{
		{Kind: pauseBefore, Length: ttl / 4}, {Kind: pauseBefore, Length: ttl * 7 / 10},
		{Kind: crash}, {Kind: loseRequest}, {Kind: loseReply}, {Kind: restart},
		{Kind: pauseBefore, Length: long}, {Kind: pauseAfter, Length: long},
		{Kind: slowCall, Length: long}, {Kind: outage, Length: long},
	}
	return func(yield func(Plan) bool) {
		for _, rival := range []time.Duration{0, work / 2, work + 2*soon, ttl*21/20 + s.Rounding()} {
			if !yield(newPlan(s, Fault{}, 0, rival, rival+soon)) {
				return
			}
		}
		alone := newWorld(s, newPlan(s, Fault{}, 0))
		alone.run()
		for _, f := range faults {
			for i, at := range alone.requests[:min(len(alone.requests), maxRequests)] {
				f.Request = i + 1
				if !yield(newPlan(s, f, 0)) {
					return
				}
				for _, rival := range arrivals(alone, at, f.Length) {
					if !yield(newPlan(s, f, 0, rival, max(rival, at+f.Length)+soon)) {
						return
					}
				}
			}
		}
	}
}

// arrivals returns when a rival may start, for a fault with a time and a length. alone is a run of one worker.
func arrivals(alone *world, at, length time.Duration) []time.Duration {
	s, untilHeld := alone.spec, alone.ledger.leases[0].from.Sub(epoch)+2*latency
	atOnce, afterLease, resume := at+5*time.Millisecond, at+s.TTL()*21/20+s.Rounding(), at+length
	if length > s.TTL() { // the last two rivals hold the lock when the victim goes on
		return []time.Duration{atOnce, afterLease, resume - untilHeld - s.WorkTime()/2, resume - untilHeld}
	}
	return []time.Duration{atOnce, 0, afterLease, at + s.TTL()*3/4}
}
