package reports

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
)

func TestAStoredSuspicionFailsOnlyIfItShowsDamage(t *testing.T) {
	for message, want := range map[string]int{"": judge.ExitExpected, "sold twice": judge.ExitViolation} {
		stored := func(part int, result checker.Result) judge.Case {
			result.Applies = true
			run := judge.Run{Scenario: judge.SearchName, Lock: "shop", Checks: []checker.Result{result}}
			return judge.Case{Part: part, Scenario: run.Scenario, Lock: run.Lock, Run: new(judge.Conclude(run))}
		}
		found := checker.Found{Kind: "foreign-release", Severity: checks.Bug, Title: "a late release"}
		old := judge.Report{
			Suite: judge.Suite{Name: judge.ApplicationSuite, Runs: 1}, Shards: judge.Shards{Of: 1, Have: []int{1}},
			FailOn: checks.Bug, Mode: judge.ModeAuto, Schema: judge.ReportSchema,
			Cases: []judge.Case{
				stored(0, checker.Result{Name: checks.Assumptions, Verdict: checker.Pass}),
				stored(1, checker.Result{
					Name: judge.InvariantCheck, Verdict: checker.Violation, Kind: found.Kind, Reason: message,
					Violations: []checker.Found{found},
				}),
			},
		}
		var text strings.Builder
		if err := NewGate(&old).JSON(&text); err != nil {
			t.Fatal(err)
		}
		document := strings.Replace(text.String(), `"part": 1,`, `"part": 1, "suspected": true,`, 1)
		read, err := ReadGate(strings.NewReader(document))
		if err != nil {
			t.Fatal(err)
		}
		read.Evaluate()
		hasRemark := slices.Contains(read.Cases[0].OmittedCodes, judge.HarmlessMisuse)
		if read.ExitCode != want || hasRemark != (message == "") {
			t.Errorf("%q: got the exit code %d and %q, want %d", message, read.ExitCode, read.Cases[0].Omitted, want)
		}
	}
}
