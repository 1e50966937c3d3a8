package checker

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// Deadlock is a cycle of threads, each holding a lock and waiting for the next one's.
const Deadlock = "deadlock"

// DeadlockCode is the error code of a deadlock.
const DeadlockCode = "DEADLOCK"

// A cycle must last at least TTL/minDeadlockDivisor. Two threads that are refused immediately
// and release what they hold were never stuck:
//
//	0.000  c1 holds orders, asks for stock; c2 holds stock, asks for orders
//	0.001  both are refused and release: a cycle of one millisecond
const minDeadlockDivisor = 10

// deadlocks finds cycles of waiting threads. A thread that holds a lock waits from its first
// acquire of another until the end of its last retry. It blocks every thread that waits for a
// lock that it believes it holds.
//
//	0    c1 acquires orders
//	0.1  c2 acquires stock
//	0.2  c1 asks for stock: it waits for c2
//	0.3  c2 asks for orders: it waits for c1, which waits for c2
//
// A cycle ends only when a thread gives up or a lease expires. Neither is intended, so every
// cycle is a violation. A single thread forms a cycle if it cannot re-enter its own lock.
func (f evidence) deadlocks() []Found {
	waits := f.nestedAcquires()
	if len(waits) == 0 || f.Permits() > 1 { // a semaphore's waiter needs only one of the holders to leave
		return nil
	}
	w := &waitsFor{facts: f, waits: waits, held: f.Grants(), over: map[string][]int64{}, byThread: map[facts.Thread][]*blocked{}, reported: map[string]bool{}}
	for lock, held := range w.held {
		w.over[lock] = facts.Latest(held, func(h *facts.Acquisition) int64 { return h.BeliefEnd })
	}
	for i := range waits {
		t := waits[i].first.ThreadOf()
		w.byThread[t] = append(w.byThread[t], &waits[i])
	}
	for i := range waits {
		w.follow([]edge{}, &waits[i], waits[i].Interval)
	}
	slices.SortStableFunc(w.found, func(x, y Found) int { return cmp.Compare(slices.Min(x.Ops), slices.Min(y.Ops)) })
	return w.found
}

// blocked is an interval in which a thread waits while holding a lock.
type blocked struct {
	facts.Interval
	first, last *facts.Acquisition // the first and last attempts
}

// grantedDuring reports whether the wait ended in a grant while hold h was valid, so that h did
// not block it. Re-entering a lock can be slow too:
//
//	0    c1 acquires a re-entrant lock, and asks for it again
//	0.1  the network is slow, or c1 is paused
//	3    c1 is granted it, inside its first hold: it never was stuck
//
// A hold whose lease had ended by then did block the wait until it ended.
func (b *blocked) grantedDuring(h *facts.Acquisition, belief facts.Interval) bool {
	return b.last.Held() && belief.From <= b.To && b.To <= min(belief.To, h.LeaseEnd)
}

// edge is a wait and the hold that blocks it.
type edge struct {
	wait   *blocked
	holder *facts.Acquisition
}

// nestedAcquires finds the acquires made inside a hold of the same thread, and merges consecutive
// attempts on the same lock.
func (f evidence) nestedAcquires() []blocked {
	holds := map[facts.Thread][]*facts.Acquisition{}
	row := map[facts.Thread]int{} // 1-based index of each thread's latest wait
	var waits []blocked
	for _, a := range f.Acquisitions {
		t := a.ThreadOf()
		inside := func(from, to int64) bool {
			return slices.ContainsFunc(holds[t], func(h *facts.Acquisition) bool {
				return slices.ContainsFunc(h.Belief, func(b facts.Interval) bool { return b.From <= from && to <= b.To })
			})
		}
		holds[t] = slices.DeleteFunc(holds[t], func(h *facts.Acquisition) bool { return h.BeliefEnd <= a.Invoked })
		if inside(a.Invoked, a.Invoked) {
			n := row[t] - 1
			if n >= 0 && waits[n].last.Lock == a.Lock && !waits[n].last.Held() && inside(waits[n].To, a.Invoked) {
				waits[n].last, waits[n].To = a, a.Done
			} else {
				waits = append(waits, blocked{Interval: facts.Interval{From: a.Invoked, To: a.Done}, first: a, last: a})
				row[t] = len(waits)
			}
		}
		if a.Held() {
			holds[t] = append(holds[t], a)
		}
	}
	return waits
}

// waitsFor is the graph of who waits for whom, over time.
type waitsFor struct {
	facts    evidence
	waits    []blocked
	held     map[string][]*facts.Acquisition // in the order of their grants
	over     map[string][]int64              // running maximum of BeliefEnd over held
	byThread map[facts.Thread][]*blocked
	reported map[string]bool
	found    []Found
}

// at returns the holds of a lock whose belief may overlap an interval.
func (w *waitsFor) at(lock string, in facts.Interval) []*facts.Acquisition {
	held, over := w.held[lock], w.over[lock]
	from := sort.Search(len(held), func(i int) bool { return over[i] > in.From })
	to := sort.Search(len(held), func(i int) bool { return held[i].Done >= in.To })
	return held[from:max(from, to)]
}

// maxCycleLength is the largest number of threads in a cycle that is searched for.
const maxCycleLength = 8

// follow searches depth first for a cycle: from a wait to the holds that block it, and from
// their threads to the waits that they have at the same time.
func (w *waitsFor) follow(path []edge, b *blocked, both facts.Interval) {
	if len(path) == maxCycleLength || len(w.found) >= maxListed {
		return
	}
	for _, h := range w.at(b.first.Lock, both) {
		if w.facts.Together(h, b.first) && h.ThreadOf() != b.first.ThreadOf() {
			continue
		}
		for _, belief := range h.Belief {
			if b.grantedDuring(h, belief) {
				continue
			}
			now := facts.Interval{From: max(both.From, belief.From), To: min(both.To, belief.To)}
			now.To = w.supersededAt(h, now.To)
			if now.To-now.From < w.minDuration() {
				continue
			}
			next := append(slices.Clone(path), edge{wait: b, holder: h})
			if h.ThreadOf() == next[0].wait.first.ThreadOf() {
				if w.lasts(next, now) && (len(next) > 1 || !w.waitsForServer(b)) {
					w.reportCycle(next, now)
				}
				continue
			}
			if slices.ContainsFunc(path, func(e edge) bool { return e.wait.first.ThreadOf() == h.ThreadOf() }) {
				continue // a smaller cycle, found from its own waits
			}
			for _, x := range w.byThread[h.ThreadOf()] {
				if then := (facts.Interval{From: max(now.From, x.From), To: min(now.To, x.To)}); then.From < then.To {
					w.follow(next, x, then)
				}
			}
		}
	}
}

// minDuration returns how long a cycle must last, in nanoseconds.
func (w *waitsFor) minDuration() int64 { return int64(w.facts.History.Header.TTL) / minDeadlockDivisor }

// lasts reports whether a cycle is long enough, excluding the time in which one of its clients
// was paused or cut off from a quorum. No lock blocked it then:
//
//	0    c1 acquires a re-entrant lock, asks for it again, and is paused at once
//	15   it goes on, and is let in; its first lease was over at 10
//
// A slow link is not excluded: two threads that wait for each other over one are still stuck.
func (w *waitsFor) lasts(cycle []edge, when facts.Interval) bool {
	var stopped []facts.Interval
	for x := range w.facts.FaultsNear(when.From, when.To) {
		in := facts.Interval{From: max(x.Start, when.From), To: min(x.Stop, when.To)}
		if in.From < in.To && slices.ContainsFunc(cycle, func(e edge) bool { return w.facts.Disables(x, e.wait.first.Client) }) {
			stopped = append(stopped, in)
		}
	}
	still, _ := facts.Covered(facts.Joined(stopped), when)
	return when.To-when.From-still >= w.minDuration()
}

// waitsForServer reports whether a fault may be why a thread did not re-enter its lock. A lock
// that cannot be re-entered shows that in a run without faults.
//
//	0    c1 acquires a re-entrant lock, and asks for it again; that request is lost
//	1    c1 stops waiting for the reply, and its acquire fails
func (w *waitsFor) waitsForServer(b *blocked) bool {
	client := b.first.Client
	wasKeptAway := !b.last.Held() && w.facts.keptAway(client, b.From, b.To)
	return wasKeptAway || w.facts.Impaired(b.From, b.To, func(x *facts.Fault) bool {
		return (x.Fault == "strike" || x.Fault == "lose-reply") && slices.ContainsFunc(x.On, func(on string) bool {
			return slices.Contains(strings.Split(on, "->"), client)
		})
	})
}

// supersededAt returns when another thread was granted h's lock, or until if that is earlier. From
// then on h blocks nobody, whatever its holder believes. A thread that outlived its lease and
// acquires again waits for the next holder, not for itself:
//
//	0    c1 acquires a re-entrant lock, and works for longer than its TTL
//	10   c2 acquires it
//	11   c1 takes it again, inside its first hold, and waits for c2
func (w *waitsFor) supersededAt(h *facts.Acquisition, until int64) int64 {
	held := w.held[h.Lock]
	n := sort.Search(len(held), func(i int) bool { return held[i].DoneIndex > h.DoneIndex })
	for _, o := range held[n:] {
		if o.Done >= until {
			break
		}
		if o.ThreadOf() != h.ThreadOf() && !w.facts.Together(o, h) {
			return o.Done
		}
	}
	return until
}

// reportCycle records a cycle once, however often it is found.
func (w *waitsFor) reportCycle(cycle []edge, when facts.Interval) {
	// Rotate the cycle to a canonical start.
	f := w.facts
	first := slices.MinFunc(cycle, func(x, y edge) int { return cmp.Compare(x.wait.first.InvokeIndex, y.wait.first.InvokeIndex) })
	at := slices.Index(cycle, first)
	cycle = append(slices.Clone(cycle[at:]), cycle[:at]...)
	key := ""
	for _, e := range cycle {
		key += fmt.Sprint(e.wait.first.InvokeIndex, " ")
	}
	if w.reported[key] {
		return
	}
	w.reported[key] = true
	var words []string
	found := Found{Kind: Deadlock, Code: DeadlockCode, Roles: Roles{RoleHolder: cycle[0].holder.DoneIndex, RoleVictim: cycle[0].wait.first.InvokeIndex},
		suspects: f.Active(when.From, when.To),
		late:     []overdue{{client: cycle[0].wait.first.Client, Interval: when, by: when.To - when.From - w.minDuration()}}}
	for i, e := range cycle {
		// Each thread holds what its predecessor in the cycle waits for.
		mine := cycle[(i+len(cycle)-1)%len(cycle)].holder
		words = append(words, fmt.Sprintf("%s holds %s and waits for %s", f.nameOf(e.wait.first), mine.Lock, e.wait.first.Lock))
		found.Ops = append(found.Ops, mine.DoneIndex, e.wait.first.InvokeIndex)
	}
	slices.Sort(found.Ops)
	found.Summary = fmt.Sprintf(DeadlockCode+": %s. From %s on, for %s, none could go on until one gave up or a lease ended.",
		strings.Join(words, ", "), f.At(when.From), f.Long(when.To-when.From))
	w.found = append(w.found, found)
}

// nameOf names the thread of an acquisition, where its client has several.
func (f evidence) nameOf(a *facts.Acquisition) string {
	if a.Thread == 0 {
		return a.Client
	}
	return fmt.Sprintf("%s (thread %d)", a.Client, a.Thread+1)
}
