package copies

import (
	"maps"
	"slices"
)

// fewest returns few runs that together have met all situations. It takes the run with the most new situations first.
func fewest(runs []staleRun, situationsOf func(staleRun) []situation) (chosen []staleRun) {
	left := make([]map[situation]bool, len(runs))
	for i, run := range runs {
		left[i] = map[situation]bool{}
		for _, met := range situationsOf(run) {
			left[i][met] = true
		}
	}
	for len(runs) > 0 {
		best := 0
		for i := range left {
			if len(left[i]) > len(left[best]) {
				best = i
			}
		}
		covered := maps.Clone(left[best])
		if len(covered) == 0 {
			break
		}
		chosen = append(chosen, runs[best])
		for _, set := range left {
			maps.DeleteFunc(set, func(met situation, _ bool) bool { return covered[met] })
		}
	}
	return chosen
}

// sample returns what a quick search repeats in place of [staleRuns.runs] and [staleRuns.late]. It has each situation
// only at its greatest lateness, so it may overlook a program that looks for a shorter window of time.
func (s *staleRuns) sample() (runs, late []staleRun) {
	greatest := map[situation]int{}
	for met := range s.seenLate {
		greatest[met.situation] = max(greatest[met.situation], met.magnitude)
	}
	all := func(run staleRun) []situation { return run.met }
	latest := func(run staleRun) []situation {
		return slices.DeleteFunc(slices.Clone(run.met), func(met situation) bool {
			magnitude, isLate := greatest[met]
			return !isLate || magnitude != run.magnitude
		})
	}
	return fewest(s.all, all), fewest(s.all, latest)
}
