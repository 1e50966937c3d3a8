package judge

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// NewerRuns names runs that were added to the automatic suite after a baseline was written. What they find cannot
// be in that baseline, and must not fail a lock that has not changed.
type NewerRuns struct {
	// Lock is empty for all locks.
	Lock string `json:"lock,omitempty"`
	// Scenario is the name of a scenario, or a part of the names of some plans.
	Scenario string `json:"scenario"`
	// Topology is empty for all topologies.
	Topology cluster.Topology `json:"topology,omitempty"`
}

func (n NewerRuns) include(c *Case) bool {
	isOnTopology := n.Topology == "" || string(n.Topology) == c.Run.Topology
	return (n.Lock == "" || n.Lock == c.Lock) && isOnTopology && strings.Contains(c.Scenario, n.Scenario)
}

// RequestPrefix returns what precedes the name of a request to a store in the name of a plan.
func RequestPrefix(store cluster.Topology) string {
	if store == cluster.Etcd {
		return "RPC "
	}
	return "statement "
}

// newerRunGap returns the gap that replaces the result of such a run, if that might fail the suite.
func (r *Report) newerRunGap(c *Case) (Gap, bool) {
	if r.modeOf(c) != ModeAuto || r.Baseline == nil || c.Run == nil || c.Run.failed() {
		return Gap{}, false
	}
	if !slices.ContainsFunc(r.Baseline.Newer, func(n NewerRuns) bool { return n.include(c) }) {
		return Gap{}, false
	}
	var seen string
	_, isUnjudged := NotJudged(*c.Run)
	switch causes := Causes(*c.Run); {
	case len(causes) > 0 && causes[0].Severity().AtLeast(r.Threshold(c)):
		seen = "what it finds (" + string(causes[0].Severity()) + ")"
	case isUnjudged:
		seen = "its unknown result"
	default:
		return Gap{}, false
	}
	reason := "the baseline is older than this run, so " + seen + " does not count. " +
		"To see and accept that, use --update-baseline, or HOLDFAST_ACCEPT=1 in go test"
	return Gap{Lock: c.Lock, Scenario: c.Scenario, Reason: reason, State: Tolerated, Runs: 1, Repeat: c.Repeat}, true
}

// CountNewerRuns evaluates the report as if its baseline knew all runs. It must precede an update of the baseline,
// which then knows them.
func (r *Report) CountNewerRuns() {
	if b := r.Baseline; b != nil && len(b.Newer) > 0 {
		r.Baseline = &Baseline{File: b.File, Findings: b.Findings}
		r.Evaluate()
	}
}
