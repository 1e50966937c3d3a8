package gate

import (
	"context"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/lock/auto"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
)

// examineDeployment completes the case of a search within the bounds of the automatic suite with the sizes that the
// lock tolerates. It returns that case, and a further one for each set of faults that does harm. A baseline may accept
// some of those, so the first that the search finds is not enough.
func (g Gate) examineDeployment(
	ctx context.Context, j Job, whole judge.Case, search *bounds.Search, result *bounds.Result,
) []judge.Case {
	var causes []judge.Case
	for i, a := range result.Answers {
		summary := &whole.Margin.Harms[i]
		summary.Faults, summary.Summary, summary.Scenario = nil, "", ""
		if a.Verdict == bounds.Unsafe {
			witnesses, unknown := search.MinimalWitnesses(ctx, j.margin.bounds, a.Harm)
			if len(witnesses) == 0 { // without the other kinds, its faults have no verdict
				witnesses = append(witnesses, a.Witness)
			}
			for _, w := range witnesses {
				causes = g.addCause(ctx, j, whole, causes, harmOf(j.margin, a.Harm, w))
			}
			if unknown != "" {
				summary.Verdict, summary.Reason = checker.Unknown, unknown
			}
		}
		if needsSizes := g.Suite.Size != auto.Quick || g.Baseline != nil; needsSizes && a.Verdict != bounds.Unknown {
			for _, t := range search.Tolerances(ctx, j.margin.bounds, a.Harm) {
				confirmed := g.confirmTolerance(ctx, j, &whole, a.Harm, t)
				whole.Margin.Tolerances = append(whole.Margin.Tolerances, confirmed)
			}
		}
	}
	whole = g.showShrinkage(ctx, j, whole, search)
	whole.Margin.Runs, whole.Searched = search.Runs(), search.Runs()
	return append([]judge.Case{whole}, causes...)
}

// addCause adds a harm to the case of its faults. It replays the first harm of each case.
func (g Gate) addCause(
	ctx context.Context, j Job, whole judge.Case, causes []judge.Case, h judge.MarginHarm,
) []judge.Case {
	for _, c := range causes {
		if c.Margin.Harms[0].HasFaultsOf(h) {
			c.Margin.Harms = append(c.Margin.Harms, h)
			return causes
		}
	}
	c := whole
	c.Part, c.Omitted = len(causes)+1, nil
	c.Margin = &judge.Margin{IsDeployment: true, Tested: whole.Margin.Tested, Harms: []judge.MarginHarm{h}}
	return append(causes, g.replay(ctx, j, c, h))
}

// furtherSeeds is the number of seeds with which a tolerance that has shrunk is measured again.
const furtherSeeds = 2

// confirmTolerance returns a tolerance, unless it has shrunk only with this seed. A renewal that arrives just as its
// lease ends is such a race, and the lock's own randomness or a harmless change can turn it.
func (g Gate) confirmTolerance(
	ctx context.Context, j Job, c *judge.Case, harm bounds.Harm, t bounds.Tolerance,
) judge.Tolerance {
	first := toleranceOf(harm, t)
	if g.Baseline == nil {
		return first
	}
	if _, hasShrunk := first.ShrunkFrom(c, g.Baseline.Findings); !hasShrunk {
		return first
	}
	for range furtherSeeds {
		j.Seed++
		search, err := g.searchWithin(j)
		if err != nil { // the first search had the lock
			break
		}
		again := toleranceOf(harm, search.Remeasure(ctx, j.margin.bounds, harm, t))
		if _, hasShrunk := again.ShrunkFrom(c, g.Baseline.Findings); !hasShrunk && again.Size != "" {
			return again
		}
	}
	return first
}

// showShrinkage returns the case with a run that does harm at a size which the baseline records, if there is one.
func (g Gate) showShrinkage(ctx context.Context, j Job, c judge.Case, search *bounds.Search) judge.Case {
	if g.Baseline == nil {
		return c
	}
	for _, t := range c.Margin.Tolerances {
		recorded, hasShrunk := t.ShrunkFrom(&c, g.Baseline.Findings)
		if !hasShrunk {
			continue
		}
		harm, measured := bounds.Harm(t.Harm), bounds.Tolerance{IsMinorityPrompt: t.IsMinorityPrompt}
		measured.Bound = bounds.Dimension(t.Bound)
		if w := search.WitnessAt(ctx, j.margin.bounds, harm, measured, recorded); w != nil {
			shown := harmOf(j.margin, harm, w)
			c.Margin.Shrinkage = &shown
			return g.replay(ctx, j, c, shown)
		}
	}
	return c
}

func toleranceOf(harm bounds.Harm, t bounds.Tolerance) judge.Tolerance {
	out := judge.Tolerance{
		Harm: string(harm), Bound: string(t.Bound), IsMinorityPrompt: t.IsMinorityPrompt,
		IsMinimum: t.Bound.IsMinimum(), Slack: t.Slack,
	}
	switch {
	case t.Status == bounds.LimitUnknown:
		out.Reason = t.Reason
	case t.IsNone:
		out.Size = judge.NoSize
	default:
		out.Size, out.IsEndOfRange = t.Bound.Format(t.Value), t.Status == bounds.LimitNone
	}
	return out
}
