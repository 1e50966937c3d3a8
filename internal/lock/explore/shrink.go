package explore

import (
	"context"
	"math"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Size measures a plan.
type Size struct {
	Faults int `json:"faults"`
	// Clients counts each thread of a client.
	Clients int `json:"clients"`
	// Rounds is the number of acquires that were granted, the final phase included.
	Rounds int `json:"rounds"`
}

// Shrinking is the size of a plan when it was found, and after it was reduced.
type Shrinking struct {
	From Size `json:"from"`
	To   Size `json:"to"`
	// Runs is the number of smaller plans that were tried.
	Runs int `json:"runs"`
}

const (
	// maxShrinkRuns limits the runs for one plan.
	maxShrinkRuns = 30
	// lengthStep is the precision with which the shortest length is searched, in TTLs.
	lengthStep = 0.2
)

// shrinkDefects shrinks the plan that represents each defect in the report. A shrunk plan may
// make another one the clearest, which is then shrunk too.
func (x *searcher) shrinkDefects(ctx context.Context) {
	for again := x.Shrink != ""; again && !x.expired(ctx); {
		again = false
		for _, d := range x.findings.Report().Defects {
			if d.Part < 1 || d.Part > len(x.findings.Groups) || !d.Severity.AtLeast(x.Shrink) {
				continue
			}
			if g := &x.findings.Groups[d.Part-1]; g.Shrunk == nil && !g.Excused {
				x.shrink(ctx, g)
				again = true
			}
		}
	}
}

// shrinker reduces the plan of one group.
type shrinker struct {
	*searcher
	ctx   context.Context
	group *Group
	// defects are those of the original run, all of which a smaller plan must show.
	defects []judge.Cause
}

func (x *searcher) shrink(ctx context.Context, g *Group) {
	s := shrinker{searcher: x, ctx: ctx, group: g}
	for _, c := range judge.CausesByStep(g.run) {
		if c.Severity().AtLeast(g.Severity) {
			s.defects = append(s.defects, c)
		}
	}
	g.Shrunk, g.extents = &Shrinking{From: sizeOf(g.best, g.run)}, judge.Extents(g.run)
	if !stalled(g.run) { // each such run takes seconds
		for slices.ContainsFunc(simpler(g.best), s.try) {
		}
		s.shorten()
	}
	g.Shrunk.To = sizeOf(g.best, g.run)
}

func sizeOf(p plan, r judge.Run) Size {
	return Size{Faults: len(p.scenario.Nemesis), Clients: p.scenario.Clients * p.scenario.Workload.Wide(), Rounds: int(judge.Grants(r))}
}

// simpler returns the plans that have one fault, client, thread or feature less than p.
func simpler(p plan) (out []plan) {
	add := func(possible bool, change func(*scenarios.Scenario)) {
		if possible {
			out = append(out, p.changed(change))
		}
	}
	if p.drawn { // the faults of other plans are their cause, which baselines refer to
		for i := range p.faults {
			out = append(out, newDrawnPlan(p.scenario, slices.Delete(slices.Clone(p.faults), i, i+1)))
		}
	}
	w := p.scenario.Workload
	add(p.scenario.Clients > 1, func(s *scenarios.Scenario) { s.Clients-- })
	add(w.Threads > 1, func(s *scenarios.Scenario) { s.Workload.Threads-- })
	add(w.Depth > 1, func(s *scenarios.Scenario) { s.Workload.Depth-- })
	add(len(w.Locks) > 1, func(s *scenarios.Scenario) { s.Workload.Locks = nil })
	add(len(w.Windows) > 0, func(s *scenarios.Scenario) { s.Workload.Windows = nil })
	return out
}

// changed returns p with a changed copy of its scenario.
func (p plan) changed(change func(*scenarios.Scenario)) plan {
	s := *p.scenario
	change(&s)
	p.scenario = &s
	return p
}

// shorten searches for the shortest safety phase, and so for the fewest rounds.
func (s shrinker) shorten() {
	tryLength := func(ttls float64) bool {
		return s.try(s.group.best.changed(func(sc *scenarios.Scenario) {
			length := math.Ceil(ttls*100) / 100
			if sc.Final.Wait.TTLs > quickRecovery { // that bound is meant to follow the fault directly
				sc.Final.Wait.TTLs = waitUntilSameTime(sc, length)
			}
			sc.Length = nemesis.TTLs(length)
		}))
	}
	low, high := 0.05, s.group.best.scenario.Length.TTLs
	if high-low < lengthStep || tryLength(low) {
		return
	}
	for high-low >= lengthStep {
		if middle := (low + high) / 2; tryLength(middle) {
			high = middle
		} else {
			low = middle
		}
	}
}

// try runs a plan, and makes it the group's if it is valid and shows the same finding.
func (s shrinker) try(p plan) bool {
	g := s.group
	if g.Shrunk.Runs >= maxShrinkRuns || s.expired(s.ctx) || p.scenario.Validate() != nil {
		return false
	}
	j, err := s.fastJob(p)
	if err != nil {
		return false
	}
	g.Shrunk.Runs++
	res, err := s.run(s.ctx, p, j, false)
	if err != nil || interrupted(res.Run) || faultUntriggered(res.Run) && !faultUntriggered(g.run) {
		return false
	}
	if before, after := sizeOf(g.best, g.run), sizeOf(p, res.Run); after.Faults == before.Faults && after.Clients == before.Clients && after.Rounds > before.Rounds {
		return false
	}
	got, shown := s.sorter.assess(p, res.Run), judge.CausesByStep(res.Run)
	i := slices.IndexFunc(got.Symptoms, func(v judge.Symptom) bool { return v.Check == g.Check && v.Kind == g.Kind && v.Severity == g.Severity })
	isLost := func(c judge.Cause) bool { return !slices.ContainsFunc(shown, c.IsLike) }
	if i < 0 || got.Failure != "" || got.Excused || slices.ContainsFunc(s.defects, isLost) {
		return false
	}
	g.best, g.run = p, res.Run
	g.Faults, g.Plan, g.Summary, g.Stack = len(p.faults), p.describe(), got.Symptoms[i].Violation.Summary, got.Symptoms[i].Stack
	return true
}

// faultUntriggered reports whether a fault of the run was never triggered.
func faultUntriggered(r judge.Run) bool {
	return slices.ContainsFunc(r.Checks, func(c checker.Result) bool { return c.Figures[checker.FigureUnstruck] > 0 })
}
