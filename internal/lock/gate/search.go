package gate

import (
	"cmp"
	"context"
	"path/filepath"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/archive/saved"
	"github.com/holdfast-io/holdfast/internal/lock/auto"
	"github.com/holdfast-io/holdfast/internal/lock/explore"
)

// Origin is the plan behind a case of a fault search.
type Origin struct {
	// Job runs the plan again.
	Job archive.Job
	// Plan is its file. A plan that the search has just found has a Path only if the gate collects plans.
	Plan saved.Plan
	// Finding describes what the search has found with the plan. It is empty for a plan that was saved earlier.
	Finding string
}

// plannedCase is a case with its origin.
type plannedCase struct {
	judge.Case
	origin Origin
}

func (g Gate) exploration(j Job) explore.Exploration {
	r, out := g.Runner, ""
	if r.Root != "" {
		out = filepath.Join(r.Root, "explore", infile.BaseName(j.Lock))
	}
	return explore.Exploration{
		Executor: r.Executor, Child: r.Child, Workers: r.Pool, Until: r.Until, Out: out, Done: g.Searched,
		Lock: j.Lock, Seed: j.Seed, TTL: j.TTL, Topology: cluster.Topology(j.Topology), Server: j.Server, Nodes: j.Nodes,
		Auto: true, Traits: j.Traits, Shrink: auto.FailOn(cmp.Or(g.LockFailOn[j.Lock], g.FailOn)),
	}
}

// runSaved runs the saved plans of a job that stands for a fault search. isOnlyJob is set if the gate has no other.
func (g Gate) runSaved(ctx context.Context, j Job, isOnlyJob bool) (cases []plannedCase) {
	e := g.exploration(j)
	isReplay := isOnlyJob && g.Saved.Only && len(g.Saved.First) == 1
	for _, p := range g.Saved.First {
		if g.whyNotRun(ctx, j) != "" {
			break // the search says why
		}
		c, job, err := e.RunRegression(ctx, p.Path, p.Text)
		switch {
		case err != nil:
			c = e.Cases(nil, err)[0]
		case isReplay && len(c.Omitted) > 0: // a replay that shows nothing is no pass
			c.Run, c.Reason, c.Omitted = nil, c.Omitted[0], nil
		case !g.Saved.Only && neverStarted(*c.Run):
			return cases // the first scenario reports that
		}
		g.referToPlan(&c, p)
		g.watcher.see(c)
		if g.Searched != nil {
			g.Searched()
		}
		cases = append(cases, plannedCase{c, Origin{Job: job, Plan: p}})
	}
	return cases
}

// runSearch runs the fault search of one lock. It returns the case that stands for the search, one for each of its
// findings, and those of the saved plans.
func (g Gate) runSearch(ctx context.Context, j Job, regressions []plannedCase) (cases []judge.Case) {
	var planned []plannedCase
	if !g.Saved.Only {
		var whole judge.Case
		whole, planned = g.search(ctx, j)
		whole.Index, whole.Nodes = j.Index, j.Nodes
		cases = append(cases, whole)
	}
	for i, c := range append(planned, regressions...) {
		c.Index, c.Part = j.Index, i+1
		if g.Explained != nil {
			g.Explained(c.Case, c.origin)
		}
		cases = append(cases, c.Case)
	}
	return cases
}

func (g Gate) search(ctx context.Context, j Job) (whole judge.Case, findings []plannedCase) {
	search := auto.Search{Exploration: g.exploration(j), Size: g.Suite.Size, Effort: g.Suite.Efforts[j.Lock]}
	if g.First || g.Found != nil {
		search.Exploration.Interim = func(cases []judge.Case) bool {
			g.watcher.see(cases...)
			return g.stopped()
		}
	}
	whole = search.Case()
	if g.whyNotRun(ctx, j) == "" {
		found, cases := search.Run(ctx)
		whole = cases[0]
		for _, c := range cases[1:] {
			findings = append(findings, g.withOrigin(found, c))
		}
	}
	if why := g.whyNotRun(ctx, j); why != "" { // its findings count, but an incomplete search is not a pass
		whole.Run, whole.Reason = nil, why
	}
	if g.stopped() || g.watcher.cannotStart(j.Job) { // the reason covers all that is left out
		whole.Omitted = nil
	}
	return whole, findings
}

// withOrigin returns a finding of a search with its plan, which it adds to the gate's collection.
func (g Gate) withOrigin(found *explore.Findings, c judge.Case) plannedCase {
	if g.Saved.Into == nil && g.Explained == nil {
		return plannedCase{Case: c}
	}
	group, job, noJob := found.Replay(c)
	label, text, noText := found.Regression(c)
	if err := cmp.Or(noJob, noText); err != nil {
		*c.Run = judge.AddError(*c.Run, err)
	}
	plan := saved.Plan{Name: label, Text: text}
	if g.Saved.Into != nil && noText == nil {
		plan = g.Saved.Into.Add(label, text)
		g.referToPlan(&c, plan)
	}
	return plannedCase{c, Origin{Job: job, Plan: plan, Finding: group.Kind + " after " + group.Cause}}
}

// referToPlan makes the replay command of a case run its plan from the gate's collection, if there is one.
func (g Gate) referToPlan(c *judge.Case, p saved.Plan) {
	if g.Saved.Into == nil {
		return
	}
	c.File, c.Repeat = p.Path, g.Saved.Into.Command(p.Name)
	if c.Run != nil {
		c.Run.Repeat = c.Repeat
	}
}
