//go:build !small

package judge_test

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// TestTheLengthOfAFault runs a lock whose renewal comes too late after one TTL, whatever the fault.
func TestTheLengthOfAFault(t *testing.T) {
	const (
		noLength = -1
		pause    = inHold + "pause: {client: c2}, for: 0.3ttl}"
	)
	for faults, want := range map[string]float64{
		pause: 0.3,
		pause + ", " + inHold + "cut: {from: [c2], to: [n1], mode: reset}, for: 0.6ttl}": 0.6,
		pause + ", {when: {at: 1.9ttl}, flush: {node: n1}}":                              0.3,
		inHold + "delay: {from: [c2], to: [n1], by: 0.01ttl}, for: 0.8ttl}":              0.01,
		pause + ", " + tinyStep: noLength,
	} {
		run, _ := simulate(t, lateRenewer, longWork, faults)
		got := float64(noLength)
		if length := firstOf(t, run.Checks, checks.Renewal).FaultTTLs; length != nil {
			got = *length
		}
		if got != want {
			t.Errorf("%s: got %v TTL, want %v", faults, got, want)
		}
	}
}
