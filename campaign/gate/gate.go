package gate

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/campaign/explore"
	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/internal/pipeline/auto"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// Gate runs a suite, or one shard of it, and compares the results with the scenarios'
// expectations and with a baseline. No run is retried: a violation that shows once is a failure.
type Gate struct {
	Suite *Suite
	Shard Shard
	// Locks are the locks that the suite may name.
	Locks Locks
	// Baseline may be nil; BaselineFile is how reports name it.
	Baseline     *Baseline
	BaselineFile string
	// FailOn is the least severity that fails the gate. The default is bugs for the suite
	// [Auto], and every finding for the others.
	FailOn checks.Severity
	// RunID identifies this gate run. All of its shards share it.
	RunID string
	// Budget is the time after which no further run starts. Zero is no limit.
	Budget time.Duration
	Runner runs.Runner
	// Without, if set, reports whether to omit a job from the suite.
	Without func(store.Job) bool
	// Searched, if set, is called after each run of a fault search.
	Searched func()

	_ struct{} // named fields only
}

// timelineWidth keeps a timeline within the width of a CI log and summary.
const timelineWidth = 100

// Plan returns the shard's jobs and the identity of their suite.
func (g Gate) Plan() ([]Job, reports.GateSuite, error) {
	load := g.Runner.Kit.LoadScenario
	id := reports.GateSuite{Name: g.Suite.Name, File: g.Suite.File}
	jobs, err := g.Suite.Jobs(g.Locks, load)
	if err != nil {
		return nil, id, err
	}
	jobs = slices.DeleteFunc(jobs, func(j Job) bool {
		if j.Search {
			return g.omitsSearch(j.Lock)
		}
		return g.Without != nil && g.Without(j.Job)
	})
	for i := range jobs {
		jobs[i].Index = i
	}
	id.Runs = len(jobs)
	if len(jobs) == 0 {
		return nil, id, fmt.Errorf("the suite %s has no run for this choice of locks", g.Suite.Name)
	}
	if g.Shard.Of > len(jobs) {
		return nil, id, fmt.Errorf("the suite %s has %d runs, too few for %d shards", g.Suite.Name, len(jobs), g.Shard.Of)
	}
	id.Fingerprint, err = Fingerprint(jobs, load)
	return g.Shard.Cut(jobs), id, err
}

// omitsSearch reports whether the suite skips a lock's fault search because the simulator cannot run it.
func (g Gate) omitsSearch(name string) bool {
	if !g.Suite.automatic() || !cluster.World(g.Suite.World).Real() {
		return false
	}
	lock, _ := g.Runner.Kit.Lock(name) // the search reports a missing lock
	return !lock.Simulated()
}

// Play runs the jobs that [Gate.Plan] returned.
func (g Gate) Play(ctx context.Context, jobs []Job, id reports.GateSuite) *reports.Gate {
	if g.Budget > 0 {
		g.Runner.Until = time.Now().Add(g.Budget)
	}
	if g.Runner.Crew == nil {
		g.Runner.Crew = &runs.Crew{}
		defer g.Runner.Crew.End()
	}
	out := &reports.Gate{
		Suite: id, Shards: reports.GateShards{Of: max(g.Shard.Of, 1), Have: []int{max(g.Shard.I, 1)}}, RunID: g.RunID, FailOn: g.FailOn,
	}
	if g.Suite.automatic() {
		out.Mode, out.FailOn = judge.ModeAuto, auto.FailOn(g.FailOn)
	}
	if g.Baseline != nil {
		out.Baseline = &reports.GateBaseline{File: g.BaselineFile, Findings: append([]reports.Finding{}, g.Baseline.Findings...)}
	}
	out.Cases = g.runScenarios(ctx, slices.DeleteFunc(ByRounds(jobs), func(j Job) bool { return j.Search }))
	if cluster.World(g.Suite.World).Real() { // the search is simulated, in workers of another kind
		g.Runner.Crew.End()
	}
	for _, j := range jobs {
		if j.Search {
			out.Cases = append(out.Cases, g.search(ctx, j)...)
		}
	}
	out.Interrupted = ctx.Err() != nil
	out.Settle()
	for i := range out.Cases {
		if c := &out.Cases[i]; c.Status == reports.CaseFailed {
			c.Picture = timelineOf(*c.Run)
		}
	}
	return out
}

func (g Gate) runScenarios(ctx context.Context, jobs []Job) []reports.Case {
	var batch []store.Job
	for _, j := range jobs {
		batch = append(batch, j.Job)
	}
	var cases []reports.Case
	for i, run := range g.Runner.RunAll(ctx, batch) {
		c := caseOf(jobs[i])
		c.Run = run
		if run != nil {
			run.Scenario = c.Scenario // a run that failed early knows only its path
		} else {
			c.Reason = g.whyNotRun(ctx)
		}
		if g.omitsSearch(jobs[i].Lock) && !slices.ContainsFunc(jobs[:i], func(j Job) bool { return j.Lock == jobs[i].Lock }) {
			c.Omitted = []string{auto.NoSearch}
		}
		cases = append(cases, c)
	}
	return cases
}

// search runs the fault search of one lock.
func (g Gate) search(ctx context.Context, j Job) []reports.Case {
	r := g.Runner
	search := auto.Search{Exploration: explore.Exploration{
		Kit: r.Kit, Child: r.Child, Workers: r.Crew, Until: r.Until, Out: r.Root, Done: g.Searched,
		Lock: j.Lock, Seed: j.Seed, Auto: true, Shrink: auto.FailOn(g.FailOn), Topology: cluster.Topology(j.Topology), Server: j.Server,
	}}
	expired := func() bool { return ctx.Err() != nil || !r.Until.IsZero() && !time.Now().Before(r.Until) }
	cases := []reports.Case{search.Case()}
	if !expired() {
		_, cases = search.Run(ctx)
	}
	if expired() { // its findings count, but an incomplete search is not a pass
		cases[0].Run, cases[0].Reason = nil, g.whyNotRun(ctx)
	}
	for i := range cases {
		cases[i].Index = j.Index
	}
	return cases
}

func (g Gate) whyNotRun(ctx context.Context) string {
	if ctx.Err() != nil {
		return "the gate was interrupted"
	}
	return fmt.Sprintf("the budget of %v was used up", g.Budget)
}

func caseOf(j Job) reports.Case {
	c := reports.Case{
		Index: j.Index, Scenario: j.Name, Lock: infile.BaseName(j.Lock), World: j.World, Topology: j.Topology, Seed: j.Seed,
		TTLNanos: int64(j.TTL), Repeat: runs.Repeat(j.Job),
	}
	if runs.IsPath(j.Scenario) {
		c.File = j.Scenario
	}
	return c
}

// timelineOf draws the timeline of a run. It returns nil if the history is not stored.
func timelineOf(r reports.Run) []string {
	if r.History == "" {
		return nil
	}
	h, _, err := store.ReadHistory(r.History)
	if err != nil {
		return nil
	}
	return reports.Diagram(h, r.Checks, timelineWidth, false)
}
