package judge

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

func TestSuspicionStandsOnlyWithEvidence(t *testing.T) {
	suspected := checker.Result{
		Name: checks.TTL, Verdict: checker.Violation, Applies: true, Kind: checker.NoTTL,
		Violations: []checker.Found{{Kind: checker.NoTTL, Summary: "The key never expires."}},
	}
	none := func(checker.Found) *checker.Shown { return nil }
	harm := func(checker.Found) *checker.Shown { return &checker.Shown{Check: checks.Liveness} }
	reopened, _ := Reopen(Run{Checks: []checker.Result{Confirm(suspected, none)}})
	for name, c := range map[string]struct {
		got  checker.Result
		want checker.Verdict
	}{
		"harm in a replay":      {Confirm(suspected, harm), checker.Violation},
		"no harm in a replay":   {Confirm(suspected, none), checker.Pass},
		"the replay failed":     {reopened.Checks[0], checker.Unknown},
		"harm without a replay": {ConfirmWithoutReplay(suspected, harm, ""), checker.Violation},
		"no evidence at all":    {ConfirmWithoutReplay(suspected, none, ""), checker.Unknown},
	} {
		if c.got.Verdict != c.want || len(c.got.Violations)+len(c.got.Remarks) != 1 {
			t.Errorf("%s: got %+v, want %s with one violation or remark", name, c.got, c.want)
		}
	}
}

func TestLateClientOfTestBinaryIsNoLeak(t *testing.T) {
	late := Run{Leaks: []string{"c1 did not exit"}}
	if got := InTestBinary(late, Conclude); Stand(got) != Failed || !strings.HasPrefix(got.Error, late.Leaks[0]) || got.Leaks != nil {
		t.Errorf("alone: %+v", got)
	}
	late.Checks = []checker.Result{{
		Name: checks.Exclusion, Verdict: checker.Violation, Applies: true, Kind: checker.Broken,
		Violations: []checker.Found{{Kind: checker.Broken, Severity: checks.Bug}},
	}}
	if got := InTestBinary(late, Conclude); Stand(got) != Surprise || got.Error != "" {
		t.Errorf("beside a bug: %+v", got)
	}
}
