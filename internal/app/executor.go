package app

import (
	"context"
	"encoding/json"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/pipeline/engine"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/store"
)

// message is what a worker process gets for one run.
type message struct {
	copies.Task
	Profile      *facts.Profile
	BuildOptions json.RawMessage
	// Exclusive is true if runs share data, so that only one can happen at a time.
	Exclusive bool
}

// executor sends the tasks of a search to the engine. It implements [copies.Executor].
type executor struct {
	Execution
	search *search.Search
}

func (e executor) Execute(ctx context.Context, b copies.Batch) []*trace.Trace {
	batch := engine.Batch{Deadline: b.Deadline}
	if b.Done != nil {
		batch.Done = func(judge.Run) { b.Done() }
	}
	for _, task := range b.Tasks {
		batch.Jobs = append(batch.Jobs, e.job(task, b.Profile))
	}
	traces := make([]*trace.Trace, len(b.Tasks))
	for i, result := range e.Engine.Results(ctx, batch) {
		if result != nil {
			traces[i] = traceOf(result)
		}
	}
	return traces
}

func (e executor) job(task copies.Task, p *facts.Profile) store.Job {
	s := e.search
	task.Setting.Seed, task.Setting.Deployment, task.Setting.Observe = s.Seed, s.Deployment, s.ComparesRuns()
	task.Setting.ObserveFunctions = s.Serial
	sharesServers := len(s.Real) > 0 && !task.Setting.Cloned
	m := message{Task: task, Profile: p, BuildOptions: e.BuildOptions, Exclusive: sharesServers || len(p.Files) > 0}
	inline, _ := json.Marshal(m) // a message has only plain fields
	return store.Job{
		Scenario: judge.SearchPrefix + task.Plan.Scenario(), Lock: s.Name, Seed: s.Seed,
		World: string(cluster.Sim), Topology: string(s.Deployment.Topology), Inline: string(inline),
	}
}

func traceOf(result *engine.Result) *trace.Trace {
	if result.Observed == nil {
		return trace.Failure(result.Error)
	}
	var t trace.Trace
	if err := json.Unmarshal(result.Observed, &t); err != nil {
		return trace.Failure(err.Error())
	}
	return &t
}
