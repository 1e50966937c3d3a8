package holdfast

import "github.com/holdfast-io/holdfast/impl"

// What the ordinary test may spend. It is counted in runs and in the events of their
// histories, never in seconds, so that every machine plays the same runs. Events bound a
// lock whose waiters poll: a run of it has ten times as many as one of a lock that sleeps.
const (
	// defaultSeeds is how many runs each scenario gets, until it has had scenarioEvents.
	defaultSeeds   = 3
	scenarioEvents = 10_000
	// searchRuns is how many runs the search gets, until it has had searchEvents.
	searchRuns   = 300
	searchEvents = 500_000
)

// budgetOf is a number of events for a lock. Every request of a quorum lock goes to
// several nodes, and it gets twice as many.
func budgetOf(lock impl.Spec, events int) int {
	if lock.Quorum {
		return 2 * events
	}
	return events
}
