package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// length is the duration of a pause or a slow call. For other faults it selects when the other workers
// arrive: right at the fault (short), or after the lease has ended (long).
type length int

const (
	brief length = iota // shorter than any timeout
	short               // shorter than the lease
	long                // longer than the lease
)

// round is one pass of the search: a kind of fault with a length, tried at every injection point.
type round struct {
	kind   plan.Kind
	length length
}

// The rounds, in the order in which they are tried.
var (
	// These have found the most bugs for each run in the corpus: lockRounds at the requests that touch a lock, and
	// holderRounds at any request. The brief pause leads although it finds fewer, because it shows a race most clearly.
	lockRounds = []round{
		{plan.PauseAfter, brief}, {plan.LoseReply, short}, {plan.Crash, long}, {plan.LoseRequest, long},
	}
	holderRounds = []round{{plan.Terminate, short}, {plan.PauseAfter, long}}
	// Among the others, the rounds that let no lease expire come first, so that a bug is reported with the mildest
	// fault that exposes it.
	delayRounds = []round{
		{plan.PauseAfter, brief}, {plan.PauseBefore, brief}, {plan.PauseAfter, short}, {plan.PauseBefore, short},
		{plan.SlowCall, brief},
	}
	laterRounds = []round{
		{plan.LoseReply, short}, {plan.LoseRequest, short}, {plan.SlowCall, short}, {plan.Restart, long},
		{plan.Restart, short}, {plan.Crash, short}, {plan.Crash, long}, {plan.LoseReply, long},
		{plan.LoseRequest, long}, {plan.Terminate, long}, {plan.PauseBefore, long}, {plan.SlowCall, long},
	}
)

// lastRounds returns the rounds of [faultTable] that the lists above lack, in the order of the table.
func lastRounds() (rounds []round) {
	listed := slices.Concat(holderRounds, delayRounds, laterRounds)
	for _, row := range faultTable {
		for _, l := range row.rounds {
			if r := (round{row.kind, l}); !slices.Contains(listed, r) {
				rounds = append(rounds, r)
			}
		}
	}
	return rounds
}

// handOvers are the rounds in which a lock passes to another worker. A point with repeated set gets only
// these rounds.
var handOvers = []round{{plan.Terminate, short}, {plan.Crash, long}, {plan.PauseAfter, long}}

// applies reports whether a round's fault is worth a run at a point.
func (n *planner) applies(r round, p point) bool {
	if p.repeated && !slices.Contains(handOvers, r) {
		return false
	}
	return rowOf(r.kind).applies(n, p, r.length)
}

// minLongPause is the length to which a pause within a long lease is shortened at most.
const minLongPause = time.Minute

// delay returns the duration that l stands for at a point, or 0 if no such delay is possible there.
func (n *planner) delay(p point, l length) time.Duration {
	// slack is the longest delay that the lease survives, and beyond is a delay that it does not.
	slack, beyond := p.lease()*3/10, p.lease()*12/10
	if h := p.hold(); h != nil && h.TTL > 0 {
		slack = min(p.slack()*9/10, max(minLongPause, h.TTL/10))
	}
	beyond += n.workload().workTime
	longest := plan.MaxDelay
	if len(n.profile.Locks) == 0 {
		slack, beyond = n.delaysWithoutLock()
	} else if l == short && p.racesOutsideLock() {
		turn := p.rivalsTurn()
		if w := n.workload(); w.passesWorkOn && p.readsForHold() { // the rival's work waits in queues, too
			turn = max(turn, w.workTime)
		}
		slack = max(slack, turn)
		longest = max(longest, min(turn, n.workload().longestPause))
	}
	if p.holdsBackChange() && !p.holdsLease() { // a program that polls must see the rival's commit first
		slack = max(slack, min(n.period*11/10+time.Second/2, n.workload().longestPause/2))
	}
	switch {
	case l == long:
		return min(beyond, plan.MaxTime/4).Round(time.Millisecond)
	case l == short:
		return min(slack, longest).Round(time.Millisecond)
	case slack > 2*trace.BriefPause:
		return trace.BriefPause
	}
	return 0
}

// delaysWithoutLock returns the delays of [planner.delay] if no lock is recognized. Any time that the program sends may
// be a lease. No rule could excuse the end of that lease, so it is outlasted only if the data is fenced.
func (n *planner) delaysWithoutLock() (slack, beyond time.Duration) {
	const usual = time.Second / 2
	lease, work := n.profile.ShortestTime, n.workload().workTime
	if lease == 0 {
		return usual, 0
	}
	if n.profile.Fenced {
		beyond = lease*12/10 + work
	}
	slack = lease * 3 / 10 // a renewal may be due
	if work > 0 && work < lease {
		slack = (lease - work) * 9 / 10
	}
	return min(slack, minLongPause), beyond
}
