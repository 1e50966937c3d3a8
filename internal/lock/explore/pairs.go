package explore

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
)

// batch is how many pairs are drawn at a time: enough to amortize starting the workers, and few
// enough to stay within the budget.
const batch = 400

// pairs runs pairs of faults, each of which the lock survives alone. The seed determines their
// sequence, and the budget how many run.
func (x *searcher) pairs(ctx context.Context, clean []plan) {
	if x.Runs > 0 { // use what the single faults left of the limit
		left := x.Runs - x.findings.Plans
		if left <= 0 {
			return
		}
		x.MostPairs = min(left, cmp.Or(x.MostPairs, left))
	}
	u := newPairSampler(clean, x.Seed)
	if x.Budget == 0 && x.MostPairs == 0 {
		return
	}
	whole := ctx
	if x.Budget > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, x.Budget)
		defer cancel()
		if x.Lasts != nil {
			x.Lasts(x.Budget)
		}
	}
	executed := 0
	for ctx.Err() == nil {
		n := batch
		if x.MostPairs > 0 {
			n = min(n, x.MostPairs-executed)
		}
		some := u.draw(n)
		if len(some) == 0 {
			return
		}
		executed += len(some)
		x.runAll(ctx, some)
	}
	if whole.Err() == nil {
		x.findings.Plans = x.findings.Played // pairs that the budget cut off do not count as planned
	}
}

// family returns the name of the base run that a plan varies.
func (p plan) family() string { return strings.TrimRight(p.scenario.Name, "-0123456789") }

// pairSampler draws pairs of faults. Two faults do more than either alone if the second meets the
// effect of the first: in the same hold, a moment later, and usually on another node. So it
// favors pairs that are close in time and on different nodes. All kinds of fault are equally
// likely, however many plans they have. For example:
//
//	c1 cut off from n3 as it asks      it holds n1 and n2, a bare quorum
//	n2 restarts without its data       n1 alone is left
//	c2 asks                            and is granted n2 and n3
type pairSampler struct {
	rng      *rand.Rand
	families []planFamily
	total    int
	seen     map[string]bool
}

// planFamily holds the plans of one base run, by kind of fault and in time order.
type planFamily struct {
	size   int
	kinds  []string
	byKind map[string][]plan
}

func newPairSampler(clean []plan, seed uint64) *pairSampler {
	u := &pairSampler{rng: rand.New(rand.NewPCG(seed, 0x6a09e667f3bcc909)), seen: map[string]bool{}}
	byName := map[string]*planFamily{}
	for _, p := range clean {
		name := p.family()
		if strings.HasSuffix(name, "-impatient") || len(p.faults) != 1 {
			continue
		}
		if byName[name] == nil {
			byName[name] = &planFamily{byKind: map[string][]plan{}}
		}
		b, kind := byName[name], p.faults[0].kind
		b.size++
		b.byKind[kind] = append(b.byKind[kind], p)
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		b := byName[name]
		b.kinds = slices.Sorted(maps.Keys(b.byKind))
		for _, kind := range b.kinds {
			slices.SortStableFunc(b.byKind[kind], func(a, b plan) int { return cmp.Compare(a.lastPoint(), b.lastPoint()) })
		}
		u.families = append(u.families, *b)
		u.total += b.size
	}
	return u
}

// tries is the number of attempts per pair after which the sampler counts as exhausted.
const tries = 50

// draw returns up to n new pairs.
func (u *pairSampler) draw(n int) []plan {
	var out []plan
	for i := 0; len(out) < n && i < tries*n && u.total > 1; i++ {
		if p, ok := u.pair(); ok {
			out = append(out, p)
		}
	}
	return out
}

// sameNode is the probability that a pair on one node is kept.
const sameNode = 0.3

// pair draws one pair. It returns false for a duplicate or a rejected pair.
func (u *pairSampler) pair() (plan, bool) {
	b := u.family()
	some := b.byKind[b.kinds[u.rng.IntN(len(b.kinds))]]
	a := some[u.rng.IntN(len(some))]
	c := u.near(a, b.byKind[b.kinds[u.rng.IntN(len(b.kinds))]])
	first, second := a.faults[0], c.faults[0]
	if first.at.at > second.at.at {
		first, second = second, first
	}
	key := a.family() + " " + first.describe() + ", " + second.describe()
	switch {
	case first.at.at == second.at.at, u.seen[key]:
		return plan{}, false
	case first.at.node != "" && first.at.node == second.at.node && u.rng.Float64() > sameNode:
		return plan{}, false
	}
	u.seen[key] = true
	base := *a.base
	base.Name = a.family() + "-pair"
	p := newPlan(&base, first, second)
	p.ttl = a.ttl
	return p, true
}

func (u *pairSampler) family() planFamily {
	n := u.rng.IntN(u.total)
	for _, b := range u.families {
		if n -= b.size; n < 0 {
			return b
		}
	}
	return u.families[len(u.families)-1]
}

// nearness sets the mean distance to a plan's partner: 1/nearness of the plans of that kind. A base
// run has about four holds.
const nearness = 8

// near draws a plan that is likely to be close in time to another.
func (u *pairSampler) near(to plan, from []plan) plan {
	at := sort.Search(len(from), func(i int) bool { return from[i].lastPoint() >= to.lastPoint() })
	step := int(u.rng.ExpFloat64() * max(2, float64(len(from))/nearness))
	if u.rng.IntN(2) == 0 {
		step = -step
	}
	return from[min(max(at+step, 0), len(from)-1)]
}
