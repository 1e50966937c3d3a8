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
	"github.com/holdfast-io/holdfast/internal/lock/auto"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/typical"
)

// TestNotifyingLocksAreNotAccused verifies that locks with transactions, blocking pops and messages run
// unmodified, and pass every scenario that can test them.
func TestNotifyingLocksAreNotAccused(t *testing.T) {
	// These locks neither extend a lease nor read the time of day.
	untestable := []string{"extend-too-late", "client-clock-ahead", "client-clock-back"}
	withEveryFeature := impl.Spec{WallClock: true, Abilities: []string{impl.AbilityExtend, impl.AbilityLost}}
	for name, c := range map[string]struct {
		build   impl.New
		unknown []string
	}{
		// No acquire of this lock returns after its lease has ended, which the scenario needs.
		"transaction": {transaction.New, slices.Concat(untestable, []string{"pause-during-acquire"})},
		"signal":      {signal.New, untestable},
		"pubsub":      {pubsub.New, untestable},
	} {
		for _, scenario := range auto.Survivable(withEveryFeature) {
			t.Run(name+"/"+scenario, func(t *testing.T) {
				want := checker.Pass
				if slices.Contains(c.unknown, scenario) {
					want = checker.Unknown
				}
				run, _ := runOnce(t, holdfast.Config{Scenarios: []string{scenario}, New: c.build}, scenario)
				if run.Verdict != want {
					t.Errorf("got %s, want %s: %s%q", run.Verdict, want, run.Error, run.Mismatches)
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
