//go:build integration

package goapi

import (
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/pubsub"
	"github.com/holdfast-io/holdfast/impl/signal"
	"github.com/holdfast-io/holdfast/impl/transaction"
	"github.com/holdfast-io/holdfast/scenarios"
)

// TestNotifyingLocksAreNotAccused verifies that locks with transactions, blocking pops and messages run
// unmodified, and are not accused.
func TestNotifyingLocksAreNotAccused(t *testing.T) {
	for name, build := range map[string]impl.New{"transaction": transaction.New, "signal": signal.New, "pubsub": pubsub.New} {
		for _, scenario := range scenarios.LeaseSuite() {
			t.Run(name+"/"+scenario, func(t *testing.T) {
				if got := violations(t, holdfast.Config{Scenarios: []string{scenario}, New: build}); len(got) != 0 {
					t.Errorf("accused of %v", got)
				}
			})
		}
	}
}
