package harness

import "testing"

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

func TestAPubSubReconnectsReproducibly(t *testing.T) {
	histories := map[string]bool{}
	for range 3 {
		r := Run(t.Context(), Config{Scenario: parsed(t, lostTwice), Lock: entry(t, "pubsub"), Seed: 1})
		if r.Err != nil || r.Skipped != "" || len(r.Leaks) > 0 {
			t.Fatalf("it ended with %v, skipped %q, leaks %q", r.Err, r.Skipped, r.Leaks)
		}
		histories[r.History.SHA256()] = true
	}
	if len(histories) != 1 {
		t.Errorf("one seed gave %d histories", len(histories))
	}
}
