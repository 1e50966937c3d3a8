package reports

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

func bad(check, kind string, more ...checker.Found) checker.Result {
	return checker.Result{Name: check, Kind: kind, Verdict: checker.Violation, Applies: true,
		Violations: append(more, checker.Found{Kind: kind, Summary: "this is " + kind})}
}

// The effects of a bug are reported under it. A leak counts as a cause if no check found another.
func TestCauses(t *testing.T) {
	for _, c := range []struct {
		name string
		run  Run
		want string
	}{
		{"another's key is deleted", Run{Checks: []checker.Result{bad(checks.Exclusion, "broken"), bad(checks.Ownership, "foreign-delete")}}, "ownership: foreign-delete > exclusion"},
		{"a renewer keeps a dead lease", Run{Checks: []checker.Result{bad(checks.Liveness, "no-grant"), bad(checks.Load, "after-release")}}, "load: after-release > liveness"},
		{"a storm keeps nothing", Run{Checks: []checker.Result{bad(checks.Liveness, "no-grant"), bad(checks.Load, "storm")}}, "liveness: no-grant, load: storm"},
		{"something goes on", Run{Leaks: []string{"goroutines"}}, "leaks: leak"},
		{"something goes on that a check has found", Run{Checks: []checker.Result{bad(checks.Load, "after-release")}, Leaks: []string{"goroutines"}}, "load: after-release"},
	} {
		var got []string
		for _, x := range Causes(c.run) {
			text := x.Name()
			for _, r := range x.LedTo {
				text += " > " + r.Name
			}
			got = append(got, text)
		}
		if text := strings.Join(got, ", "); text != c.want {
			t.Errorf("%s: %s, want %s", c.name, text, c.want)
		}
	}
}

// shownBy returns a run with a confirmed suspicion.
func shownBy(s checker.Shown) Run {
	r := bad(checks.Orphans, "orphan")
	r.Violations[0].Shown = &s
	return Run{Scenario: "calm", Checks: []checker.Result{r}}
}

func TestBrief(t *testing.T) {
	own := bad(checks.Ownership, "foreign-delete")
	own.Violations[0].Calls = []string{"lock.go:7 (*Lock).Unlock", "main.go:1 main"}
	own.Violations[0].Schedule = []checker.Step{{T: 2e6, Who: "c1", What: "DEL k -> 1", Line: "lock.go:7", Culprit: true}}
	run := Run{Scenario: "calm", Checks: []checker.Result{own, bad(checks.Exclusion, "broken")}}
	for _, c := range []struct {
		b     Brief
		lines int
		want  string
	}{
		{Brief{Run: run}, 8, "  > 0.002s  c1  DEL k -> 1  lock.go:7\n"},
		{Brief{Run: shownBy(checker.Shown{Tried: "c1 dies", Check: checks.Liveness, Seen: "nobody got it"})}, 6, "c1 dies. Nobody got it"},
		{Brief{Run: run, Short: true}, 7, "VIOLATION ownership: foreign-delete, exclusion: broken in calm, cause: foreign-release"},
		{Brief{Run: run, Short: true, Line: true}, 1, "VIOLATION  ownership: foreign-delete   lock.go:7 (*Lock).Unlock"},
	} {
		var text strings.Builder
		if err := c.b.Text(&text); err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(text.String(), "\n"); n != c.lines || !strings.Contains(text.String(), c.want) {
			t.Errorf("%d lines, want %d with %q:\n%s", n, c.lines, c.want, &text)
		}
	}
}
