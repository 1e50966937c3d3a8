//go:build !small

package explore

import "testing"

// TestAFaultMayMeetAConstructor: a lock that connects when it is built is built again after a
// fault, which is neither a finding nor a failed run.
func TestAFaultMayMeetAConstructor(t *testing.T) {
	f := explored(t, Exploration{Lock: "rueidislock", keep: causes("node stall at EVAL in acquire")})
	if f.Played < 10 || len(f.Failures)+f.Inconclusive > 0 {
		t.Errorf("%d runs: %d inconclusive, failures %q", f.Played, f.Inconclusive, f.Failures)
	}
}

// rueidislock has no fixed verdict, because a race between its goroutines occasionally loses a wake-up.
func TestAnInvalidationMayBeMissed(t *testing.T) {
	missed := func(p plan) bool { return p.faults[0].kind == wakeupMissed }
	if f := explored(t, Exploration{Lock: "rueidislock", keep: missed}); f.Played < 4 {
		t.Errorf("only %d runs of rueidislock miss an invalidation", f.Played)
	}
}
