package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/auto"
	"github.com/holdfast-io/holdfast/internal/lock/probe"
	"github.com/holdfast-io/holdfast/internal/world/resource/value"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Automatic returns the automatic suite for some locks, set to run in the simulator. It has one entry, which sets the
// seeds, the TTL and the topology. If that entry names scenarios, they replace the fitting ones and the fault search.
func Automatic(size auto.Size, locks ...string) *Suite {
	return &Suite{Name: auto.Name, World: string(cluster.Sim), Entries: []Entry{{Seed: 1}}, Only: locks, Size: size}
}

// IsAutomatic reports whether the suite comes from [Automatic].
func (s *Suite) IsAutomatic() bool { return s.Name == auto.Name && s.File == "" }

// choosesScenarios reports whether the suite picks the scenarios of each lock itself.
func (s *Suite) choosesScenarios() bool { return s.IsAutomatic() && len(s.Entries[0].Scenarios) == 0 }

// automaticMode returns how the report of the automatic suite counts findings.
func (s *Suite) automaticMode() judge.Mode {
	switch {
	case !s.choosesScenarios():
		return judge.ModeScenarios
	case s.Size.IsExploration():
		return judge.ModeExplore
	}
	return judge.ModeAuto
}

// ErrNoLock means that the automatic suite was given no lock.
var ErrNoLock = errors.New("there is no lock to test")

// automaticJobs lists the scenarios and the fault search of each lock, and then the jobs that are added.
func (l *lister) automaticJobs(load func(string) (*scenarios.Scenario, error)) ([]Job, error) {
	if len(l.suite.Only) == 0 {
		return nil, ErrNoLock
	}
	for _, name := range l.suite.Only {
		if err := l.addAutomatic(name); err != nil {
			return nil, err
		}
	}
	if l.suite.Added == nil {
		return l.jobs, nil
	}
	added, err := l.suite.Added.Jobs(l.known, load)
	for _, j := range added {
		j.Index, j.isAdded = len(l.jobs), true
		l.jobs = append(l.jobs, j)
	}
	return l.jobs, err
}

func (l *lister) addAutomatic(name string) error {
	s, e := l.suite, l.suite.Entries[0]
	lock, _ := l.known.Find(name) // the runs report a lock file that has vanished
	if err := auto.Check(lock); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	var within *margin
	if e.Within != "" {
		var err error
		if within, err = e.loadMargin(); err != nil {
			return err
		}
		d := within.bounds.DeploymentOf(lock)
		e.Topology, e.Nodes, e.TTL = cmp.Or(e.Topology, string(d.Topology)), d.Nodes, d.TTL
	}
	if s.choosesScenarios() { // a scenario file may state its own
		e.Nodes = cmp.Or(e.Nodes, lock.Nodes)
	}
	lock.Topology = cmp.Or(e.Topology, lock.Topology)
	template := archive.Job{
		Lock: name, World: s.World, Resource: s.Resource, Topology: e.Topology, Server: l.known.ServerOf(name, s.Server),
		Seed: e.Seed, TTL: e.TTL, Auto: true, Traits: s.Traits, Nodes: l.known.NodesOf(name, e.Nodes),
	}
	var firsts []Job
	add := func(scenario, name string) {
		j := Job{Job: template, Name: name}
		j.Scenario = scenario
		if within != nil && scenario == probe.LongWork {
			j.Work = within.bounds.Work
		}
		firsts = append(firsts, j)
	}
	for _, sc := range l.scenarios[0] {
		add(sc.asked, sc.Name)
	}
	if s.choosesScenarios() {
		for _, scenario := range s.Size.Scenarios(lock) {
			add(scenario, scenario)
		}
	}
	seeds := cmp.Or(e.Seeds, s.Size.Seeds(lock, s.Efforts[name]))
	if n := len(l.jobs) + len(firsts)*seeds; n > MaxRuns {
		return tooManyRuns(n)
	}
	for _, j := range firsts {
		for j.Round = range seeds {
			j.Index = len(l.jobs)
			l.jobs = append(l.jobs, j)
			j.Seed++
		}
	}
	if s.choosesScenarios() {
		search := Job{Job: template, Index: len(l.jobs), Name: judge.SearchName, Search: true}
		search.Scenario, search.World, search.Resource = judge.SearchName, string(cluster.Sim), value.Place{}
		l.jobs = append(l.jobs, search)
	}
	if within != nil {
		// A size can depend on a race that the latencies decide, so it is compared only with one of the same seed.
		within.isDeployment, e.Seed = true, 1
		l.addMarginJob(e, within, name)
	}
	return nil
}

// possibleJobs removes the jobs that the automatic suite has chosen and that cannot run with real servers, or on the
// lock's nodes. The first job of each lock lists them as not tested.
func (g Gate) possibleJobs(ctx context.Context, jobs []Job) []Job {
	if !g.Suite.choosesScenarios() {
		return jobs
	}
	omitted := map[string][]string{}
	jobs = slices.DeleteFunc(jobs, func(j Job) bool {
		why := g.whyImpossible(ctx, j)
		if why != "" && j.Round == 0 {
			omitted[j.Lock] = append(omitted[j.Lock], why)
		}
		return why != ""
	})
	for i := range jobs {
		if isFirstOfLock(jobs, i) {
			jobs[i].omitted = omitted[jobs[i].Lock]
		}
	}
	return jobs
}

// whyImpossible names a job that cannot run and the reason, or returns "". The run itself reports any error.
func (g Gate) whyImpossible(ctx context.Context, j Job) string {
	executor, isReal := g.Runner.Executor, cluster.World(g.Suite.World).Real()
	if j.isAdded || j.IsMargin() || !isReal && (j.Search || j.Nodes == 0) {
		return ""
	}
	lock, err := executor.Lock(j.Lock)
	switch {
	case err != nil, j.Search && lock.Simulated():
		return ""
	case j.Search:
		return auto.NoSearch
	}
	s, err := executor.ScenarioOf(j.Job)
	if err != nil {
		return ""
	}
	config, err := executor.Configure(s, lock, j.Job, "")
	if err != nil {
		return ""
	}
	why := config.Misfit
	if isReal {
		why, _ = config.World.Missing(ctx, config.WithDefaults())
	}
	if why == "" {
		return ""
	}
	return j.Name + ": " + why
}
