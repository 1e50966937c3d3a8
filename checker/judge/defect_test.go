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

func TestOneBugDoesNotHideAnother(t *testing.T) {
	defect := func(check, kind, fix string) Defect {
		title := checks.Describe(check, kind).Title
		return Defect{Severity: checks.Bug, Check: check, Kind: kind, Title: title, Fix: fix, Scenarios: []string{kind}}
	}
	overlap := defect(checks.Exclusion, checker.Broken, "")
	gap, unnoticed := defect(checks.Continuity, "gap", ""), defect(checks.LossNotice, checker.NoNotice, "")
	for name, c := range map[string]struct {
		kind  string
		other Defect
		want  int
	}{
		"a delete, and an extension of a lost lease": {checker.StaleRelease, gap, 2},
		"a delete, and no notice":                    {checker.ForeignDelete, unnoticed, 2},
		"a renewal that overwrites, and no notice":   {checker.ForeignOverwrite, unnoticed, 1},
		"a delete, and two holders":                  {checker.ForeignDelete, overlap, 1},
		"a delete, and an error taken for a grant": {
			checker.StaleRelease, defect(checks.Lease, checker.NeverThere, "Return the error."), 2,
		},
	} {
		first := defect(checks.Ownership, c.kind, "")
		first.Effects = []string{c.other.Name()}
		if got := mergeDefects([]Defect{first, c.other}); len(got) != c.want {
			t.Errorf("%s: %d defects, want %d", name, len(got), c.want)
		}
	}
}

func TestADefectIsShownWithoutAFaultIfItNeedsNone(t *testing.T) {
	defect := func(scenario, fault string, part int) Defect {
		return Defect{
			Severity: checks.Bug, Check: checks.Liveness, Kind: checker.Deadlock, Title: "deadlock", Part: part,
			Scenarios: []string{scenario}, Violation: checker.Found{Fault: fault},
		}
	}
	got := mergeDefects([]Defect{defect("pause-at-work", "pause", 0), defect("a plan without faults", "", 1)})
	if len(got) != 1 || got[0].Violation.Fault != "" {
		t.Errorf("got %+v", got)
	}
}
