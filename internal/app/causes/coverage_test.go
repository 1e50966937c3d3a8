package causes_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestEveryRuleHasACase(t *testing.T) {
	for _, c := range causes.All() {
		t.Run(string(c.ID), func(t *testing.T) {
			file := filepath.Join("testdata", "cases", string(c.ID)+".txt")
			if _, err := os.Stat(file); err != nil {
				t.Fatalf("%v. Write it as internal/testkit/textcase/README.md describes", err)
			}
			decides, hasNearMiss := make([]bool, c.Rules()), false
			for _, f := range runsOf(t, file) {
				d := causes.Diagnose(f)
				if d != nil && d.Cause.ID == c.ID {
					decides[d.Rule()] = true
				} else {
					hasNearMiss = true
				}
				wantFittingAdvice(t, f, d)
			}
			for rule, hasCase := range decides {
				if !hasCase {
					t.Errorf("rule %d of %d in the table decides no run of %s", rule+1, len(decides), file)
				}
			}
			if !hasNearMiss {
				t.Errorf("%s has no near miss: a run with another cause, or with none", file)
			}
		})
	}
}

// meansOfRedis matches the advice that a program without Redis cannot follow.
var meansOfRedis = regexp.MustCompile(`Redis|TTL|\bNX\b|script|Keep the key`)

func wantFittingAdvice(t *testing.T, f *facts.Facts, d *causes.Diagnosis) {
	t.Helper()
	if d == nil || f.Any(func(e *trace.Event) bool { return e.Kind == trace.Redis }) {
		return
	}
	if advice := d.Cause.Title + ". " + d.FixFor(f); meansOfRedis.MatchString(advice) {
		t.Errorf("%s needs a fix for each store, because a run without Redis gets: %s", d.Cause.ID, advice)
	}
}

// runsOf returns the facts of each run in a file of cases.
func runsOf(t *testing.T, file string) (runs []*facts.Facts) {
	t.Helper()
	var program *textcase.Program
	read := func(d *datadriven.TestData) (unchanged []string, err error) {
		unchanged = []string{d.Expected}
		if d.Cmd == "program" {
			program, err = textcase.ReadProgram(d.Input)
			return unchanged, err
		}
		run, err := program.ReadRun(d.Input)
		if err != nil {
			return nil, err
		}
		runs = append(runs, program.Examine(run))
		return unchanged, nil
	}
	textcase.Walk(t, file, func(*testing.T) func(*datadriven.TestData) ([]string, error) { return read })
	return runs
}
