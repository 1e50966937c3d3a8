//go:build linux && long

package verdicts

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/lock/catalogue"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// TestGateAgreesWithSeverities gates each mutant whose witness shows no bug, since another run may show one.
func TestGateAgreesWithSeverities(t *testing.T) {
	ofOriginals, gated := map[string][]string{}, 0
	for _, e := range load(t).of(known.Mutant) {
		mutant, _ := catalogue.Find(e.Lock)
		if isBug(mutant) && !e.BugOnlyInGate {
			continue
		}
		gated++
		t.Run(e.Name, func(t *testing.T) {
			if _, ok := ofOriginals[mutant.TwinOf]; !ok {
				ofOriginals[mutant.TwinOf] = gateBugs(t, mutant.TwinOf)
			}
			isInherited := func(title string) bool { return slices.Contains(ofOriginals[mutant.TwinOf], title) }
			own := slices.DeleteFunc(gateBugs(t, mutant.Name), isInherited)
			if hasBug := len(own) > 0; hasBug != isBug(mutant) {
				t.Errorf("its severity is %s, but the bugs that its original lacks are %q", mutant.Severity, own)
			}
		})
	}
	if gated == 0 {
		t.Error("no mutant was gated")
	}
}

// gateBugs returns the titles of the bugs that the gate finds in a lock.
func gateBugs(t *testing.T, lock string) (titles []string) {
	t.Helper()
	o := command(t, t.TempDir(), nil, "gate", "--lock", lock, "--quiet", "--out=", "--format", "json")
	var report judge.Report
	err := json.Unmarshal([]byte(o.Stdout), &report)
	if err != nil || o.Code != judge.ExitExpected && o.Code != judge.ExitViolation {
		t.Fatalf("%s has no verdict: exit code %d, %v: %s", lock, o.Code, err, o.Stderr)
	}
	for _, d := range report.Defects {
		if d.Severity == checks.Bug {
			titles = append(titles, d.Title)
		}
	}
	return titles
}
