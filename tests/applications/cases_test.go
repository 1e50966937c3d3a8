package applications

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

// eachCase runs a subtest for each program that is easy to misjudge.
func eachCase(t *testing.T, test func(*testing.T, incidents.Case)) {
	cases, err := incidents.LoadCases(root)
	if err != nil || len(cases) == 0 {
		t.Fatalf("%d cases: %v", len(cases), err)
	}
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			if c.Server == "" {
				t.Parallel()
			}
			test(t, c)
		})
	}
}

func caseRecording(c incidents.Case) string { return "verdicts/" + c.Name }

// wantVerdict compares the result of a case's plan with the case's labels.
func wantVerdict(t *testing.T, c incidents.Case, r result) {
	t.Helper()
	var cause, line string
	text := fmt.Sprint(r.report.NotTested)
	if len(r.findings) > 0 {
		v := r.findings[0].Violation()
		cause, line = v.Cause, strings.Join(v.Calls, " ")
		text += v.Summary
	}
	if r.report.ExitCode != c.Exit || cause != c.Cause || line != c.Line || !strings.Contains(text, c.Prints) {
		t.Errorf("got exit code %d, cause %q at %q and the text %s\nwant %d, %q at %q and %q",
			r.report.ExitCode, cause, line, text, c.Exit, c.Cause, c.Line, c.Prints)
	}
}

func TestStoredVerdicts(t *testing.T) {
	eachCase(t, func(t *testing.T, c incidents.Case) {
		stored := readRecording(t, caseRecording(c))
		wantSummary(t, caseRecording(c), stored)
		wantVerdict(t, c, runWitness(t, c.Pair(), c.Command, replaying(stored.Broken)))
	})
}
