package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
)

var survivalLocks = []string{"basic", "reentrant", "watchdog", "redlock", "service", "basic+fence", "reference"}

// survivalFaults are the rows of the table.
var survivalFaults = []struct{ scenario, fault string }{
	{"holder-dies", "The holder crashes"},
	{"slow-work", "The work outlasts the TTL"},
	{"pause-during-acquire", "A client is paused while it acquires"},
	{"partition-holder", "A partition cuts off the holder"},
	{"kleppmann-gc-pause", "The holder is paused before its write"},
	{"kleppmann-fencing", "The same, and the storage checks fencing tokens"},
	{"failover-before-replication", "The primary fails over before it has replicated"},
	{"crash-restart-amnesia", "A node restarts without its data"},
	{"kleppmann-clock-jump", "A node's clock jumps forward"},
}

// survivalTable returns the table of which lock survives which fault.
func survivalTable(t *testing.T) string {
	cells := survivalCells(t)
	rows := []string{
		"| Is the data safe? | " + strings.Join(survivalLocks, " | ") + " |",
		"|---|" + strings.Repeat("---|", len(survivalLocks)),
	}
	for _, f := range survivalFaults {
		row := fmt.Sprintf("| [%s](../scenarios/%s.yaml) |", f.fault, f.scenario)
		for _, lock := range survivalLocks {
			row += " " + cells[f.scenario+"/"+lock] + " |"
		}
		rows = append(rows, row)
	}
	return strings.Join(rows, "\n")
}

// survivalCells runs every lock in every scenario of the table, in the simulator. The keys are SCENARIO/LOCK.
func survivalCells(t *testing.T) map[string]string {
	args := []string{"run", "--lock", strings.Join(survivalLocks, ","), "--format", "json", "--out", "", "--quiet"}
	for _, f := range survivalFaults {
		args = append(args, f.scenario)
	}
	r := invoke(t, args...)
	var result struct{ Runs []judge.Run }
	err := json.Unmarshal([]byte(r.out), &result)
	if want := len(survivalFaults) * len(survivalLocks); err != nil || len(result.Runs) != want {
		t.Fatalf("got %d runs (%v), want %d: %s", len(result.Runs), err, want, r.errs)
	}
	cells := map[string]string{}
	for _, run := range result.Runs {
		updates := func(verdict checker.Verdict) bool {
			return slices.ContainsFunc(run.Checks, func(c checker.Result) bool {
				return c.Name == checks.Updates && c.Applies && c.Verdict == verdict
			})
		}
		switch key := run.Scenario + "/" + run.Lock; {
		case updates(checker.Pass) && run.Verdict != checker.Unknown:
			cells[key] = "**yes**"
		case updates(checker.Violation):
			cells[key] = "no"
		case strings.Contains(run.Checks[0].Reason, "the fault plan targets replicas"):
			cells[key] = "has no replicas"
		default:
			t.Fatalf("%s has no verdict: %+v", key, run.Checks)
		}
	}
	return cells
}
