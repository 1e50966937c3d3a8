package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/soak"
)

// runWithin runs random faults within the bounds of a file in the working directory.
func runWithin(t *testing.T, bounds, flags string) result {
	t.Helper()
	put(t, "bounds.yaml", "{"+bounds+"}")
	return invoke(t, strings.Fields("run random-faults --within bounds.yaml --report never --quiet "+flags)...)
}

func lockOf(t *testing.T, r result) *soak.Lock {
	t.Helper()
	var doc reports.Document
	if err := json.Unmarshal([]byte(r.out), &doc); err != nil || doc.Random == nil {
		t.Fatalf("%v\n%.2000s%s", err, r.out, r.errs)
	}
	return doc.Random.Locks[0]
}

func TestAHarmWithinBoundsFailsAlthoughItIsADesignLimit(t *testing.T) {
	t.Chdir(t.TempDir())
	// The file allows no fault, so a replay needs the flags too.
	const bounds = "ttl: 10s, work: 1s, pause: 3s, at-once: 0, harm: [lost-update]"
	r := runWithin(t, bounds, "--lock basic --ttl 2s --faults 1 --time-limit 1m --format json")
	cause := lockOf(t, r.want(t, judge.ExitViolation)).Causes[0]
	if cause.Severity != checks.Limit || !cause.Fails || len(cause.Harms) != 1 || cause.Shrunk == nil {
		t.Fatalf("%+v", cause)
	}
	replay := append(strings.Fields(cause.Repeat)[1:], "--report=never", "--format=json")
	again := lockOf(t, invoke(t, replay...).want(t, judge.ExitViolation))
	if again.Runs != 1 || again.Causes[0].First.Summary != cause.First.Summary {
		t.Errorf("%s has %d runs, and shows %+v; want %+v", cause.Repeat, again.Runs, again.Causes[0], cause)
	}
	shrunk := append(strings.Fields(cause.Shrunk.Repeat)[1:], "--out=")
	invoke(t, shrunk...).want(t, judge.ExitViolation, "lost-update")
}

func TestOnlyTheListedHarmsFailWithinBounds(t *testing.T) {
	t.Chdir(t.TempDir())
	const bounds, flags = "ttl: 2s, work: 1s, pause: 3s, ", "--lock basic+fence --time-limit 40s"
	runWithin(t, bounds+"harm: [lost-update], resource: guarded", flags).want(t, judge.ExitExpected, "LIMIT")
	runWithin(t, bounds+"harm: [two-holders]", flags).want(t, judge.ExitViolation, "leads to two holders")
	runWithin(t, bounds+"harm: [lost-update]", flags).want(t, judge.ExitViolation, "a lost update")
}

func TestRunsWithinBoundsHaveTheirDeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	runWithin(t, "ttl: 2s, work: 500ms, nodes: 3", "--lock redlock,basic --topology replicated --time-limit 10s").
		want(t, judge.ExitExpected, "bounds.yaml", "redlock on 3 nodes", "basic on 2 nodes")
}

func TestWhatBoundsCannotApplyToIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	put(t, "own.yaml", "{name: own, about: It has its own clients., clients: 2, random: {}}")
	for line, want := range map[string]string{
		"own.yaml --within example":                                         "has its own",
		"random-faults --within=":                                           "--within is empty",
		"random-faults --within missing.yaml":                               "missing.yaml",
		"random-faults --within example --faults 7":                         "between 0 and 6",
		"random-faults --within example --lock basic --topology cluster":    "use replicated or sentinel",
		"random-faults --within example --lock redlock --topology sentinel": "--topology is for a lock on one",
	} {
		invoke(t, append([]string{"run", "--out="}, strings.Fields(line)...)...).want(t, exitUsage, want)
	}
}
