// Package campaign executes runs with all built-in locks and in all worlds, for the command line
// and for programs that drive holdfast from Go. The implementation is in its subpackages, such as
// runs, verdict and explore, which link neither the built-in locks nor real servers.
package campaign

import (
	"cmp"
	"context"
	"io"
	"os/exec"
	"time"

	"github.com/holdfast-io/holdfast/campaign/demonstrate"
	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/cluster/process"
	"github.com/holdfast-io/holdfast/harness"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl/catalogue"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// Kit returns a kit with all built-in locks and all worlds. It confirms suspicions by replay;
// see package demonstrate.
func Kit() runs.Kit {
	return runs.Kit{Find: catalogue.Find, Names: lockNames, Config: configOf, RemoveRemains: process.RemoveRemains, Settle: demonstrate.Settle}
}

// lockNames returns all lock names that a scenario may use.
func lockNames() []string {
	var names []string
	for _, e := range catalogue.Everything() {
		names = append(names, e.Name)
	}
	return names
}

// configOf returns the run configuration for a job.
func configOf(s *scenarios.Scenario, lock catalogue.Entry, j store.Job, dir string) (play.Config, error) {
	c := harness.Config{
		Scenario: s, Lock: lock, World: cluster.World(j.World), Seed: j.Seed, TTL: j.TTL,
		Topology: cluster.Topology(j.Topology), Server: j.Server, Image: j.Image, Resource: j.Resource, WallLimit: j.WallLimit, Dir: dir,
	}
	if c.World == cluster.External {
		var err error
		if c.Existing, err = process.ParseServers(cmp.Or(j.Address, j.Servers)); err != nil {
			return play.Config{}, err
		}
	}
	return c.Play()
}

// Runner is [runs.Runner] with the locks and worlds of [Kit].
type Runner struct {
	Keep
	Child func() *exec.Cmd
	Apart func() *exec.Cmd
	// Given, if set, is the lock of all jobs, instead of one from the catalogue.
	Given *catalogue.Entry
	// Isolate has no effect: if Child is set, every job runs in a worker process.
	Isolate bool
	Skip    func(store.Job) bool
	Until   time.Time
	Done    func(reports.Run)

	_ struct{} // named fields only
}

// Play runs the jobs and returns their results in the same order.
func (r Runner) Play(ctx context.Context, jobs []store.Job) []reports.Run {
	return r.runner().Play(ctx, jobs)
}

func (r Runner) runner() runs.Runner {
	return runs.Runner{
		Kit: kitWith(r.Given), Keep: runs.Keep(r.Keep), Child: r.Child, Apart: r.Apart,
		Skip: r.Skip, Until: r.Until, Done: r.Done,
	}
}

// kitWith returns [Kit], with the given lock replacing the catalogue if it is not nil.
func kitWith(given *catalogue.Entry) runs.Kit {
	k := Kit()
	if given != nil {
		k.Find = runs.Of(*given).Find
	}
	return k
}

// Keep is [runs.Keep].
type Keep struct {
	Root  string     `json:"root,omitempty"`
	Pages runs.Pages `json:"pages,omitempty"`
}

// Play runs and checks one job, and stores it as k specifies.
func (k Keep) Play(ctx context.Context, j store.Job) (reports.Run, *history.History) {
	return Kit().Play(ctx, j, runs.Keep(k))
}

// Pages is [runs.Pages].
//
// Deprecated: Use [runs.Pages].
type Pages = runs.Pages

// The choices of [Pages].
//
// Deprecated: Use the same names in package runs.
const (
	PagesAlways = runs.PagesAlways
	PagesFailed = runs.PagesFailed
	PagesNever  = runs.PagesNever
)

// The check for a lock that panics, hangs or exits; see package verdict.
//
// Deprecated: Use the same names in package verdict.
const (
	Conduct      = verdict.Conduct
	ConductAbout = verdict.ConductAbout
)

// LoadScenario loads a scenario by its built-in name or the path of its YAML file.
func LoadScenario(name string) (*scenarios.Scenario, error) { return Kit().LoadScenario(name) }

// ScenarioOf returns the scenario of a job.
func ScenarioOf(j store.Job) (*scenarios.Scenario, error) { return Kit().ScenarioOf(j) }

// FindLock returns a lock from the catalogue, or an error that suggests the closest name.
func FindLock(name string) (catalogue.Entry, error) { return Kit().Lock(name) }

// Play runs and checks one job. If root is not empty, it stores the run under that directory.
func Play(ctx context.Context, j store.Job, root string) (reports.Run, *history.History) {
	return Keep{Root: root}.Play(ctx, j)
}

// PlayScenario is [runs.Kit.PlayScenario] in every world.
func PlayScenario(ctx context.Context, s *scenarios.Scenario, lock catalogue.Entry, j store.Job) (reports.Run, *history.History) {
	return Kit().PlayScenario(ctx, s, lock, j)
}

// Serve is the main loop of a worker process; see [runs.Kit.Serve].
func Serve(ctx context.Context, in io.Reader, out io.Writer) error { return Kit().Serve(ctx, in, out) }

// Failed is [runs.Failed].
//
// Deprecated: Use [runs.Failed].
func Failed(j store.Job, err error) reports.Run { return runs.Failed(j, err) }

// Repeat is [runs.Repeat].
//
// Deprecated: Use [runs.Repeat].
func Repeat(j store.Job) string { return runs.Repeat(j) }

// Conclude is [verdict.Conclude].
//
// Deprecated: Use [verdict.Conclude].
func Conclude(run reports.Run) reports.Run { return verdict.Conclude(run) }

// CountOps is [verdict.CountOps].
//
// Deprecated: Use [verdict.CountOps].
func CountOps(h *history.History) int { return verdict.CountOps(h) }
