package runs

import (
	"context"
	"fmt"
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/harness/simulator"
	"github.com/holdfast-io/holdfast/internal/lock/planjson"
	"github.com/holdfast-io/holdfast/internal/lock/probe"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Executor supplies what executing a job depends on: the locks, the worlds, and the confirmation of
// suspicions. The zero value knows no lock by name and runs in the simulator.
type Executor struct {
	// Find returns the named lock. Names returns all lock names that a scenario may use.
	Find  func(name string) (impl.Spec, bool)
	Names func() []string
	// Config returns the run configuration for a job, whose world writes its files to dir. If it is
	// nil, only the simulator is available.
	Config func(s *scenarios.Scenario, lock impl.Spec, j archive.Job, dir string) (play.Config, error)
	// RemoveRemains removes what the servers of a killed run left outside its dir. It is nil if
	// there are no real servers.
	RemoveRemains func(dir string) error

	// Confirm confirms or dismisses the violations that the checks of a run only suspect; see
	// package confirm. If it is nil, they are not tested and stay violations.
	Confirm func(context.Context, Executor, *scenarios.Scenario, impl.Spec, archive.Job, judge.Run, *history.History) judge.Run

	// cost accumulates the cost of all runs for the current verdict. It is nil outside of a job.
	cost *int
	// surveyed receives the call sites of a job that asks for them, and whether it has used newer commands.
	surveyed *Result
	// confirmsRandom is set for the confirmation runs of a random nemesis, whose scenarios have its faults as steps.
	confirmsRandom bool
}

// Of returns an executor that resolves every name to the given lock.
func Of(lock impl.Spec) Executor {
	return Executor{Find: func(string) (impl.Spec, bool) { return lock, true }}
}

// Lock returns the named lock, or an error that suggests the closest name.
func (x Executor) Lock(name string) (impl.Spec, error) {
	if x.Find != nil {
		if s, ok := x.Find(name); ok {
			return s, nil
		}
	}
	hint := ""
	if near := scenarios.Nearest(name, x.names()); near != "" {
		hint = fmt.Sprintf("; did you mean %q?", near)
	}
	return impl.Spec{}, fmt.Errorf("there is no lock %q%s", name, hint)
}

// names returns the known lock names. If it returns nil, a scenario may name any lock.
func (x Executor) names() []string {
	if x.Names == nil {
		return nil
	}
	return x.Names()
}

// Configure returns the run configuration for a job, whose world writes its files to dir.
func (x Executor) Configure(s *scenarios.Scenario, lock impl.Spec, j archive.Job, dir string) (play.Config, error) {
	fitted, misfit := fit(s, lock, j)
	cfg, err := x.configure(fitted, lock, j, dir)
	cfg.Misfit = misfit
	if err == nil && j.Work > 0 && isBuiltIn(j) && s.Name == probe.LongWork {
		fitWork(cfg.Scenario, j.Work, cfg.WithDefaults().TTL)
	}
	if j.Auto || s.Random != nil || x.confirmsRandom {
		cfg.StopEarly = stopAtStorm
	}
	cfg.IsShort, cfg.Bounds = j.Short, j.Within.Bounds
	return cfg, err
}

func (x Executor) configure(s *scenarios.Scenario, lock impl.Spec, j archive.Job, dir string) (play.Config, error) {
	if x.Config != nil {
		return x.Config(s, lock, j, dir)
	}
	if cluster.World(j.World).Real() {
		return play.Config{}, fmt.Errorf("this program has only the simulator, and cannot run on %s", j.World)
	}
	c := play.Config{
		Scenario: s, Lock: lock, World: simulator.World{}, Seed: j.Seed, TTL: j.TTL,
		Topology: cluster.Topology(j.Topology), Server: j.Server, Resource: j.Resource, WallLimit: j.WallLimit,
	}
	if lock.Store != "" && simulator.WithStores != nil {
		c = simulator.WithStores(c)
	}
	return c, nil
}

// fit returns a copy of a scenario as a job runs it, and [play.Config.Misfit].
func fit(s *scenarios.Scenario, lock impl.Spec, j archive.Job) (_ *scenarios.Scenario, misfit string) {
	fitted := *s
	misfit = fitNodes(&fitted, lock, j)
	if isBuiltIn(j) && (j.Auto || lock.File != "") { // the scenario was not written for this lock
		fitted.Suit(lock)
	}
	if s.Random != nil {
		overrideRandom(&fitted, j)
	}
	if j.Auto {
		fitted.Expect = nil
	}
	if j.Auto && isBuiltIn(j) && len(s.Nemesis) > 0 { // the runs without faults stay exact, for the check of load
		fitted.Workload.SkipIdleRetries = true
	}
	return &fitted, misfit
}

// LoadScenario loads a scenario by its built-in name or the path of its YAML file.
func (x Executor) LoadScenario(name string) (*scenarios.Scenario, error) {
	if IsPath(name) {
		text, err := scenarios.ReadText("scenario", name)
		if err != nil {
			return nil, err
		}
		return scenarios.ParseFor(name, text, x.names())
	}
	return scenarios.Load(name)
}

// IsPath reports whether name is the path of a scenario file, as opposed to a built-in name.
func IsPath(name string) bool {
	return strings.ContainsAny(name, `/\`) || infile.IsYAML(name)
}

// ScenarioOf returns the scenario of a job.
func (x Executor) ScenarioOf(j archive.Job) (*scenarios.Scenario, error) {
	if j.Plan != "" {
		return planjson.Decode(j.Plan)
	}
	if j.Inline != "" {
		return scenarios.ParseStored(j.Scenario, []byte(j.Inline))
	}
	return x.LoadScenario(j.Scenario)
}
