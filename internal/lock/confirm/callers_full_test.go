//go:build !small

package confirm

import (
	"testing"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/thirdparty/rueidislock"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
	"github.com/holdfast-io/holdfast/scenarios"
)

// uncontended loads a scenario with a single client, for rueidislock. The library's goroutines race after
// every refused attempt, so only its runs without contention are reproducible.
func uncontended(t *testing.T, scenario string) *scenarios.Scenario {
	t.Helper()
	if race.Enabled {
		needs.NotApplicable(t, "the race detector randomizes the order of a library's goroutines")
	}
	s := load(t, scenario)
	s.Clients = 1
	return s
}

func TestCommandsOnALibrarysOwnGoroutineHaveTheLineThatWaits(t *testing.T) {
	_, o, err := replay(t, uncontended(t, "slow-work"), rueidislock.New)
	if err != nil || len(o.senders) > 0 || len(o.stacks) == 0 {
		t.Fatalf("error %v, origins %+v", err, o)
	}
	for _, stack := range o.stacks {
		if stack[0].File != "rueidis/rueidislock/lock.go" {
			t.Errorf("the stack is %v", stack)
		}
	}
}

// In partition-holder no two runs are alike: the library draws its pause before a retry from math/rand/v2.
func TestTheHistoryOfALibraryStaysAsItIs(t *testing.T) {
	checkHistoryStays(t, uncontended(t, "pause-during-acquire"), impl.Spec{Name: "rueidislock", New: rueidislock.New})
}
