package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/core/lists"
)

// randomTest is the runs of one lock in one scenario with a random nemesis.
type randomTest struct {
	lock, scenario, topology string
	hasBounds                bool
	// families are those that it must try.
	families []family.Family
	Totals
}

// randomTests returns the report's random tests, in the order of their cases.
func (r *Report) randomTests() []*randomTest {
	return r.groupRandom(func(*Case) string { return "" })
}

// groupRandom is like [Report.randomTests], but keeps apart the cases whose topologies differ.
func (r *Report) groupRandom(topologyOf func(*Case) string) (all []*randomTest) {
	for i := range r.Cases {
		c := &r.Cases[i]
		if !c.IsRandom() || c.Part > 0 {
			continue
		}
		test := &randomTest{lock: c.Lock, scenario: c.Scenario, topology: topologyOf(c), hasBounds: c.Within.File != ""}
		n := slices.IndexFunc(all, func(t *randomTest) bool {
			return t.lock == test.lock && t.scenario == test.scenario && t.topology == test.topology
		})
		if n < 0 {
			n, all = len(all), append(all, test)
		}
		all[n].Add(c.AllRuns())
		all[n].families = lists.AppendNew(all[n].families, c.Families...)
	}
	return all
}

// collectRandomGaps judges what a random test has covered as a whole. One short run covers little, and the others
// make up for that.
func (r *Report) collectRandomGaps() {
	for _, t := range r.randomTests() {
		var kept []Gap
		for _, g := range r.NotTested {
			isOfTest := g.Lock == t.lock && g.Scenario == t.scenario && g.Check != ""
			if !isOfTest || t.weigh(&g) {
				kept = append(kept, g)
			}
		}
		r.NotTested = kept
	}
	// What has struck on one topology shows nothing about another.
	for _, t := range r.groupRandom(func(c *Case) string { return c.Topology }) {
		gap := Gap{Lock: t.lock, Scenario: t.scenario}
		gap.Reason, gap.State = t.whyWeak(len(r.Shards.Missing()) > 0)
		if gap.Reason == "" {
			continue
		}
		if t.topology != "" {
			gap.Reason = "on " + t.topology + ", " + gap.Reason
		}
		r.NotTested = append(r.NotTested, gap)
	}
}

// essentialChecks must have a verdict in most runs of a random test. Any other check needs only one.
var essentialChecks = []string{checks.Coverage, checks.Exclusion, checks.Updates, checks.Linearizability}

// weigh counts the runs that have the gap of a check, and reports whether it is a gap of the whole test.
func (t *randomTest) weigh(g *Gap) bool {
	g.Runs = max(g.Runs, t.Inconclusive[g.Check])
	wasJudged := g.Check != checks.Assumptions && slices.Contains(checks.Names(), g.Check)
	switch {
	case g.State != New || !wasJudged:
		return true
	case slices.Contains(essentialChecks, g.Check):
		return 2*g.Runs >= t.Runs
	}
	g.State = Tolerated
	return g.Runs >= t.Runs
}

// leastHeldPercent is the share of a random test for which the lock must be held. The built-in scenario holds it for
// about half of the time.
const leastHeldPercent = 5

// whyWeak returns why the runs have tested little, or "". Too strong a nemesis lets nobody hold the lock, and too
// weak a one disturbs no holder. A shard need not have every family, because the merged result is judged again.
func (t *randomTest) whyWeak(isShard bool) (reason string, _ State) {
	injected, metHold, needsFaults := 0, 0, !t.hasBounds
	for _, f := range family.All() {
		count, wasDrawn := t.Figures[f.FigureInjected()]
		injected, metHold, needsFaults = injected+count, metHold+t.Figures[f.FigureMetHold()], needsFaults || wasDrawn
	}
	moreFaults, everyFamily := "use a longer --time-limit", "Use a longer --time-limit"
	if !t.hasBounds {
		moreFaults += ", or a shorter --nemesis-interval"
		everyFamily += ", or leave them out of --nemesis"
	}
	missed := t.missedFamilies()
	switch {
	case t.Judged == 0 || t.Missing > 0 || 2*t.Inconclusive[checks.Coverage] >= t.Runs: // another gap explains that
		return "", ""
	case t.HeldPercent() < leastHeldPercent && !t.hasBounds: // their work may be that short
		return fmt.Sprintf("the lock was held for less than %d %% of the time: "+
			"use fewer families in --nemesis, or a longer --nemesis-interval", leastHeldPercent), New
	case t.Figures[family.FigureUncontended] == t.Judged:
		return "no client asked for the lock while another held it", New
	case missed != "" && !isShard:
		return "these families of faults never met a hold: " + missed + ". " + everyFamily, New
	case !needsFaults:
		return "", ""
	case injected == 0:
		return "no fault was injected: " + moreFaults, New
	case metHold == 0:
		return "no fault met a hold: " + moreFaults, New
	case missed != "":
		return "these families of faults must meet a hold in another shard: " + missed, Tolerated
	}
	return "", ""
}

// missedFamilies lists the families that the test must try, and whose faults have never met a hold.
func (t *randomTest) missedFamilies() string {
	var missed []string
	for _, f := range t.families {
		if t.Figures[f.FigureMetHold()] == 0 {
			missed = append(missed, string(f))
		}
	}
	return strings.Join(missed, ", ")
}

// unfinishedGaps returns the runs of a random case that have no result.
func (c *Case) unfinishedGaps() (gaps []Gap) {
	if c.Totals == nil {
		return nil
	}
	if n := c.Totals.Missing; n > 0 && c.Run != nil { // otherwise the case itself was not run
		gaps = append(gaps, Gap{Reason: "not run: " + c.Reason, State: New, Runs: n})
	}
	if n := c.Totals.Failed; n > 1 {
		gaps = append(gaps, Gap{Lock: c.Lock, Scenario: c.Scenario, Reason: "failed in all", State: New, Runs: n})
	}
	return gaps
}

// refusedDraw returns the gap that replaces the result of a random run whose TTL or nodes the lock has rejected. A
// lock that rejects every run has not been tested at all.
func (r *Report) refusedDraw(c *Case) (Gap, bool) {
	if !c.IsRandom() || c.Run == nil || c.Run.Refusal == "" {
		return Gap{}, false
	}
	hasRun := slices.ContainsFunc(r.randomTests(), func(t *randomTest) bool { return t.lock == c.Lock && t.Judged > 0 })
	reason := NotApplicable("some of the drawn TTLs or numbers of nodes", c.Run.Refusal)
	if c.Within.File != "" { // the TTL and the nodes are the same in every run, so the faults have kept all clients out
		reason = "in some runs, no request reached a node: " + FirstLine(c.Run.Refusal)
	}
	return Gap{Lock: c.Lock, Scenario: c.Scenario, Reason: reason, State: Tolerated}, hasRun
}
