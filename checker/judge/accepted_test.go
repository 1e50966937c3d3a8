package judge

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// triggered returns a run with one violation, as for [runOf], and kinds of fault.
func triggered(scenario, result string, triggers ...string) *Run {
	r := runOf(scenario, result)
	r.Triggers = triggers
	return r
}

func strictGate(baseline []Finding, runs ...*Run) *Report {
	return evaluated(Report{Mode: ModeAuto, FailOn: checks.Limit, Baseline: accepting(baseline...)}, runs...)
}

func TestABaselineAcceptsADefect(t *testing.T) {
	const blocked, deletes, left = "liveness no-grant", "ownership foreign-delete", "orphans orphan until-expiry"
	const plan = SearchPrefix + "another plan"
	entries := strictGate(nil,
		triggered("holder-dies", blocked, triggerCrash), triggered("rough-weather", blocked, triggerCrash, triggerError),
		triggered("pause-at-work", deletes, triggerDelay), triggered("node-stall", left, triggerDelay),
	).Acceptable()
	text, _ := json.Marshal(entries)
	var stored []Finding
	if err := json.Unmarshal(text, &stored); err != nil || len(stored) != 3 || !slices.Equal(stored, entries) {
		t.Fatalf("want one entry for each of three defects, got %s (%v)", text, err)
	}
	otherLock := triggered(plan, blocked, triggerCrash)
	otherLock.Lock = "other"
	for name, c := range map[string]struct {
		run  *Run
		want int
	}{
		"another plan":                      {triggered(plan, blocked, triggerCrash), ExitExpected},
		"a further fault":                   {triggered(plan, blocked, triggerCrash, triggerDelay), ExitExpected},
		"a known cause after another fault": {triggered(plan, deletes, triggerError), ExitExpected},
		"the caller's own timeout":          {triggered(plan, left), ExitExpected},
		"a symptom after another fault":     {triggered(plan, blocked, triggerError), ExitViolation},
		"no fault":                          {triggered(plan, deletes), ExitViolation},
		"the calm run":                      {triggered(calmScenario, left), ExitViolation},
		"a higher severity":                 {triggered(plan, "orphans orphan", triggerDelay), ExitViolation},
		"another defect":                    {triggered(plan, "ownership foreign-extend", triggerDelay), ExitViolation},
		"another lock":                      {otherLock, ExitViolation},
	} {
		if got := strictGate(stored, c.run).ExitCode; got != c.want {
			t.Errorf("%s: exit code %d, want %d", name, got, c.want)
		}
	}
}

func TestAStoredEntryForAnOverwrittenKeyAcceptsARemovedHold(t *testing.T) {
	with := func(kind, title string) Finding {
		return Finding{Check: checks.Lease, Kind: kind, Defect: AcceptedDefect{Severity: checks.Bug, Title: title}}
	}
	removed := with("overwritten", titleRemovedHold)
	for kind, want := range map[string]bool{"overwritten": true, "expired-early": false} {
		if got := with(kind, checks.Describe(checks.Lease, kind).Title).names(removed); got != want {
			t.Errorf("an entry for %s accepts a removed hold: %t, want %t", kind, got, want)
		}
	}
}

func TestAnEntryWithAScenarioAcceptsOnlyThatScenario(t *testing.T) {
	old := []Finding{entry("holder-dies", "liveness", "no-grant", "")}
	for scenario, want := range map[string]int{
		"holder-dies": ExitExpected, "node-stall": ExitViolation, SearchPrefix + "new" + DirectedSuffix: ExitViolation,
	} {
		if got := strictGate(old, triggered(scenario, "liveness no-grant", triggerCrash)).ExitCode; got != want {
			t.Errorf("%s: exit code %d, want %d", scenario, got, want)
		}
	}
}

func TestADefectVanishesOnlyAfterAWholeSearch(t *testing.T) {
	baseline := strictGate(nil, triggered("holder-dies", "liveness no-grant", triggerCrash)).Acceptable()
	for name, c := range map[string]struct {
		classes, vanished int
		varies            bool
	}{"whole": {9, 1, false}, "quick": {0, 0, false}, "varying": {9, 0, true}} {
		r := strictGate(baseline, runOf(SearchName))
		search := &r.Cases[0]
		search.Calls, search.Classes, search.Varies = &Calls{}, c.classes, c.varies
		r.Evaluate()
		if len(r.Vanished) != c.vanished {
			t.Errorf("after a %s search, %v have vanished", name, r.Vanished)
		}
	}
}
