package bounds

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Cause is a smallest set of faults that does harm. It needs none of the other kinds of fault.
type Cause struct {
	// Faults is empty if the harm needs none.
	Faults []Fault `json:"faults"`
	// Wait is how long the acquire waits for a silent node, if the harm needs that silence. A renewal may wait too.
	Wait  time.Duration `json:"wait_ns,omitempty"`
	Harms []Harm        `json:"harms"`
	// Witness shows the last of the harms.
	Witness *Witness `json:"witness"`
	// Limit is where this cause ends if no other fault adds to it: the size of its only fault, or the work if it has
	// none. It may be nil.
	Limit *Limit `json:"limit,omitempty"`

	// plans has a plan for each harm.
	plans []plan
}

// Heading names the faults and the harms.
func (c Cause) Heading() string {
	var parts, harms []string
	if c.Wait > 0 {
		parts = append(parts, "waiting for a silent node")
	}
	for _, f := range c.Faults {
		parts = append(parts, "a "+f.label())
	}
	if len(parts) == 0 {
		parts = append(parts, "no fault at all")
	}
	for _, harm := range c.Harms {
		harms = append(harms, harm.Label())
	}
	return fmt.Sprintf("%s (%s)", joinWithAnd(parts), strings.Join(harms, ", "))
}

func (f Fault) label() string {
	if f == FaultCrash || f == FaultFailover {
		return string(f)
	}
	return f.Dimension().Label()
}

// End returns a sentence about the limit of the cause, or "".
func (c Cause) End() string {
	if c.Limit == nil {
		return ""
	}
	return fmt.Sprintf("On its own, this does no harm if the %s is %s.", c.Limit.Bound.Label(), c.Limit.Phrase())
}

// AddCauses adds every independent cause of the harms that a result has.
//
// A lock may wait long for a node that it does not need, and then has less of its lease left for any fault. That wait
// is a cause of its own. So the other causes are searched without it, and then removed:
//
//	nodes refuse at once    a pause of 12s does harm, and one of 5s does not
//	a node is silent        that pause of 5s does harm, because the acquire has waited for 5s
func (s *Search) AddCauses(ctx context.Context, r *Result) {
	defer s.account(ctx, r, s.runs)
	sc, calm, err := s.calm(ctx, r.Bounds, freeLock)
	if err != nil || r.Verdict != Unsafe {
		return
	}
	wait := sc.waitForMinority(calm).Round(grain)
	if wait < r.Bounds.TTL/10 {
		wait = 0
	}
	for _, a := range r.Answers {
		if a.Verdict == Unsafe {
			c := causeSearch{Search: s, result: r, harm: a.Harm}
			c.run(ctx, wait)
		}
	}
	slices.SortStableFunc(r.Causes, func(x, y Cause) int { return x.conditions() - y.conditions() })
}

// conditions returns the number of things that must come together.
func (c Cause) conditions() int {
	if c.Wait > 0 {
		return len(c.Faults) + 1
	}
	return len(c.Faults)
}

// causeSearch is the search for the causes of one harm.
type causeSearch struct {
	*Search
	result *Result
	harm   Harm
}

func (c causeSearch) run(ctx context.Context, wait time.Duration) {
	b := c.result.Bounds
	if wait > 0 {
		b.minority = refusing
	}
	// harmful has the sets that no further cause may contain, and milder the bounds at which the causes have ended.
	var harmful [][]Fault
	milder := c.result.Bounds
	for _, set := range setsOf(b.faults(), b.AtOnce) {
		if containsAny(set, harmful) {
			continue
		}
		cause, ok := c.try(ctx, b, set, 0)
		switch {
		case !ok:
		case len(set) == 0 && cause.Limit != nil: // such work would hide every other cause
			b = b.With(Work, cause.Limit.Value/2)
			milder.Work = b.Work
		case cause.Limit != nil:
			milder = milder.With(cause.Limit.Bound, cause.Limit.Value)
			fallthrough
		default:
			harmful = append(harmful, set)
		}
	}
	if wait == 0 {
		return
	}
	for _, set := range setsOf(b.faults(), b.AtOnce) {
		hasEnded := len(set) == 1 && milder.Get(set[0].Dimension()) != b.Get(set[0].Dimension())
		if containsAny(set, harmful) && !hasEnded {
			continue
		}
		if _, ok := c.try(ctx, milder, set, wait); ok {
			return
		}
	}
}

// try searches one set of faults, and adds it to the result if it does the harm.
func (c causeSearch) try(ctx context.Context, b Bounds, set []Fault, wait time.Duration) (Cause, bool) {
	b = b.only(set...)
	cause := Cause{Faults: set, Wait: wait, Harms: []Harm{c.harm}}
	found, err := c.findHarm(ctx, b, c.harm)
	// Fewer faults may have been too close to their limit for a verdict, or beyond it only with less work.
	isCause := found.isHarm() && len(found.plan.placements) == len(set)
	if isCause {
		cause.plans = []plan{found.plan}
		cause.Witness, err = c.witness(ctx, found, c.harm)
	}
	if err != nil && ctx.Err() == nil {
		c.result.addGap("a cause may be missing, because " + reasonOf(ctx, err))
	}
	if err != nil || !isCause {
		return cause, false
	}
	if len(set) <= 1 {
		d := Work
		if len(set) == 1 {
			d = set[0].Dimension()
		}
		if limit := c.Limit(ctx, b, c.harm, d); limit.Status == LimitFound {
			cause.Limit = &limit
		}
	}
	c.result.addCause(cause)
	return cause, true
}

// addCause adds a cause of one harm. If the same faults do another harm, they are one cause.
func (r *Result) addCause(c Cause) {
	i := slices.IndexFunc(r.Causes, func(x Cause) bool { return x.Wait == c.Wait && slices.Equal(x.Faults, c.Faults) })
	if i < 0 {
		r.Causes = append(r.Causes, c)
		return
	}
	known := &r.Causes[i]
	known.Harms, known.plans = append(known.Harms, c.Harms...), append(known.plans, c.plans...)
	known.Witness = c.Witness
	if known.Limit == nil || c.Limit == nil {
		known.Limit = nil
		return
	}
	known.Limit = new(stricter(*known.Limit, *c.Limit))
}

// setsOf returns the subsets of at most the given size, the smaller ones first.
func setsOf[T any](all []T, most int) [][]T {
	sets := [][]T{{}}
	for _, item := range all {
		for _, set := range sets {
			if len(set) < most {
				sets = append(sets, append(slices.Clone(set), item))
			}
		}
	}
	slices.SortStableFunc(sets, func(x, y []T) int { return len(x) - len(y) })
	return sets
}

// containsAny reports whether a set has all faults of one of the others.
func containsAny(set []Fault, others [][]Fault) bool {
	isMissing := func(f Fault) bool { return !slices.Contains(set, f) }
	return slices.ContainsFunc(others, func(other []Fault) bool { return !slices.ContainsFunc(other, isMissing) })
}
