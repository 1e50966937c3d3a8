package runs

import (
	"context"
	"fmt"
	"strings"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/harness/simulator"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/internal/pipeline/planjson"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// Kit is what runs are played with. The zero value knows no lock by name and plays
// in the simulator.
type Kit struct {
	// Find gives the lock of a name, and Names are all that a scenario may use.
	Find  func(name string) (impl.Spec, bool)
	Names func() []string
	// Config makes the run of a job in its world; nil has the simulator only. What
	// the world writes while it runs goes into dir.
	Config func(s *scenarios.Scenario, lock impl.Spec, j store.Job, dir string) (play.Config, error)
	// RemoveRemains takes away what the servers of a killed run have left outside
	// its dir; nil where there are no servers.
	RemoveRemains func(dir string) error

	// Settle tries what the checks of a run only suspect; nil tries nothing.
	// See package demonstrate.
	Settle func(context.Context, Kit, *scenarios.Scenario, impl.Spec, store.Job, reports.Run, *history.History) reports.Run

	// cost is that of all runs that one verdict takes; nil outside of one.
	cost *int
	// sites receives the call sites of a job that asks for them.
	sites *map[int]int

	_ struct{} // named fields only
}

// Of is the kit with one lock, whatever it is called.
func Of(lock impl.Spec) Kit {
	return Kit{Find: func(string) (impl.Spec, bool) { return lock, true }}
}

// Lock finds a lock, or says which name is nearest.
func (k Kit) Lock(name string) (impl.Spec, error) {
	if k.Find != nil {
		if s, ok := k.Find(name); ok {
			return s, nil
		}
	}
	hint := ""
	if near := scenarios.Nearest(name, k.names()); near != "" {
		hint = fmt.Sprintf("; did you mean %q?", near)
	}
	return impl.Spec{}, fmt.Errorf("there is no lock %q%s", name, hint)
}

// names may be nil: then a scenario may name any.
func (k Kit) names() []string {
	if k.Names == nil {
		return nil
	}
	return k.Names()
}

// Configure makes the run of a job. What its world writes while it runs goes into dir.
func (k Kit) Configure(s *scenarios.Scenario, lock impl.Spec, j store.Job, dir string) (play.Config, error) {
	s = fit(s, lock, j)
	if k.Config != nil {
		return k.Config(s, lock, j, dir)
	}
	if cluster.World(j.World).Real() {
		return play.Config{}, fmt.Errorf("this program has only the simulator, and cannot run on %s", j.World)
	}
	return play.Config{
		Scenario: s, Lock: lock, World: simulator.World{}, Seed: j.Seed, TTL: j.TTL,
		Topology: cluster.Topology(j.Topology), Server: j.Server, Resource: j.Resource, WallLimit: j.WallLimit,
	}, nil
}

// fit returns a copy of a scenario as a job runs it.
func fit(s *scenarios.Scenario, lock impl.Spec, j store.Job) *scenarios.Scenario {
	fitted := *s
	if (j.Auto || lock.File != "") && j.Inline == "" && j.Plan == "" && !IsPath(j.Scenario) { // the scenario was not written for this lock
		fitted.Suit(lock)
	}
	if j.Auto {
		fitted.Expect = nil
	}
	return &fitted
}

// LoadScenario takes a built-in name or the path of a YAML file.
func (k Kit) LoadScenario(name string) (*scenarios.Scenario, error) {
	if IsPath(name) {
		text, err := scenarios.ReadText("scenario", name)
		if err != nil {
			return nil, err
		}
		return scenarios.ParseFor(name, text, k.names())
	}
	return scenarios.Load(name)
}

// IsPath tells the path of a scenario from a built-in name.
func IsPath(name string) bool {
	return strings.ContainsAny(name, `/\`) || infile.IsYAML(name)
}

// ScenarioOf gives the scenario of a job.
func (k Kit) ScenarioOf(j store.Job) (*scenarios.Scenario, error) {
	if j.Plan != "" {
		return planjson.Decode(j.Plan)
	}
	if j.Inline != "" {
		return scenarios.Parse(j.Scenario, []byte(j.Inline))
	}
	return k.LoadScenario(j.Scenario)
}
