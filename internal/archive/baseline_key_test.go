package archive

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
)

// reportOfKeys returns the report of a search that has found a foreign release under each of some locks.
func reportOfKeys(baseline *Baseline, keys ...string) *judge.Report {
	r := &judge.Report{
		Suite: judge.Suite{Name: judge.ApplicationSuite}, Mode: judge.ModeAuto, FailOn: checks.Bug,
		Baseline: &judge.Baseline{Findings: baseline.Findings},
	}
	const cause = "foreign-release"
	for i, key := range keys {
		run := judge.Conclude(judge.Run{
			Lock: "job.py", Scenario: "explore: pause", Expected: map[string]string{},
			Checks: []checker.Result{{
				Name: judge.InvariantCheck, Verdict: checker.Violation, Applies: true, Kind: cause,
				Violations: []checker.Found{{Kind: cause, Cause: cause, Key: key, Severity: checks.Bug, Title: cause}},
			}},
		})
		r.Cases = append(r.Cases, judge.Case{Part: i + 1, Lock: run.Lock, Scenario: run.Scenario, Run: &run})
	}
	r.Evaluate()
	return r
}

func TestAnEntryAcceptsItsCauseOnlyUnderItsLock(t *testing.T) {
	check := func(name string, b *Baseline, want int, keys ...string) {
		t.Helper()
		if got := reportOfKeys(b, keys...).ExitCode; got != want {
			t.Errorf("%s %+v with findings under %q: exit code %d, want %d", name, b.Findings, keys, got, want)
		}
	}
	old := &Baseline{Findings: []judge.Finding{
		found("job.py, explore: pause, invariant, foreign-release, foreign-release"),
	}}
	check("an entry without a key", old, judge.ExitExpected, "stock", "orders")
	for name, b := range map[string]*Baseline{"a new baseline": {}, "an updated baseline": old} {
		b = b.Updated(reportOfKeys(b, "stock"))
		check(name, b, judge.ExitExpected, "stock")
		check(name, b, judge.ExitViolation, "stock", "orders")
		check(name, b.Updated(reportOfKeys(b, "stock", "orders")), judge.ExitExpected, "stock", "orders")
	}
}
