package judge

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

const stale = "ownership stale-release"

// atSteps returns a run after a delay. Each violation is written as "check kind at step [step...]".
func atSteps(violations ...string) *Run {
	var results []string
	for _, text := range violations {
		result, _, _ := strings.Cut(text, " at ")
		results = append(results, result)
	}
	r := runOf("s", results...)
	r.Triggers = []string{triggerDelay}
	for i, text := range violations {
		_, steps, _ := strings.Cut(text, " at ")
		r.Checks[0].Violations[i].Steps = strings.Fields(steps)
	}
	return r
}

func eachAtSteps(violations ...string) (runs []*Run) {
	for _, v := range violations {
		runs = append(runs, atSteps(v))
	}
	return runs
}

func storedBaseline(t *testing.T, runs ...*Run) (entries []Finding) {
	t.Helper()
	text, _ := json.Marshal(strictGate(nil, runs...).Acceptable())
	if err := json.Unmarshal(text, &entries); err != nil || strictGate(entries, runs...).ExitCode != ExitExpected {
		t.Fatalf("%s does not accept its own runs (%v)", text, err)
	}
	return entries
}

func stepsOfDefects(r *Report, state State) string {
	var all []string
	for _, d := range r.Defects {
		if d.State == state {
			all = append(all, strings.Join(d.Steps.Items(), "/"))
		}
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestOneFindingForEachStep(t *testing.T) {
	for want, violations := range map[string][]string{
		"acquire release":       {deleted + " at release", deleted + " at acquire", deleted + " at release"},
		"acquire release renew": {deleted + " at release", deleted + " at renew", deleted + " at acquire"},
		"release":               {deleted + " at release", deleted + " at release renew", deleted},
		"acquire":               {deleted + " at acquire", stale + " at acquire token"},
		"acquire token":         {deleted + " at acquire", stale + " at token"},
		"token":                 {stale + " at release token", stale + " at token", stale + " at acquire token"},
	} {
		runs := eachAtSteps(violations...)
		if got := stepsOfDefects(strictGate(nil, runs...), New); got != want {
			t.Errorf("%q in a run each: findings at %q, want %q", violations, got, want)
		}
		together := strictGate(nil, atSteps(violations...))
		// One run's finding keeps all steps that its first violation leaves possible.
		got := stepsOfDefects(together, New)
		if !strings.Contains(got, want) || len(together.Defects) != len(strings.Fields(want)) {
			t.Errorf("%q in one run: findings at %q, want %q", violations, got, want)
		}
		if f := together.Findings[0]; f.Runs != 1 {
			t.Errorf("%q: one run counts as %d", violations, f.Runs)
		}
	}
}

func TestAnUncertainRunDoesNotJoinTwoSteps(t *testing.T) {
	runs := eachAtSteps(deleted, deleted+" at release renew", deleted+" at renew", deleted+" at release")
	r := strictGate(nil, runs...)
	if got := stepsOfDefects(r, New); got != "release renew" {
		t.Fatalf("findings at %q", got)
	}
	a, b := r.TitleOf(r.Defects[0]), r.TitleOf(r.Defects[1])
	if a == b || r.Defects[0].Index < 2 || r.Defects[1].Index < 2 {
		t.Errorf("want two titles, each with a run that shows its step: %q, %q, %+v", a, b, r.Defects)
	}
}

func TestABaselineAcceptsOnlyItsStep(t *testing.T) {
	const known, other = deleted + " at release", deleted + " at renew"
	baseline := storedBaseline(t, atSteps(known))
	retitled := atSteps(known)
	retitled.Checks[0].Violations[0].Title = titleReleaseDeletes
	for name, c := range map[string]struct {
		runs []*Run
		want string
	}{
		"another step":                 {eachAtSteps(known, other), "renew"},
		"another step in the same run": {[]*Run{atSteps(known, other)}, "renew"},
		"another kind in the same run": {[]*Run{atSteps(known, stale+" at token")}, "token"},
		"a run that shows less":        {eachAtSteps(deleted+" at release renew", deleted), ""},
		"a run that shows more":        {[]*Run{retitled}, ""},
	} {
		r := strictGate(baseline, c.runs...)
		if got := stepsOfDefects(r, New); got != c.want || (r.ExitCode == ExitExpected) != (c.want == "") {
			t.Errorf("%s: exit code %d with new findings at %q, want %q", name, r.ExitCode, got, c.want)
		}
	}
	second := strictGate(baseline, eachAtSteps(known, other)...).Acceptable()
	if _, isSame := baseline[0].Widen(second[0]); isSame {
		t.Errorf("%+v would widen the entry of another step", second)
	}
	both := append(baseline, second...)
	if r := strictGate(both, atSteps(known)); len(r.Vanished) != 1 || r.Vanished[0].Defect.Steps != stepRenew {
		t.Errorf("after a fix of the renewal, %+v have vanished", r.Vanished)
	}
}

func TestABaselineWithoutStepsAcceptsWhatItDid(t *testing.T) {
	// Each run is as it was recorded before there were steps, and as it is now.
	recorded := func(isNow bool) *Run {
		r := atSteps(deleted+" at release renew", deleted+" at acquire", stale+" at token")
		all := r.Checks[0].Violations
		all[0].Title, all[0].FaultTTLs, all[1].FaultTTLs = titleReleaseDeletes, new(2.0), new(0.1)
		all[0].Calls, all[1].Calls = []string{"a.go:1 f"}, []string{"a.go:2 (*L).Acquire"}
		all[2].Calls = []string{"a.go:3 (*L).Release"}
		for i := range all {
			if !isNow {
				all[i].Steps = nil
			}
			suitTitleToSteps(&all[i])
		}
		return r
	}
	for name, baseline := range map[string][]Finding{
		"a defect":   storedBaseline(t, recorded(false)),
		"a scenario": {entry("s", checks.Ownership, checker.ForeignDelete, "")},
	} {
		r := strictGate(baseline, recorded(true))
		if len(baseline) != 1 || r.ExitCode != ExitExpected || len(r.Defects) != 3 || len(r.Vanished) > 0 {
			t.Errorf("the entry for %s: exit code %d, %+v, vanished: %v", name, r.ExitCode, r.Defects, r.Vanished)
		}
	}
}

func TestAStackDecidesTheStepAndTheTitle(t *testing.T) {
	general := checks.Describe(checks.Ownership, checker.ForeignDelete).Title
	for _, c := range []struct{ violation, title, root, wantSteps, wantTitle string }{
		{deleted + " at acquire release", titleReleaseDeletes, "(*L).Acquire", "acquire", titleAcquireDeletes},
		{deleted + " at acquire release", titleReleaseDeletes, "(*L).Release", "release", titleReleaseDeletes},
		{deleted + " at acquire release", titleReleaseDeletes, "(*L).Release.func1", "acquire release", general},
		{stale + " at acquire renew", titleDelayedDelete, "(*L).Extend", "renew", titleExtendDeletes},
		{stale + " at acquire renew", titleDelayedDelete, "(*L).Acquire", "acquire", titleDelayedDelete},
		{stale + " at acquire renew", titleDelayedDelete, "worker", "acquire renew", titleOwnKey},
		{stale + " at renew token", titleOwnKey, "(*L).Release", "token", titleOwnKey},
		{stale + " at acquire release token", titleOwnKey, "(*L).Release", "release token", titleOwnKey},
	} {
		r := atSteps(c.violation).Checks[0]
		v := &r.Violations[0]
		v.Title, v.Calls = c.title, []string{"a.go:1 send", "a.go:2 " + c.root}
		suitTitleToSteps(v)
		NoteSenders(r)
		if got := strings.Join(v.Steps, " "); got != c.wantSteps || v.Title != c.wantTitle {
			t.Errorf("%s from %s: %q at %q", c.violation, c.root, v.Title, got)
		}
		if got := (Cause{Found: *v}).former().Title(); got != c.title {
			t.Errorf("%s from %s: the former title is %q", c.violation, c.root, got)
		}
	}
}

func TestAMisspelledStepIsRefused(t *testing.T) {
	f := storedBaseline(t, atSteps(deleted+" at renew"))[0]
	if err := CheckAcceptedDefect(f); err != nil {
		t.Error(err)
	}
	f.Defect.Steps = "renewal"
	if CheckAcceptedDefect(f) == nil {
		t.Error("the step renewal is accepted")
	}
}

func TestSkewIsBlamedOnlyIfTheDefectNeedsAFault(t *testing.T) {
	plain := checks.Describe(checks.TTL, checker.Shrinks).Title
	defect := func(title, fault string) Defect {
		v := checker.Found{Title: title, Fault: fault}
		return Defect{Severity: checks.Bug, Check: checks.TTL, Kind: checker.Shrinks, Title: title, Violation: v}
	}
	for fault, want := range map[string]string{"": plain, "a later jump": titleClockBehind} {
		got := mergeDefects([]Defect{defect(titleClockBehind, "clock"), defect(plain, fault)})
		if len(got) != 1 || got[0].Title != want {
			t.Errorf("beside a run with the fault %q: %+v", fault, got)
		}
	}
}

func TestAKeyWithoutExpiryHidesNoOtherBug(t *testing.T) {
	const bare = "ttl no-ttl"
	for beside, want := range map[string]int{
		"ttl too-short": 2, "exclusion broken": 2, "answers yes-but-gone": 2, "liveness no-grant": 1,
	} {
		alone, both := atSteps(bare+" at acquire"), runOf("s", bare, beside)
		both.Triggers = alone.Triggers
		both.Checks[0].Violations[0].Steps = []string{stepAcquire}
		r := strictGate(storedBaseline(t, alone), both)
		if len(r.Defects) != want || (r.ExitCode == ExitExpected) != (want == 1) {
			t.Errorf("beside %s: exit code %d, %+v", beside, r.ExitCode, r.Defects)
		}
		older := []Finding{entry("s", checks.TTL, checker.NoTTL, "")}
		if r := strictGate(older, both); r.ExitCode != ExitExpected {
			t.Errorf("beside %s, an older baseline no longer accepts %+v", beside, r.Defects)
		}
	}
}
