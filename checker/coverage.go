package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// FigureUnstruck is the coverage figure that counts faults whose trigger never fired.
const FigureUnstruck = "faults_unstruck"

// FigureVacuous is the coverage figure that is 1 if the run could not have violated mutual exclusion: nobody held the
// lock, or the contention that the scenario requires did not occur.
const FigureVacuous = "vacuous"

// coverage checks that the run exercised what its scenario is about. A run in which nobody
// acquired the lock violates nothing and proves nothing.
func coverage(f evidence) Result {
	r := Result{Verdict: Pass, Applies: true}
	want := f.History.Header.Coverage
	before, during, after := f.acquires()
	r.Figures = map[string]float64{
		"acquires_before": float64(before), "acquires_during": float64(during), "acquires_after": float64(after),
	}
	f.availability(r.Figures)
	var unmet []string
	miss := func(format string, args ...any) { unmet = append(unmet, fmt.Sprintf(format, args...)) }
	isHeld := slices.ContainsFunc(f.Holds(), isUsable)
	if len(f.Holds()) == 0 {
		miss("no acquire succeeded")
	} else if !isHeld {
		miss("no client held the lock, because every lease had ended when its acquire returned")
	}
	if before < want.AcquiresBefore {
		miss("%d acquires before the first fault, want %d", before, want.AcquiresBefore)
	}
	if during < want.AcquiresDuring {
		miss("%d acquires during a fault, want %d", during, want.AcquiresDuring)
	}
	if after < want.AcquiresAfter {
		miss("%d acquires after the last fault, want %d", after, want.AcquiresAfter)
	}
	lacksContention := want.Contention && !f.contended()
	if lacksContention {
		miss("no client asked for the lock while another held it")
	}
	if !isHeld || lacksContention {
		r.Figures[FigureVacuous] = 1
	}
	if want.FaultOverlapsOp && !f.faultHit() {
		miss("no fault was active during a client's call or hold")
	}
	isRandom := f.History.Header.Random != "" // some of its many faults always come too late, or are impossible
	if what, took, late := f.lateDataLoss(); want.FaultOverlapsOp && late && !isRandom {
		miss("the %s took %s, and the hold that it was meant to interrupt ended first: use a longer TTL", what, f.At(took))
	}
	if want.Outlived && !slices.ContainsFunc(f.Acquisitions, f.outlived) {
		miss("no client held the lock for longer than the TTL")
	}
	if want.LateAnswer && f.Untraced() == "" && !slices.ContainsFunc(f.Acquisitions, f.answeredLate) {
		miss("no acquire returned after its lease had ended")
	}
	if h := &f.History.Header; want.Redirects && (h.Moved == 0 || h.Asked == 0) {
		miss("clients were redirected %d times by MOVED and %d times by ASK, want both", h.Moved, h.Asked)
	}
	if isRandom {
		unmet = append(f.randomCoverage(r.Figures), unmet...)
	} else if n := len(f.Never) + len(f.Skipped); n > 0 {
		r.Figures[FigureUnstruck] = float64(n)
		for _, fault := range f.Never {
			miss("a fault was never triggered: %s", fault)
		}
		for _, fault := range f.Skipped {
			miss("a fault was impossible, and was skipped: %s", fault)
		}
	}
	if why := f.History.Header.Stopped; why != "" { // it explains whatever else is unmet
		unmet = []string{"it was stopped early, because " + why}
	}
	if len(unmet) > 0 {
		r.Verdict, r.Reason = Unknown, "the run is inconclusive: "+strings.Join(unmet, "; ")
	}
	return r
}

// isUsable reports whether a granted lease was still valid, as far as its holder knew, when the acquire returned.
func isUsable(a *facts.Acquisition) bool {
	hasLapsed := a.BeliefWhy == facts.EndUntil || a.BeliefWhy == facts.EndLost
	return len(a.Belief) > 0 || !hasLapsed
}

// acquires counts successful acquires before the first fault, while one is active, and after the last. Without faults
// all count as before. A harmless fault beside others is neither the first nor the last.
func (f evidence) acquires() (before, during, after int) {
	faults := slices.DeleteFunc(slices.Clone(f.Faults), func(x facts.Fault) bool { return f.isHarmless(&x) })
	if len(faults) == 0 {
		faults = f.Faults
	}
	var active []facts.Interval
	for _, x := range faults {
		active = append(active, facts.Interval{From: x.Start, To: x.Stop})
	}
	active = facts.Joined(active)
	for _, a := range f.Holds() {
		switch {
		case len(active) == 0 || a.Done < active[0].From:
			before++
		case a.Done > active[len(active)-1].To:
			after++
		case meets(active, facts.Interval{From: a.Done, To: a.Done}):
			during++
		}
	}
	return before, during, after
}

// contended reports whether an acquire was refused, or had to wait, while another client
// believed that it held the lock. An acquire that reached no server does not count.
func (f evidence) contended() bool {
	type edge struct {
		t      int64
		client string
		holds  int // change in the client's number of holds
		asks   int
	}
	edges := map[string][]edge{}
	for _, a := range f.Acquisitions {
		if a.Code != facts.Unreachable {
			edges[a.Lock] = append(edges[a.Lock], edge{t: a.Invoked, client: a.Client, asks: 1}, edge{t: a.Done, client: a.Client, asks: -1})
		}
		for _, b := range a.Belief {
			edges[a.Lock] = append(edges[a.Lock], edge{t: b.From, client: a.Client, holds: 1}, edge{t: b.To, client: a.Client, holds: -1})
		}
	}
	for _, lock := range f.Locks {
		// At equal times, ends sort first: an acquire at the very end of a belief
		// is not contention.
		slices.SortStableFunc(edges[lock], func(x, y edge) int {
			return cmp.Or(cmp.Compare(x.t, y.t), cmp.Compare(x.holds+x.asks, y.holds+y.asks))
		})
		holds, asks := map[string]int{}, map[string]int{}
		allHolds, allAsks := 0, 0
		for _, e := range edges[lock] {
			holds[e.client] += e.holds
			asks[e.client] += e.asks
			allHolds += e.holds
			allAsks += e.asks
			if e.asks > 0 && allHolds > holds[e.client] || e.holds > 0 && allAsks > asks[e.client] {
				return true
			}
		}
	}
	return false
}

// faultHit reports whether a fault was active during a call or a hold.
func (f evidence) faultHit() bool {
	return slices.ContainsFunc(f.Acquisitions, func(a *facts.Acquisition) bool {
		end := a.Done
		if a.Held() {
			end = max(end, a.LastAct, a.BeliefEnd, a.ReleaseDone)
		}
		return len(f.Active(a.Invoked, end)) > 0
	})
}

// slowFault is the fraction of a TTL from which a fault counts as slow: half of a
// holder's usual work.
const slowFault = 8

// lateDataLoss finds a failover, or a restart without data, that outlasted a hold only because it
// was slow. Killing a container can take over a second on a busy machine:
//
//	0.0   c1 acquires
//	0.1   the failover begins
//	1.25  c1 finishes its work and releases
//	1.5   the replica is promoted, with no holder left to conflict with
func (f evidence) lateDataLoss() (what string, took int64, late bool) {
	events, holds := f.History.Events, f.Holds()
	for _, fault := range f.Faults {
		done := events[fault.StartIndex].T
		what, took = fault.Fault, done-fault.Start
		if stop := fault.StopIndex; stop >= 0 && events[stop].Nemesis.Took > 0 {
			what, done = "restart", fault.Stop
			took += events[stop].Nemesis.Took
		} else if what != "failover" {
			continue
		}
		if took >= int64(f.History.Header.TTL)/slowFault && slices.ContainsFunc(holds, func(a *facts.Acquisition) bool {
			return a.Done <= fault.Start && done-took < a.BeliefEnd && a.BeliefEnd < done
		}) {
			return what, took, true
		}
	}
	return "", 0, false
}

// answeredLate reports whether the server granted the lock at least one TTL before the acquire
// returned. A delay before the grant does not count, as when a lock sends another request first:
//
//	0    c1 draws a number from a counter; c1 is paused before it hears
//	15   c1 goes on, and is granted the lock now
func (f evidence) answeredLate(a *facts.Acquisition) bool {
	return slices.ContainsFunc(f.Keys.During(a), func(s *facts.Touch) bool {
		return s.Wrote() && a.Done-s.T >= int64(f.History.Header.TTL)
	})
}

// outlived reports whether a holder stayed in its critical section for more than one TTL after
// its lease began. Renewals do not matter: the scenario asks for a long critical section.
func (f evidence) outlived(a *facts.Acquisition) bool {
	return a.Held() && a.LastAct-a.LeaseStart > int64(f.History.Header.TTL)
}
