package judge

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// runOf returns a run with results written as "check kind [exemption]", or "check unknown".
func runOf(scenario string, results ...string) *Run {
	r := Run{Lock: "l", Scenario: scenario}
	for _, text := range results {
		words := append(strings.Fields(text), "")
		check, kind := words[0], words[1]
		if kind == string(checker.Unknown) {
			r.Checks = append(r.Checks, checker.Result{Name: check, Verdict: checker.Unknown, Applies: true, Reason: "why"})
			continue
		}
		v := checker.Found{Kind: kind, Severity: checks.Describe(check, kind).Severity, Exemption: words[2]}
		if e := ExemptionOf(v); e != nil {
			v.Severity = e.Severity
		}
		i := slices.IndexFunc(r.Checks, func(c checker.Result) bool { return c.Name == check })
		if i < 0 {
			i, r.Checks = len(r.Checks), append(r.Checks, checker.Result{Name: check, Kind: kind, Verdict: checker.Violation, Applies: true})
		}
		r.Checks[i].Violations = append(r.Checks[i].Violations, v)
	}
	return new(Conclude(r))
}

// evaluated returns the report of the runs. Those named as search findings are parts of a search.
func evaluated(r Report, runs ...*Run) *Report {
	r.Shards = Shards{Of: 1, Have: []int{1}}
	for i, run := range runs {
		c := Case{Index: i, Lock: run.Lock, Scenario: run.Scenario, Run: run}
		if strings.HasPrefix(run.Scenario, SearchPrefix) {
			c.Part = 1
		}
		r.Cases = append(r.Cases, c)
	}
	r.Evaluate()
	return &r
}

func accepting(findings ...Finding) *Baseline { return &Baseline{Findings: findings} }

const (
	overrun = "exclusion overrun no-renewal"
	orphan  = "orphans orphan until-expiry"
	deleted = "ownership foreign-delete"
)

func TestAnEntryForAnEffectHasNotVanished(t *testing.T) {
	r := evaluated(Report{Mode: ModeAuto, FailOn: checks.Bug, Baseline: accepting(entry("s", "exclusion", "broken", ""))},
		runOf("s", deleted, "exclusion broken"))
	if len(r.Vanished) > 0 {
		t.Errorf("vanished, although the run shows it: %v", r.Vanished)
	}
}

func TestExitCodes(t *testing.T) {
	auto, found := Report{Mode: ModeAuto, FailOn: checks.Bug}, SearchPrefix+"a fault"
	with := func(r Report, b *Baseline) Report { r.Baseline = b; return r }
	for name, c := range map[string]struct {
		report Report
		run    *Run
		want   int
	}{
		"a bug":                          {auto, runOf("s", deleted), ExitViolation},
		"below the threshold":            {auto, runOf("s", overrun, orphan), ExitExpected},
		"at the threshold":               {Report{FailOn: checks.Availability}, runOf("s", orphan), ExitViolation},
		"every finding by default":       {Report{}, runOf("s", overrun), ExitViolation},
		"data loss in a scenario":        {Report{Mode: ModeScenarios}, runOf("s", "exclusion broken data-loss"), ExitViolation},
		"data loss in a search":          {Report{Mode: ModeScenarios}, runOf(found, "exclusion broken data-loss"), ExitExpected},
		"a bug beside data loss":         {auto, runOf(found, "exclusion broken data-loss", deleted), ExitViolation},
		"a lone vote in a suite":         {Report{Mode: ModeScenarios}, runOf(found, "orphans orphan unacknowledged-key"), ExitExpected},
		"a lone vote in a full search":   {Report{Mode: ModeExplore}, runOf(found, "orphans orphan unacknowledged-key"), ExitViolation},
		"an accepted cause":              {with(auto, accepting(entry("s", "ownership", "foreign-delete", ""))), runOf("s", deleted, "exclusion broken"), ExitExpected},
		"an accepted limit and a bug":    {with(Report{Mode: ModeScenarios}, accepting(entry("s", "exclusion", "overrun", ""))), runOf("s", overrun, "exclusion broken"), ExitViolation},
		"an accepted panic":              {with(auto, accepting(entry("s", "conduct", "panic", ""))), runOf("s", "conduct panic"), ExitExpected},
		"a panic without faults":         {with(auto, accepting(entry("calm", "conduct", "panic", ""))), runOf("calm", "conduct panic"), ExitViolation},
		"a run that cannot be judged":    {auto, runOf("s", "world unknown"), ExitUnknown},
		"accepted as unknown":            {with(auto, accepting(entry("s", "world", "unknown", "why"))), runOf("s", "world unknown"), ExitExpected},
		"unknown without faults":         {with(auto, accepting(entry("calm", "world", "unknown", "why"))), runOf("calm", "world unknown"), ExitUnknown},
		"a scenario that does not fit":   {auto, runOf("s", "coverage unknown"), ExitExpected},
		"the same if it was named":       {Report{Mode: ModeScenarios}, runOf("s", "coverage unknown"), ExitUnknown},
		"unread keys in a named one":     {Report{Mode: ModeScenarios}, runOf("s", "lease unknown"), ExitExpected},
		"a named one is not judged":      {Report{Mode: ModeScenarios}, runOf("s", "world unknown"), ExitUnknown},
		"a plan is not judged":           {Report{Mode: ModeExplore}, runOf(found, "world unknown"), ExitUnknown},
		"the same in a suite file":       {Report{}, runOf("s", "coverage unknown"), ExitUnknown},
		"unknown beside an accepted one": {with(Report{}, accepting(entry("s", "lease", "unknown", "why"))), runOf("s", "lease unknown", "ttl unknown"), ExitUnknown},
	} {
		r := evaluated(c.report, c.run)
		if r.ExitCode != c.want {
			t.Errorf("%s: exit code %d, want %d", name, r.ExitCode, c.want)
		}
		unknown := slices.ContainsFunc(c.run.Checks, func(c checker.Result) bool { return c.Verdict == checker.Unknown })
		if hasGap := unknown || name == "an accepted panic"; hasGap != (len(r.NotTested) > 0) {
			t.Errorf("%s: not tested: %v", name, r.NotTested)
		}
	}
}

func TestOneCauseIsOneDefect(t *testing.T) {
	r := evaluated(Report{Mode: ModeAuto, FailOn: checks.Bug},
		runOf("a", overrun, "updates lost-update unfenced-write"),
		runOf("b", "exclusion broken"),
		runOf("c", orphan),
		runOf("d", deleted, "exclusion broken", "answers yes-but-gone"),
		runOf("e", deleted),
		runOf("f", "load storm"),
		runOf("g", "ownership stale-release", "exclusion broken"),
	)
	var got []string
	for _, d := range r.Defects {
		got = append(got, fmt.Sprint(d.Severity, " ", d.State, " ", d.Name(), " ", d.Scenarios))
	}
	want := []string{
		"bug new ownership: foreign-delete [d e g b]", "bug new load: storm [f]",
		"availability tolerated orphans: orphan [c]", "limit tolerated exclusion: overrun [a]",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for _, f := range r.Acceptable() {
		if f.Kind == checker.Overrun || f.Kind == checker.Orphan {
			t.Errorf("%v would be written to the baseline, although it fails nothing", f)
		}
	}
}

func TestDefectWithoutAFaultComesFirst(t *testing.T) {
	titled := func(scenario, title string) *Run {
		r := runOf(scenario, "exclusion broken")
		r.Checks[0].Violations[0].Title = title
		return r
	}
	auto := Report{Mode: ModeAuto, FailOn: checks.Bug}
	r := evaluated(auto, titled("slow", "a late release"), titled(calmScenario, "a writer beside a reader"))
	if len(r.Defects) != 1 || r.Defects[0].Title != "a writer beside a reader" {
		t.Errorf("got %+v, want only the overlap that needs no fault", r.Defects)
	}
	r = evaluated(auto, runOf("slow", "ownership stale-release", "exclusion broken"), runOf(calmScenario, "ttl no-ttl"))
	if len(r.Defects) != 2 || r.Defects[0].Check != checks.TTL {
		t.Errorf("got %+v, want the missing TTL first", r.Defects)
	}
}

// TestNothingHidesABug checks, for random runs, that a bug fails the suite and is listed first
// whatever else was found, and that accepting everything acceptable makes the suite pass.
func TestNothingHidesABug(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	results := []string{
		overrun, orphan, "lease data-lost data-loss", "exclusion broken data-loss", "answers no-but-kept", "updates lost-update unfenced-write",
		deleted, "exclusion broken", "liveness no-grant", "lease never-there", "loss-notice no-notice",
	}
	const firstBug = 6
	for range 5000 {
		var runs []*Run
		bug := false
		for i := range 1 + rng.IntN(3) {
			picked := rng.Perm(len(results))[:rng.IntN(4)]
			var chosen []string
			for _, n := range picked {
				chosen, bug = append(chosen, results[n]), bug || n >= firstBug
			}
			runs = append(runs, runOf(fmt.Sprint([]string{"s", SearchPrefix}[rng.IntN(2)], i), chosen...))
		}
		base := Report{Mode: []Mode{ModeGate, ModeAuto, ModeExplore}[rng.IntN(3)], FailOn: checks.Bug}
		r := evaluated(base, runs...)
		listed := len(r.Defects) > 0 && r.Defects[0].Severity == checks.Bug && r.Defects[0].State == New
		if failed := r.ExitCode == ExitViolation; failed != bug || listed != bug {
			t.Fatalf("has a bug: %v, failed: %v, listed first: %v: %+v", bug, failed, listed, r.Defects)
		}
		base.Baseline = accepting(r.Acceptable()...)
		if r = evaluated(base, runs...); r.ExitCode != ExitExpected || len(r.Vanished) > 0 {
			t.Fatalf("with everything accepted: exit code %d, vanished %v", r.ExitCode, r.Vanished)
		}
	}
}

func TestEveryKindAndExemptionIsDescribed(t *testing.T) {
	for _, c := range checks.All() {
		for _, kind := range c.Kinds {
			if checks.Describe(c.Name, kind).Title == checks.Name(c.Name, kind) {
				t.Errorf("%s: %s has no description", c.Name, kind)
			}
		}
	}
	for _, e := range exemptions {
		if e.Reason == "" || e.Severity == checks.Bug || e.Severity == checks.Limit && e.Title == "" {
			t.Errorf("the exemption %s needs a reason, a severity below bug and, for a limit, a title", e.Name)
		}
	}
}

// entry returns an entry of a baseline for the lock "l".
func entry(scenario, check, kind, note string) Finding {
	return Finding{Lock: "l", Scenario: scenario, Check: check, Kind: kind, Note: note}
}
