package draw

import (
	"slices"

	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// A tour is a short run in which each family strikes one hold, in a drawn order:
//
//	holds       ===  ===  ===    ===  ===
//	partition   ==
//	kill             =
//	pause                 ====
//
// A test passes only if every family has met a hold, and the other runs may take long to get there. The seed alone
// decides what a run is, so tours have seeds of their own: the multiples of this prime.
const tourSeedFactor = 999_999_937

// tourRounds are the rounds of a test that are tours. In the first, one fault may keep another from its hold.
var tourRounds = []int{1, 4}

func isTour(seed uint64) bool { return seed != 0 && seed%tourSeedFactor == 0 }

// tourSeed returns the seed of the tour that precedes the run with the given seed. JSON numbers can express it exactly.
func tourSeed(next uint64) uint64 {
	return tourSeedFactor * uint64(1+newSource(next, "tour").intN(1_000_000)) //nolint:gosec // it is positive
}

const (
	// tourStep is the time for each family, which is about one hold.
	tourStep milliTTLs = 500
	// tourEnd follows the last step. It leaves time for a grant after a fault that has cost a whole lease.
	tourEnd milliTTLs = 2000
)

func tourLength(families int) nemesis.Span { return (milliTTLs(families)*tourStep + tourEnd).span() }

// tour returns such a run, and the families that the world supports.
func tour(s *scenarios.Scenario, o Options) (*scenarios.Scenario, []family.Family) {
	g := newUsualGenerator(s, o)
	g.run.Coverage, g.target = history.Coverage{}, caller
	g.source = newSource(o.Seed, "faults")
	supported := slices.DeleteFunc(slices.Clone(o.Families), func(f family.Family) bool { return g.holdShapes(f) == nil })
	step := min(tourStep, g.length()/milliTTLs(len(supported)+1))
	for i, n := range g.rng.Perm(len(supported)) {
		granted := nemesis.Trigger{Op: history.Acquire, Type: history.OK, At: (milliTTLs(i) * step).span()}
		kind := pick(g, g.holdShapes(supported[n])...)
		g.run.Nemesis = append(g.run.Nemesis, g.incident(kind, granted, g.between(shortest, tourStep/2))...)
	}
	g.allowForRecovery()
	return g.run, supported
}

// holdShapes returns the supported shapes of a family that can start at a grant.
func (g *generator) holdShapes(f family.Family) (shapes []shape) {
	for _, s := range g.supportedShapes(f) {
		_, needsCall := s.needs.Fault.(nemesis.Cancel)
		if !needsCall && s.needs.When.Command == "" && s.longest != untilEnd {
			shapes = append(shapes, s)
		}
	}
	return shapes
}

// Possible returns the families that the runs of the test can have, if they are drawn with the options o.
func (t Test) Possible(o Options) (families []family.Family) {
	o.Families = t.Families
	switch {
	case !t.Bounds.IsZero():
		_, families = Within(t.Scenario, o, t.Bounds)
	case t.hasShortRuns():
		_, families = tour(t.Scenario, o)
	default:
		_, families = Long(t.Scenario, o)
	}
	return families
}
