package soak

import (
	"fmt"
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/lists"
	"github.com/holdfast-io/holdfast/core/text"
)

// LostUpdates returns a table's cell such as "7 of 80".
func (l *Lock) LostUpdates() string {
	if l.Writes == 0 {
		return "no writes"
	}
	return fmt.Sprintf("%d of %d", l.Lost, l.Writes)
}

// Linearizable returns a table's cell: whether the history of every run was linearizable.
func (l *Lock) Linearizable() string {
	if l.Witness != nil { // the totals lack the run of a shrunk scenario
		return "no"
	}
	return cell(l.Linearizability, "yes", "no", "-")
}

// FencingAudit returns a table's cell: whether tokens increased, and the resource accepted no stale one.
func (l *Lock) FencingAudit() string {
	if l.Runs == 0 {
		return "-"
	}
	return cell(l.Fencing, "passed", "failed", "no tokens")
}

func cell(a judge.Audit, passed, violated, notApplicable string) string {
	switch {
	case a.Violated > 0:
		return violated
	case a.Unknown > 0:
		return "unknown"
	case a.Passed > 0:
		return passed
	}
	return notApplicable
}

// String returns a phrase such as "kill 31 of 40 (2 more skipped)": the faults that met a hold, of those injected.
func (f Faults) String() string {
	phrase := fmt.Sprintf("%s %d of %d", f.Family, f.MetHold, f.Injected)
	if f.Skipped > 0 {
		phrase += fmt.Sprintf(" (%d more skipped)", f.Skipped)
	}
	return phrase
}

// WithinSummary names the bounds within which the runs have stayed, and their nodes. It returns "" without bounds.
func (r *Report) WithinSummary() string {
	if len(r.Locks) == 0 || r.Locks[0].Within.File == "" { // one file applies to every lock
		return ""
	}
	var deployments []string
	locks := map[string][]string{}
	for _, l := range r.Locks {
		on := text.Nodes(l.Within.Nodes)
		if cluster.Topology(l.Topology).Replicates() {
			on += " (" + l.Topology + ")"
		}
		deployments, locks[on] = lists.AppendNew(deployments, on), append(locks[on], l.Name)
	}
	for i, on := range deployments {
		deployments[i] = strings.Join(locks[on], ", ") + " on " + on
	}
	return fmt.Sprintf("Every run stayed within the bounds of %s: %s.",
		r.Locks[0].Within.File, strings.Join(deployments, "; "))
}

// HarmSummary states which harms a cause has done within bounds, or returns "".
func (c *Cause) HarmSummary() string {
	if len(c.Harms) == 0 {
		return ""
	}
	return "Within your bounds it leads to " + strings.Join(c.Harms, " and ") + "."
}

// maxNamedFaults is the size up to which the faults of a shrunk scenario are listed.
const maxNamedFaults = 5

// Shrinking describes the shrunk scenario of one of the lock's causes in a sentence, or returns "" if none was tried.
func (l *Lock) Shrinking(c *Cause) string {
	s, isReal := c.Shrunk, cluster.World(l.World).Real()
	switch {
	case s == nil:
		return ""
	case s.Scenario == "" && isReal:
		return "Not restaged: " + s.Reason + "."
	case s.Scenario == "":
		return "Not shrunk: " + s.Reason + "."
	}
	faults := "no fault"
	if len(s.Faults) > 0 {
		faults = text.Count(len(s.Faults), "fault")
	}
	if len(s.Faults) > 0 && len(s.Faults) <= maxNamedFaults {
		faults += ": " + strings.Join(s.Faults, "; ")
	}
	if isReal {
		return "The simulator shows it too, with " + faults + "."
	}
	return "It shows with " + faults + "."
}
