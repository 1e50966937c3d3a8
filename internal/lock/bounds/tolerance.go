package bounds

import (
	"cmp"
	"context"
	"math/bits"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// restrictedTo returns the bounds without any other kind of fault, in the same deployment.
func (b Bounds) restrictedTo(faults ...Fault) Bounds {
	only := b
	if b.Failover.Lag > 0 {
		only.Topology = cmp.Or(b.Topology, cluster.Replicated)
	}
	for fault, remove := range map[Fault]func(){
		FaultLateMessage: func() { only.LateMessage = 0 },
		FaultPause:       func() { only.Pause = 0 },
		FaultClockStep:   func() { only.ClockStep = Step{} },
		FaultCutOff:      func() { only.CutOff = 0 },
		FaultCrash:       func() { only.Crash = Crash{} },
		FaultFailover:    func() { only.Failover = Failover{} },
	} {
		if !slices.Contains(faults, fault) {
			remove()
		}
	}
	return only
}

// faultSets returns every set of the kinds of fault that may strike one hold, smallest first.
func (b Bounds) faultSets() (sets [][]Fault) {
	kinds := b.faults()
	for members := range uint(1) << len(kinds) {
		if bits.OnesCount(members) > b.AtOnce {
			continue
		}
		var set []Fault
		for i, kind := range kinds {
			if members>>i&1 == 1 {
				set = append(set, kind)
			}
		}
		sets = append(sets, set)
	}
	slices.SortStableFunc(sets, func(a, b []Fault) int { return len(a) - len(b) })
	return sets
}

// MinimalWitnesses returns a witness for each set of kinds of fault that does a harm although no part of it does.
// If a set has no verdict, it also returns the reason.
func (s *Search) MinimalWitnesses(ctx context.Context, b Bounds, harm Harm) (witnesses []*Witness, unknown string) {
	_, b = s.lock.deploy(b)
	for _, set := range b.faultSets() {
		isPart := func(w *Witness) bool {
			return !slices.ContainsFunc(w.Faults, func(f Fault) bool { return !slices.Contains(set, f) })
		}
		if slices.ContainsFunc(witnesses, isPart) {
			continue
		}
		a := s.answerAbout(ctx, b.restrictedTo(set...), harm)
		if a.Verdict == Unsafe {
			witnesses = append(witnesses, a.Witness)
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
	return b.restrictedTo(map[Dimension]Fault{
		Pause: FaultPause, ClockStep: FaultClockStep, LateMessage: FaultLateMessage, CutOff: FaultCutOff,
		CrashDowntime: FaultCrash, FailoverLag: FaultFailover, FailoverDowntime: FaultFailover,
	}[d])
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
	isHarmful, nearMiss := s.Harmful(ctx, b.restrictedTo(), harm)
	if hasMinority := d.voters() > d.quorum(); hasMinority && (isHarmful || nearMiss != nil) {
		b.isMinorityPrompt = true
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
	t.IsMinorityPrompt, t.Slack = b.isMinorityPrompt, leastSlack.Seconds()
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
	b.isMinorityPrompt = t.IsMinorityPrompt
	return s.measureTolerance(ctx, b, harm, t.Bound)
}

// WitnessAt returns a run that does a harm if the bound of a tolerance has the given value, or nil.
func (s *Search) WitnessAt(ctx context.Context, b Bounds, harm Harm, t Tolerance, value float64) *Witness {
	b.isMinorityPrompt = t.IsMinorityPrompt
	return s.answerAbout(ctx, b.isolating(t.Bound).With(t.Bound, value), harm).Witness
}
