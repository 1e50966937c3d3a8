package judge

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
)

// changed returns a run after a delay, whose one violation is changed by each function.
func changed(scenario, result string, changes ...func(*checker.Found)) *Run {
	r := triggered(scenario, result, triggerDelay)
	for _, change := range changes {
		change(&r.Checks[0].Violations[0])
	}
	return r
}

func after(ttls float64) func(*checker.Found) { return func(v *checker.Found) { v.FaultTTLs = &ttls } }

func inCall(call string) func(*checker.Found) { return func(v *checker.Found) { v.Call = call } }

func sentBy(stack ...string) func(*checker.Found) { return func(v *checker.Found) { v.Calls = stack } }

func TestAKnownDefectMayNotSpread(t *testing.T) {
	const lateNotice, lateReturn = "loss-notice late-notice", "deadline late-return"
	notice := func(ttls float64) *Run { return changed("s", lateNotice, after(ttls)) }
	deletes := func(stack ...string) *Run { return changed("s", deleted, sentBy(stack...)) }
	const helper, release = "a.go:9 (*L).del", "a.go:20 (*L).Release"
	known := deletes(helper, release)
	for name, c := range map[string]struct {
		before, now []*Run
		// spread is a part of the explanation, or empty if the gate passes.
		spread string
	}{
		"a fault within the lease":  {[]*Run{notice(2)}, []*Run{notice(2), notice(0.5)}, "1 TTL or more, and 0.5"},
		"a brief fault":             {[]*Run{notice(2), notice(0.5)}, []*Run{notice(0.4)}, "0.5 TTL or more, and 0.4"},
		"a slightly shorter fault":  {[]*Run{notice(2)}, []*Run{notice(1.2)}, ""},
		"brief faults are all mild": {[]*Run{notice(0.4)}, []*Run{notice(0)}, ""},
		"a fault without a length":  {[]*Run{notice(2)}, []*Run{changed("s", lateNotice)}, ""},
		"another drawn plan": {
			[]*Run{notice(2)}, []*Run{changed(SearchPrefix+DrawnPlan, lateNotice, after(0.1))}, "",
		},
		"a shorter timeout": {
			[]*Run{changed("s", orphan, after(2))}, []*Run{changed("s", orphan, after(0.3))}, "",
		},
		"no fault": {[]*Run{notice(2)}, []*Run{triggered("s", lateNotice)}, "this run has [no-fault]"},
		"another call": {
			[]*Run{changed("s", lateReturn, inCall("release"))}, []*Run{changed("s", lateReturn, inCall("acquire"))},
			"only in release, and it now occurs in acquire",
		},
		"a command of another call": {
			[]*Run{known}, []*Run{deletes(helper, "a.go:30 (*L).Extend")}, "now occurs in extend",
		},
		"a second line":        {[]*Run{known}, []*Run{known, deletes("a.go:12 (*L).del", release)}, "a.go:12"},
		"a second function":    {[]*Run{known}, []*Run{known, deletes("a.go:40 (*L).retry", release)}, "a.go:40"},
		"a goroutine's helper": {[]*Run{known}, []*Run{known, deletes(helper, "a.go:50 (*L).renew")}, "from (*L).renew"},
		"moved and renamed":    {[]*Run{known}, []*Run{deletes("b.go:1 (*M).drop", "b.go:7 (*M).Release")}, ""},
		"no source lines":      {[]*Run{deletes()}, []*Run{known, deletes("a.go:40 (*L).Extend")}, ""},
	} {
		text, _ := json.Marshal(strictGate(nil, c.before...).Acceptable())
		var baseline []Finding
		if err := json.Unmarshal(text, &baseline); err != nil || strictGate(baseline, c.before...).ExitCode != 0 {
			t.Fatalf("%s: %s does not accept its own runs (%v)", name, text, err)
		}
		r := strictGate(baseline, c.now...)
		got := r.Defects[0].Spread
		if (r.ExitCode == ExitExpected) != (c.spread == "") || !strings.Contains(got, c.spread) {
			t.Errorf("%s: exit code %d with %q, want %q", name, r.ExitCode, got, c.spread)
		}
		for _, f := range r.Acceptable() {
			baseline[0], _ = baseline[0].Widen(f)
		}
		if strictGate(baseline, c.now...).ExitCode != ExitExpected {
			t.Errorf("%s: the updated baseline %+v fails", name, baseline)
		}
	}
}

func TestAnEntryWithoutAnExtentAcceptsAny(t *testing.T) {
	baseline := strictGate(nil, changed("s", deleted)).Acceptable()
	r := strictGate(baseline,
		changed("s", deleted, after(0), sentBy("a.go:1 (*L).Release")),
		changed("s", deleted, sentBy("a.go:9 (*L).Extend")))
	if r.ExitCode != ExitExpected {
		t.Errorf("exit code %d: %s", r.ExitCode, r.Defects[0].Spread)
	}
}

func TestShrinkingMakesNoFaultMilder(t *testing.T) {
	found := changed("s", deleted, after(1.2))
	r := strictGate(strictGate(nil, found).Acceptable(), changed("s", deleted, after(0.2)))
	r.Cases[0].Extents = Extents(*found)
	r.Evaluate()
	if r.ExitCode != ExitExpected {
		t.Errorf("exit code %d: %s", r.ExitCode, r.Defects[0].Spread)
	}
}

func TestAPassListsTheRunsThatAKnownBugCutsShort(t *testing.T) {
	runs := []*Run{changed("blocks", "liveness no-grant"), changed("goes-on", deleted)}
	r := strictGate(strictGate(nil, runs...).Acceptable(), runs...)
	if r.ExitCode != ExitExpected || len(r.NotTested) != 1 || r.NotTested[0].Scenario != "blocks" {
		t.Errorf("exit code %d, not tested: %+v", r.ExitCode, r.NotTested)
	}
}

func TestAdoptKeepsWhatItAccepts(t *testing.T) {
	r := strictGate(nil, changed("s", deleted))
	r.Adopt(accepting(r.Acceptable()...))
	r.Cases = append(r.Cases, Case{Index: 1, Lock: "l", Scenario: "s", Run: changed("s", "liveness no-grant")})
	r.Evaluate()
	r.Adopt(r.Baseline) // it does not accept the second defect
	isDelete := func(d Defect) bool { return d.Kind == checker.ForeignDelete }
	if len(r.Accepted) != 1 || !slices.ContainsFunc(r.Accepted, isDelete) {
		t.Errorf("accepted: %+v", r.Accepted)
	}
}
