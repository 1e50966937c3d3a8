package bounds

import (
	"cmp"
	"context"
	"time"
)

// MinimalWitnesses returns a witness for each set of kinds of fault that does a harm although no part of it does.
// If a set has no verdict, it also returns the reason.
func (s *Search) MinimalWitnesses(ctx context.Context, b Bounds, harm Harm) (witnesses []*Witness, unknown string) {
	_, b = s.lock.deploy(b)
	var harmful [][]Fault
	for _, set := range setsOf(b.faults(), b.AtOnce) {
		if containsAny(set, harmful) {
			continue
		}
		a := s.answerAbout(ctx, b.only(set...), harm)
		if a.Verdict == Unsafe {
			witnesses, harmful = append(witnesses, a.Witness), append(harmful, a.Witness.Faults)
		}
		unknown = cmp.Or(unknown, a.Reason)
	}
	return witnesses, unknown
}

func (s *Search) answerAbout(ctx context.Context, b Bounds, harm Harm) Answer {
	b.Harms = []Harm{harm}
	return s.Verdict(ctx, b).Answers[0]
}

// isolating returns the bounds with only the fault whose size is d, if d is one.
func (b Bounds) isolating(d Dimension) Bounds {
	for _, f := range b.faults() {
		if f.Dimension() == d || f == FaultFailover && d == FailoverLag {
			return b.only(f)
		}
	}
	return b.only()
}

// Tolerance is the limit of one bound without any other fault. Unlike a limit within all the bounds, it is still
// informative if another fault does the same harm.
type Tolerance struct {
	Limit
	// IsNone means that even the mildest value does harm.
	IsNone bool
	// IsMinorityPrompt means that the nodes whose votes the holder lacks refuse it at once, instead of staying silent.
	IsMinorityPrompt bool
	// Slack is how far two searches of one lock may differ.
	Slack float64
}

// leastSlack covers the resolution of a bisection, the rounding of a limit and the latencies of another seed.
const leastSlack = 50 * time.Millisecond

// Tolerances returns the tolerance of the work and of each fault of the bounds.
//
// A quorum lock may be harmed without any fault, by waiting for a silent minority. It then tolerates no fault at all,
// however much worse it gets, so each tolerance is also measured without that wait.
func (s *Search) Tolerances(ctx context.Context, b Bounds, harm Harm) []Tolerance {
	d, b := s.lock.deploy(b)
	all := s.measureTolerances(ctx, b, harm)
	isHarmful, nearMiss := s.Harmful(ctx, b.only(), harm)
	if hasMinority := d.voters() > d.quorum(); hasMinority && (isHarmful || nearMiss != nil) {
		b.minority = refusing
		all = append(all, s.measureTolerances(ctx, b, harm)...)
	}
	return all
}

func (s *Search) measureTolerances(ctx context.Context, b Bounds, harm Harm) (all []Tolerance) {
	for _, d := range b.Effective() {
		if d != TTL {
			all = append(all, s.measureTolerance(ctx, b, harm, d))
		}
	}
	return all
}

func (s *Search) measureTolerance(ctx context.Context, b Bounds, harm Harm, d Dimension) Tolerance {
	t := Tolerance{Limit: s.Limit(ctx, b.isolating(d), harm, d)}
	t.IsMinorityPrompt, t.Slack = b.minority == refusing, leastSlack.Seconds()
	if d == ClockRate { // a rate takes effect over one TTL
		t.Slack /= b.TTL.Seconds()
	}
	t.Slack += t.Value / 100
	if t.Status == LimitNone { // the limit has taken a near miss for a harm too
		isHarmful, nearMiss := s.Harmful(ctx, b.isolating(d), harm)
		t.IsNone = isHarmful || nearMiss != nil
	}
	return t
}

// Remeasure returns a tolerance of another search as this one finds it.
func (s *Search) Remeasure(ctx context.Context, b Bounds, harm Harm, t Tolerance) Tolerance {
	_, b = s.lock.deploy(b)
	if t.IsMinorityPrompt {
		b.minority = refusing
	}
	return s.measureTolerance(ctx, b, harm, t.Bound)
}

// WitnessAt returns a run that does a harm if the bound of a tolerance has the given value, or nil.
func (s *Search) WitnessAt(ctx context.Context, b Bounds, harm Harm, t Tolerance, value float64) *Witness {
	if t.IsMinorityPrompt {
		b.minority = refusing
	}
	return s.answerAbout(ctx, b.isolating(t.Bound).With(t.Bound, value), harm).Witness
}
