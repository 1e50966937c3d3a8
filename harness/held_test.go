package harness

import (
	"strings"
	"testing"
)

// lostTwice first drops a subscriber's connection and then cuts its link. go-redis redials while holding a
// mutex, which the lock needs in order to unsubscribe.
const lostTwice = `
name: lost-twice
about: A waiter loses its connection, and then its link.
source: https://redis.io/docs/latest/develop/interact/pubsub/
topology: single
clients: 2
workload: {hold: 0.9ttl, stagger: 0.1ttl}
length: 3ttl
nemesis:
  - when: {at: 0.3ttl}
    cut: {from: [c2], to: [n1], mode: reset}
    for: 0.001ttl
  - when: {at: 0.302ttl}
    cut: {from: [c2], to: [n1]}
    for: 1.5ttl
coverage: {acquires-during: 1}
`

// A mutex that is held across a network call is not reported as a hang.
func TestAMutexOverANetworkCall(t *testing.T) {
	r := Run(t.Context(), Config{Scenario: parsed(t, lostTwice), Lock: entry(t, "pubsub"), Seed: 1})
	if !strings.Contains(r.Skipped, "a goroutine waits for a mutex") {
		t.Errorf("it ended with %v, skipped %q", r.Err, r.Skipped)
	}
}
