//go:build integration

package goapi

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/pubsub"
	"github.com/holdfast-io/holdfast/impl/signal"
	"github.com/holdfast-io/holdfast/impl/transaction"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/typical"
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

func TestLongWorkIsExtendedWithoutARenewer(t *testing.T) {
	entries := typical.Entries()
	extended := entries[slices.IndexFunc(entries, func(e known.Entry) bool { return e.Name == "extended lease" })]
	for _, name := range []string{"slow-work", "partition-holder", "renewal-blip", "rough-weather"} {
		run, _ := runOnce(t, extended.Config, name)
		updates := run.Checks[slices.IndexFunc(run.Checks, func(r checker.Result) bool { return r.Name == "updates" })]
		if updates.Verdict != checker.Pass || updates.Figures["writes"] == 0 {
			t.Errorf("%s: updates is %s: %s", name, updates.Verdict, updates.Reason)
		}
	}
}
