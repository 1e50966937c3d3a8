package confirm

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// Work outlasts the TTL, so holders overlap from the first hold on. Only later does a release delete a rival's key.
func TestOnlyAnEarlierSuspicionIsBehindAHarm(t *testing.T) {
	lock := flawed{steals: true}.spec()
	lock.Name = "mine"
	h := runs.Executor{}.Record(t.Context(), load(t, "slow-work"), lock, archive.Job{Seed: 1})
	blamed := map[string]bool{}
	for _, harm := range observedHarm(h) {
		if _, isSeen := blamed[harm.Kind]; !isSeen && harm.check == checks.Exclusion {
			blamed[harm.Kind] = slices.Contains(suspicionsBehind(h, harm), "ownership: foreign-delete")
		}
	}
	if isBlamed, isSeen := blamed[checker.Overrun]; !isSeen || isBlamed || !blamed[checker.Broken] {
		t.Errorf("the delete is behind %v, want only the broken lease", blamed)
	}
}

func TestUnrelatedHarmHasItsOwnTitle(t *testing.T) {
	for isUnrelated, want := range map[bool]string{false: checker.TooShort, true: checker.Broken} {
		shown := &checker.Shown{Check: checks.Exclusion, Kind: checker.Broken, Unrelated: isUnrelated}
		run := judge.Run{Checks: []checker.Result{{
			Name: checks.TTL, Kind: checker.TooShort, Applies: true, Verdict: checker.Violation,
			Violations: []checker.Found{{Kind: checker.TooShort, Severity: checks.Bug, Shown: shown}},
		}}}
		if got := judge.Causes(run); len(got) != 1 || got[0].Kind != want || got[0].Severity() != checks.Bug {
			t.Errorf("unrelated %v: the causes are %+v, want the bug %s", isUnrelated, got, want)
		}
	}
}
