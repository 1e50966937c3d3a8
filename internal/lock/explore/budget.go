package explore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
)

// priorityFaults are the faults behind nearly all failures of real locks. They are tried before
// the others, at every kind of step.
var priorityFaults = []string{
	cutAfter, cutBefore, wakeupMissed, clientPause, clientCrash, "cut off from a minority",
	nodeStall, "error replies", deletedKeys, "clock jump forward", "clock jump back",
	connectionReset, cutOffFromAll, leaderStall, leaderRestart,
}

// sureRuns is how many of the highest-priority runs execute whatever they cost. Their average cost
// decides how many more fit the budget.
const sureRuns = 100

// runPlanned runs the plans that the classes and the bounds select, and returns those that the
// lock survived.
func (x *searcher) runPlanned(ctx context.Context, all []plan) []plan {
	if x.Params {
		all = append(all, x.params()...)
	}
	x.findings.Classes = classify(all)
	plans := all
	if x.Runs > 0 || x.PerClass > 0 {
		plans, _ = prioritize(all, len(all))
	}
	if x.PerClass > 0 {
		plans = firstOfEachClass(plans, x.PerClass)
	}
	sure := len(plans)
	if x.Runs > 0 {
		plans = plans[:min(len(plans), max(0, x.Runs-x.findings.Plans))]
		sure = len(plans)
		if x.Cost > 0 {
			sure = min(sure, max(0, sureRuns-x.findings.Plans))
		}
	}
	clean := x.runAll(ctx, plans[:sure])
	room := (x.Cost - x.spent) * x.findings.Played / max(x.spent, 1)
	more := plans[sure:min(sure+max(0, room), len(plans))]
	clean = append(clean, x.runAll(ctx, more)...)
	x.findings.Left += len(all) - sure - len(more)
	x.findings.ClassesRun = len(x.classesRun)
	return clean
}

// long is the duration, in TTLs, from which a fault outlasts a lease.
const long = 1

// planBucket holds the plans with one kind and length of fault, at one kind of step, in one base
// run. They differ only in the injection point, and usually have the same effect.
type planBucket struct {
	rank  int
	plans []plan
}

// prioritize chooses up to most plans, and counts those left out. It takes one from every bucket
// before a second from any, at an injection point far from the previous one:
//
//	round 1   the priority faults at every kind of step, in calm runs
//	          the other faults, lengths and base runs
//	round 2   the same at another injection point
//	...
func prioritize(plans []plan, most int) (kept []plan, left int) {
	most = max(most, 0)
	ways := bucketsOf(plans)
	for round := 0; len(kept) < min(most, len(plans)); round++ {
		for _, w := range ways {
			if round < len(w.plans) && len(kept) < most {
				kept = append(kept, w.plans[round])
			}
		}
	}
	return kept, len(plans) - len(kept)
}

// bucketsOf groups plans into buckets, highest priority first. Within a priority the faults are
// interleaved, so that a small budget sees them all.
func bucketsOf(plans []plan) []*planBucket {
	byKey := map[string]*planBucket{}
	turns := map[string]int{} // buckets so far with each kind of fault
	var out []*planBucket
	for _, p := range plans {
		b := p.faults[0]
		key := fmt.Sprintf("%s %v %v %s", p.cause(), b.size, p.ttl, p.family())
		w := byKey[key]
		if w == nil || p.staged { // each staged plan is unique
			kind := fmt.Sprint(b.kind, b.size, p.family())
			w = &planBucket{rank: rank(p)*maxTurns + min(turns[kind], maxTurns-1)}
			turns[kind]++
			byKey[key] = w
			out = append(out, w)
		}
		w.plans = append(w.plans, p)
	}
	slices.SortStableFunc(out, func(a, b *planBucket) int { return cmp.Compare(a.rank, b.rank) })
	for _, w := range out {
		w.plans = spreadPlans(w.plans)
	}
	return out
}

// spreadPlans orders the plans of a bucket so that the first few are far apart in time. Script
// cache misses come last, since they have no effect and are sent again.
func spreadPlans(plans []plan) []plan {
	var done, unknown, out []plan
	for _, p := range plans {
		if b := p.faults[0]; b.at.cmd != "" && !b.at.fires {
			unknown = append(unknown, p)
		} else {
			done = append(done, p)
		}
	}
	for _, some := range [][]plan{done, unknown} {
		for _, i := range spread(len(some)) {
			out = append(out, some[i])
		}
	}
	return out
}

// maxTurns exceeds the number of kinds of step in any lock.
const maxTurns = 1000

// rank returns 0 for the highest priority, 1 for other faults that outlast a lease or have no
// duration, and 2 for the rest.
func rank(p plan) int {
	b := p.faults[0]
	decisive := b.size == 0 || b.size >= long
	isLostWrite := p.usual && b.kind == cutAfter && b.at.mayWrite
	switch {
	case b.at.isRequest && !isLostWrite: // a short search on a store is mostly for the faults of links and servers
		return 2
	case p.staged, decisive && p.usual && slices.Contains(priorityFaults, b.kind):
		return 0
	case decisive:
		return 1
	}
	return 2
}
