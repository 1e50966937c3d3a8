package judge

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/family"
)

// Totals add up the runs of a random test, most of which are not kept. The order of the runs does not matter, so
// shards and a resumed command get the totals of an uninterrupted one.
type Totals struct {
	// Runs counts the runs that have ended without an error, and Time is the sum of their lengths. Judged counts
	// those of them that the checks could judge.
	Runs   int           `json:"runs"`
	Time   time.Duration `json:"time_ns"`
	Judged int           `json:"judged"`
	// Failed counts the runs that have ended with an error, and Missing those that were not started.
	Failed  int `json:"failed,omitempty"`
	Missing int `json:"missing,omitempty"`

	Topologies Set `json:"topologies,omitempty"`
	// Nodes has each [Run.Nodes] other than 0.
	Nodes Set `json:"nodes,omitempty"`
	// Figures are the sums of the figures of the coverage check, and of the writes and the lost updates.
	Figures         map[string]int `json:"figures,omitempty"`
	Linearizability Audit          `json:"linearizability"`
	Fencing         Audit          `json:"fencing"`
	// Inconclusive counts, for each check, the runs in which it had no verdict.
	Inconclusive map[string]int `json:"inconclusive,omitempty"`
	// Causes are indexed by [Incidents.ID].
	Causes map[string]CauseTotals `json:"causes,omitempty"`
}

// Audit counts runs by the verdict of one check. It has none if the check does not apply.
type Audit struct {
	Passed   int `json:"passed"`
	Violated int `json:"violated"`
	Unknown  int `json:"unknown"`
}

// CauseTotals counts what one cause has led to.
type CauseTotals struct {
	Violations int `json:"violations"`
	Runs       int `json:"runs"`
	// LostUpdates counts the lost writes, and BackwardTokens the grants whose token was not above all earlier ones.
	LostUpdates    int `json:"lost_updates"`
	BackwardTokens int `json:"backward_tokens"`
}

// TotalsOf returns the totals of one run, which was planned to last for the given time.
func TotalsOf(run Run, length time.Duration) Totals {
	switch {
	case run.Refusal != "":
		return Totals{}
	case run.Error != "":
		return Totals{Failed: 1}
	}
	t := Totals{
		Runs: 1, Time: length, Topologies: Set(run.Topology),
		Figures: map[string]int{}, Inconclusive: map[string]int{}, Causes: map[string]CauseTotals{},
	}
	if run.Nodes > 0 {
		t.Nodes = Set(strconv.Itoa(run.Nodes))
	}
	for _, check := range run.Checks {
		t.addCheck(check)
	}
	for _, incidents := range IncidentsOf(run) {
		t.Causes[incidents.ID()] = t.Causes[incidents.ID()].plus(incidents.Totals())
	}
	return t
}

func (t *Totals) addCheck(check checker.Result) {
	if check.Applies && check.Verdict == checker.Unknown {
		t.Inconclusive[check.Name] = 1
	}
	switch check.Name {
	case checks.Linearizability:
		t.Linearizability = auditOf(check)
	case checks.Fencing:
		t.Fencing = auditOf(check)
	case checks.Updates:
		for _, name := range []string{checker.FigureWrites, checker.FigureLost} {
			t.Figures[name] = int(check.Figures[name])
		}
	case checks.Coverage:
		if _, isRandom := check.Figures[family.FigureHolds]; isRandom {
			t.Judged = 1
		}
		for name, value := range check.Figures {
			if slices.Contains(family.Figures(), name) {
				t.Figures[name] = int(math.Round(value))
			}
		}
	}
}

func auditOf(check checker.Result) Audit {
	switch {
	case !check.Applies:
		return Audit{}
	case check.Verdict == checker.Pass:
		return Audit{Passed: 1}
	case check.Verdict == checker.Violation:
		return Audit{Violated: 1}
	}
	return Audit{Unknown: 1}
}

// Add adds the runs of o.
func (t *Totals) Add(o Totals) {
	t.Runs, t.Time, t.Judged = t.Runs+o.Runs, t.Time+o.Time, t.Judged+o.Judged
	t.Failed, t.Missing = t.Failed+o.Failed, t.Missing+o.Missing
	t.Topologies, t.Nodes = t.Topologies.With(o.Topologies.Items()...), t.Nodes.With(o.Nodes.Items()...)
	t.Linearizability, t.Fencing = t.Linearizability.plus(o.Linearizability), t.Fencing.plus(o.Fencing)
	sum := func(a, b int) int { return a + b }
	t.Figures, t.Inconclusive = merged(t.Figures, o.Figures, sum), merged(t.Inconclusive, o.Inconclusive, sum)
	t.Causes = merged(t.Causes, o.Causes, CauseTotals.plus)
}

func merged[V any](into, from map[string]V, plus func(V, V) V) map[string]V {
	if into == nil {
		into = map[string]V{}
	}
	for key, v := range from {
		into[key] = plus(into[key], v)
	}
	return into
}

func (a Audit) plus(o Audit) Audit {
	return Audit{a.Passed + o.Passed, a.Violated + o.Violated, a.Unknown + o.Unknown}
}

func (c CauseTotals) plus(o CauseTotals) CauseTotals {
	return CauseTotals{
		Violations: c.Violations + o.Violations, Runs: c.Runs + o.Runs,
		LostUpdates: c.LostUpdates + o.LostUpdates, BackwardTokens: c.BackwardTokens + o.BackwardTokens,
	}
}

// HeldPercent returns the share of the time in which the lock was held, as the mean of the runs.
func (t *Totals) HeldPercent() float64 {
	return float64(t.Figures[family.FigureHeldPercent]) / float64(max(t.Judged, 1))
}

// Totals returns what the incidents of one run add to their cause.
func (c Incidents) Totals() CauseTotals {
	t := CauseTotals{Violations: c.Count, Runs: 1}
	for _, v := range c.Violations {
		if v.Kind == checker.LostUpdate {
			t.LostUpdates += v.Damage
		} else {
			t.BackwardTokens += v.Damage
		}
	}
	return t
}

// AllRuns returns the totals of the runs that a random case stands for. A case without totals stands for its own
// run, and a further part for none, because the first has counted it.
func (c *Case) AllRuns() Totals {
	switch {
	case c.Totals != nil:
		return *c.Totals
	case c.Part == 0 && c.Run != nil:
		return TotalsOf(*c.Run, time.Duration(c.TimeLimitNanos))
	}
	return Totals{}
}
