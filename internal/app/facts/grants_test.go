package facts

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A reentrant lock sets its TTL again a moment after the acquire. Later reads see that, rounded either way.
func TestAReadOfTheTTLIsNoRenewal(t *testing.T) {
	var h Hold
	observe := func(a trace.Access) { h.addLease(a.At, a.Deadline()) }
	observe(trace.Access{PTTL: 30_000})
	observe(trace.Access{At: 1900 * time.Microsecond, PTTL: 30_000})
	observe(trace.Access{At: 20*time.Second + 500*time.Microsecond, PTTL: 10_002})
	if h.IsRenewed() {
		t.Errorf("after a read, the leases are %v", h.Leases)
	}
	observe(trace.Access{At: 21 * time.Second, PTTL: 30_000})
	if !h.IsRenewed() {
		t.Errorf("after a renewal, the leases are %v", h.Leases)
	}
}
