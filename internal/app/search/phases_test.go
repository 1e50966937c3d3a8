package search

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

// TestPhasesOfEachRole lists what a search of fenced data with an invariant tests.
func TestPhasesOfEachRole(t *testing.T) {
	columns := []struct {
		name  string
		roles trace.Workload
	}{
		{"job", trace.Workload{"": trace.Job}},
		{"loop", trace.Workload{"": trace.Endless}},
		{"server", trace.Workload{"": trace.Service}},
		{"job+loop", trace.Workload{"": trace.Job, "other": trace.Endless}},
		{"loop+loop", trace.Workload{"": trace.Endless, "other": trace.Endless}},
		{"server+loop", trace.Workload{"": trace.Service, "other": trace.Endless}},
	}
	lines, names := map[string]string{}, []string{"phase"}
	for _, r := range tableFor(t, nil) {
		if r.name != "" && !slices.Contains(names, r.name) {
			names = append(names, r.name)
		}
	}
	for _, column := range columns {
		cells := map[string]string{"phase": column.name}
		for _, r := range tableFor(t, column.roles) {
			if r.appliesTo(column.roles) {
				cells[r.name] = "runs"
			}
		}
		alone := trace.Workload{"": column.roles[""]}
		for _, r := range tableFor(t, alone) {
			if r.appliesTo(alone) && cells[r.name] == "" {
				t.Errorf("%s lacks the phase %q, which its first program has alone", column.name, r.name)
			}
		}
		for _, name := range names {
			lines[name] += fmt.Sprintf("%-11s", cmp.Or(cells[name], "-"))
		}
	}
	var text strings.Builder
	for _, name := range names {
		fmt.Fprintf(&text, "%-26s%s\n", name, strings.TrimSpace(lines[name]))
	}
	golden.Check(t, "phases.txt", text.String())
}

func tableFor(t *testing.T, roles trace.Workload) []row {
	t.Helper()
	written, err := textcase.ReadProgram("once: sent\n-- alone\n0.001 w1 INCR sent -> 1")
	if err != nil {
		t.Fatal(err)
	}
	d := newDriver(t.Context(), Search{Options: options.Options{Fenced: true}}, nil)
	p := d.program
	p.profile.Workload = roles
	p.alone = &outcome{Trace: written.Runs[0].Trace, plan: plan.Plan{Starts: startTogether(1)}}
	p.points = p.planner.pointsOf(p.alone)
	return d.phases()
}
