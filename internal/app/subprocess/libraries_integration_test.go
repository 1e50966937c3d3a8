//go:build integration && linux

package subprocess

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/pipeline/engine"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/store"
)

// buildWithLibraries returns an application that runs in testdata/libraries, with the releases of one age.
func buildWithLibraries(t *testing.T, age string, o Options) *app.App {
	t.Helper()
	a := build(t, o)
	t.Chdir("../libraries")
	dir, _ := filepath.Abs(age)
	if _, err := os.Stat(dir + "/target/classes"); err != nil {
		needs.Met(t, fmt.Errorf("scripts/install-adapters.sh has not installed libraries/%s: %w", age, err))
	}
	t.Setenv("PYTHONPATH", dir+"/lib")
	t.Setenv("NODE_PATH", dir+"/node_modules")
	t.Setenv("CLASSPATH", dir+"/target/classes:"+dir+"/target/dependency/*")
	return a
}

// judgePlan judges one fresh run. A search would first run without faults, which starts a dozen more JVMs.
func judgePlan(t *testing.T, a *app.App, plan string, locate bool) (checker.Result, *app.Trace) {
	t.Helper()
	p, err := app.ParsePlan(plan)
	if err != nil {
		t.Fatal(err)
	}
	task, _ := json.Marshal(map[string]any{"Plan": p, "Setting": app.Setting{Seed: 1, Fresh: true, Locate: locate}, "Trace": true})
	subject := app.Subject{Build: func(context.Context, json.RawMessage) (*app.App, error) { return a, nil }}
	result := subject.Execute(t.Context(), engine.Request{Job: store.Job{Inline: string(task)}})
	var trace app.Trace
	if err := json.Unmarshal(result.Observed, &trace); err != nil {
		t.Fatal(err)
	}
	return result.Checks[0], &trace
}

func TestOldestAndNewestLibraries(t *testing.T) {
	// The first worker is paused between its read and its write, and the second starts meanwhile.
	const plan = "0s,2s/1m/w1/pause-before/900ms/4s"
	commands := map[string][]string{"draw.py": {"python3", "draw.py"}, "draw.js": {"node", "draw.js"}, "Draw.java": {"java", "Draw"}}
	for _, age := range ages {
		for _, l := range libraries {
			twin := func(t *testing.T, name string) *app.App {
				return buildWithLibraries(t, age, Options{Command: slices.Concat(commands[l.source], []string{l.name, name}), Once: `drew \d+`})
			}
			t.Run(age+"/"+l.name+"/broken", func(t *testing.T) {
				result, trace := judgePlan(t, twin(t, "broken"), plan, true)
				before, _, _ := strings.Cut(readText(t, l.source), "the write of "+l.name)
				line := fmt.Sprint(l.source, ":", 1+strings.Count(before, "\n"))
				if result.Kind != "write-after-release" || !slices.Equal(result.Violations[0].Calls, []string{line}) {
					t.Errorf("want write-after-release at %s: %+v\n%s", line, result, events(trace))
				}
			})
			t.Run(age+"/"+l.name+"/fixed", func(t *testing.T) {
				result, trace := judgePlan(t, twin(t, "fixed"), plan, false)
				finished := slices.ContainsFunc(trace.Events, func(e app.Event) bool { return e.Text == "drew 1" })
				if result.Verdict != checker.Pass || result.Figures["lock_contended"] != 1 || trace.Struck < 0 || !finished {
					t.Errorf("want a pass with a contended lock: %+v\n%s", result, events(trace))
				}
			})
		}
	}
}
