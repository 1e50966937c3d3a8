package reports

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
)

func TestExpectationsAreMentionedOnlyIfThereAreSome(t *testing.T) {
	broken := checker.Result{Name: checks.Exclusion, Applies: true, Verdict: checker.Violation, Kind: checker.Broken}
	passed := checker.Result{Name: checks.Exclusion, Applies: true, Verdict: checker.Pass}
	unknown := checker.Result{Name: checks.Liveness, Applies: true, Verdict: checker.Unknown}
	for want, run := range map[string]judge.Run{
		"VIOLATION, reproduced, ": {
			Seed: 1, Checks: []checker.Result{broken, unknown}, Expected: map[string]string{checks.Liveness: "unknown"},
		},
		"VIOLATION, NOT AS EXPECTED, exclusion: expected pass, got broken": {
			Seed: 1, Checks: []checker.Result{broken}, Expected: map[string]string{checks.Exclusion: "pass"},
		},
		"LEAK, reproduced, leak: a timer": {Seed: 1, Checks: []checker.Result{passed}, Leaks: []string{"a timer"}},
		"VIOLATION, found, ":              {Checks: []checker.Result{broken}},
	} {
		s := Tell(judge.Conclude(run), 0)
		if got := s.Word + ", " + s.Standing + ", " + strings.Join(s.Grounds, "; "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
