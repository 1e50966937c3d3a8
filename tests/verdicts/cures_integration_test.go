//go:build integration

package verdicts

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/assembly"
	"github.com/holdfast-io/holdfast/internal/lock/catalogue"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/tests/internal/corpus"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/flawed"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

func TestFixesCureTheirFindings(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // as in a worker
	all := load(t)
	for _, c := range cures {
		t.Run(strings.Join(strings.Fields(c.advice())[:4], " "), func(t *testing.T) {
			before, after := c.runs(t, all)
			for _, run := range []judge.Run{before, after} {
				if run.Error != "" && !c.endsProcess {
					t.Fatal(run.Error)
				}
			}
			found := findingsOf(before)
			i := slices.IndexFunc(found, func(f finding) bool {
				return f.name == c.finding && strings.Contains(f.Fix, c.advice())
			})
			if i < 0 {
				t.Fatalf("no %s has the advice %q: %v\n%q", c.finding, c.advice(), found, answers(before))
			}
			c.checkCured(t, found[i], after)
		})
	}
}

// checkCured verifies that a run has a verdict on a finding, and has neither that finding nor any bug.
func (c cure) checkCured(t *testing.T, cured finding, run judge.Run) {
	t.Helper()
	for _, f := range findingsOf(run) {
		// The advice for an unknown cause only reveals the cause.
		isRevealed := judge.IsUndetermined(cured.Found) && !judge.IsUndetermined(f.Found)
		if f.name == cured.name && !isRevealed || f.Severity == checks.Bug {
			t.Errorf("the cured lock has %v", f)
		}
	}
	check, _, _ := strings.Cut(c.finding, ":")
	// These have a result only where something is wrong.
	isAnswerOnEtcd := check == checks.Answers && c.onEtcd != noFlaw
	isImplied := check == checks.Conduct || check == checks.Independence || isAnswerOnEtcd
	isConclusive := func(r checker.Result) bool {
		return r.Verdict != checker.Unknown && (r.Name == check || isImplied && r.Name == checks.Exclusion)
	}
	// The run of a saved plan that passes keeps no results.
	isPass := len(run.Checks) == 0 && run.Verdict == checker.Pass
	if !isPass && !slices.ContainsFunc(run.Checks, isConclusive) {
		t.Errorf("the check %s has no verdict on the cured lock: %q", check, answers(run))
	}
}

// finding is a violation with its name, such as "ttl: gone".
type finding struct {
	name string
	checker.Found
}

func (f finding) String() string {
	return fmt.Sprintf("\n%s (%s): %s Fix: %s", f.name, f.Severity, f.Summary, f.Fix)
}

// findingsOf returns the violations of a run that have a title, and those that abort it.
func findingsOf(run judge.Run) (all []finding) {
	for _, r := range judge.Violated(run.Checks) {
		for _, v := range r.Violations {
			if r.Name == checks.Conduct {
				v.Fix = judge.Causes(run)[0].Advice()
			} else if v.Title == "" {
				continue
			}
			all = append(all, finding{checks.Name(r.Name, v.Kind), v})
		}
	}
	return all
}

// runs returns the run of the lock that gets the advice, and the run of the lock that has followed it.
func (c cure) runs(t *testing.T, all table) (before, after judge.Run) {
	fixedScenario := cmp.Or(c.fixedScenario, c.scenario)
	switch {
	case c.entry != "":
		return witnessRuns(t, all, all.find(t, c.entry))
	case c.endsProcess:
		_, before = replayWithRun(t, known.Entry{Lock: c.lock}, known.Witness{Scenario: c.scenario}, nil)
		return before, runIn(t, builtIn(t, c.fixedLock), fixedScenario)
	case c.onEtcd != noFlaw:
		return runOnEtcd(t, c.onEtcd, c.scenario), runOnEtcd(t, noFlaw, c.scenario)
	case c.lock != "":
		return runIn(t, builtIn(t, c.lock), c.scenario), runIn(t, builtIn(t, c.fixedLock), fixedScenario)
	}
	return runIn(t, c.design.Spec(c.flaw), c.scenario), runIn(t, c.design.Spec(flawed.None), fixedScenario)
}

// witnessRuns runs the witness of a mutant or a Go lock, with that lock and with its twin.
func witnessRuns(t *testing.T, all table, e known.Entry) (ofLock, ofTwin judge.Run) {
	w := e.Witness
	if e.Kind == known.Mutant {
		ofLock, _ = assembly.Play(t.Context(), mutantJob(w, e.Lock, w.Seed), "")
		ofTwin, _ = assembly.Play(t.Context(), mutantJob(w, builtIn(t, e.Lock).TwinOf, w.Seed), "")
		return ofLock, ofTwin
	}
	var plan []byte
	if w.File != "" {
		plan = readFile(t, root, corpus.PlanDir, w.File)
	}
	return *runWitness(t, e, w, plan).Run, *runWitness(t, *all.twin(t, e), w, plan).Run
}

func builtIn(t *testing.T, name string) impl.Spec {
	t.Helper()
	lock, ok := catalogue.Find(name)
	if !ok {
		t.Fatalf("there is no lock %s", name)
	}
	return lock
}

// jobIn returns the job of a lock in a built-in scenario, or in one with the given settings.
func jobIn(lock impl.Spec, scenario string) archive.Job {
	job := archive.Job{Scenario: scenario, Lock: lock.Name, World: string(cluster.Sim), Seed: 1, Auto: true}
	if strings.Contains(scenario, ":") {
		job.Scenario, job.Inline = "written", "name: written\nabout: A test has written it.\n"+scenario
	}
	return job
}

func runIn(t *testing.T, lock impl.Spec, scenario string) judge.Run {
	run, _ := confirmingExecutor(lock).Play(t.Context(), jobIn(lock, scenario), runs.Output{})
	return run
}
