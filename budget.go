package holdfast

import "github.com/holdfast-io/holdfast/impl"

// What the ordinary test may spend. It is counted in runs and in their cost in events, never
// in seconds, so that every machine plays the same runs. The cost bounds a lock whose waiters
// poll, and one whose every run raises suspicions that have to be tried.
const (
	// defaultSeeds is how many runs each scenario gets, as far as those after the first
	// cost no more than scenarioCost.
	defaultSeeds = 3
	scenarioCost = 6_000
	// searchRuns is how many runs the search gets, as far as they cost no more than searchCost.
	searchRuns = 300
	searchCost = 400_000
)

// budgetOf is a cost for a lock. Every request of a quorum lock goes to several nodes, and it
// gets three times as much.
func budgetOf(lock impl.Spec, cost int) int {
	if lock.Quorum {
		return 3 * cost
	}
	return cost
}
