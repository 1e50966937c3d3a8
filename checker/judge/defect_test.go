package judge

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

func TestClockIsBlamedOnlyIfTheDefectNeedsIt(t *testing.T) {
	plain := checks.Describe(checks.Ownership, checker.SharedToken).Title
	defect := func(title, scenario string, v checker.Found) Defect {
		return Defect{Severity: checks.Bug, Check: checks.Ownership, Kind: checker.SharedToken, Title: title, Fix: title, Scenarios: []string{scenario}, Violation: v}
	}
	for fault, want := range map[string]string{"": plain + " in other", "pause": plain + " in other", "client-clock": "clock in jump"} {
		title := plain
		if fault == "client-clock" {
			title = "clock"
		}
		got := mergeDefects([]Defect{
			defect("clock", "jump", checker.Found{ClientClock: true, Fault: "client-clock"}),
			defect(title, "other", checker.Found{Fault: fault, ClientClock: title == "clock"}),
		})
		if len(got) != 1 || got[0].Title+" in "+got[0].Scenarios[0] != want || got[0].Fix != got[0].Title {
			t.Errorf("beside the fault %q: %+v, want %s", fault, got, want)
		}
	}
}

func TestFailingFastIsNoEffectOfALeftKey(t *testing.T) {
	for exemption, want := range map[string]int{"until-expiry": 1, "fails-fast": 2} {
		got := mergeDefects([]Defect{
			{Severity: checks.Availability, Check: checks.Orphans, Kind: checker.Orphan, Title: "a key is left"},
			{Severity: checks.Availability, Check: checks.Liveness, Kind: checker.NoGrant, Title: exemption, Violation: checker.Found{Exemption: exemption}},
		})
		if len(got) != want {
			t.Errorf("%s: %d defects, want %d", exemption, len(got), want)
		}
	}
}

func TestDefectInCalmIsNoEffectOfOneThatNeedsAFault(t *testing.T) {
	title := func(check, kind string) string { return checks.Describe(check, kind).Title }
	for scenario, want := range map[string]int{"slow-work": 1, calmScenario: 2} {
		got := mergeDefects([]Defect{
			{Severity: checks.Bug, Check: checks.Ownership, Kind: checker.StaleRelease, Title: "stale", Scenarios: []string{"pause"}, Effects: []string{"lease: never-there"}},
			{Severity: checks.Bug, Check: checks.Lease, Kind: checker.NeverThere, Title: title(checks.Lease, checker.NeverThere), Scenarios: []string{scenario}},
		})
		if len(got) != want {
			t.Errorf("%s: %d defects, want %d", scenario, len(got), want)
		}
	}
}

func TestAFailedRenewalIsBlamedOnlyIfTheDefectNeedsIt(t *testing.T) {
	plain := checks.Describe(checks.Renewal, checker.Stopped).Title
	defect := func(title, scenario string) Defect {
		return Defect{Severity: checks.Bug, Check: checks.Renewal, Kind: checker.Stopped, Title: title, Scenarios: []string{scenario}, Violation: checker.Found{Title: title}}
	}
	for _, title := range []string{plain, titleFailedRenewal} {
		got := mergeDefects([]Defect{defect(titleFailedRenewal, "partition"), defect(title, "other")})
		if len(got) != 1 || got[0].Title != title {
			t.Errorf("beside %q: %+v", title, got)
		}
	}
}
