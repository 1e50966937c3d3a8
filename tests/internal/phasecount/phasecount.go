// Package phasecount counts, for each phase of a search, its runs in a pass and the bugs that only this phase finds.
// A phase that finds no bug alone, and that a pass does not need as evidence, does not belong in the quick search.
package phasecount

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/holdfast-io/holdfast/internal/app/search"
)

// Environment variables that carry the request of a count to the process that searches.
const (
	fileVariable = "PHASECOUNT_FILE" // the file to which each phase appends a record
	omitVariable = "PHASECOUNT_OMIT" // the phase that is not run
)

// unnamed stands for the calibration and the other steps that every search needs.
const unnamed = "(calibration and controls)"

// enoughFinds is the count at which a phase has proved its worth. Each further find would cost a whole search.
const enoughFinds = 3

// record is one execution of a phase.
type record struct {
	Phase      string
	Runs       int
	HasFinding bool
}

// Install makes the searches of this process take part in a count. Call it in TestMain.
func Install() {
	search.Audit = func(phase string, run func() (int, bool)) {
		r := record{Phase: cmp.Or(phase, unnamed)}
		if r.Phase == os.Getenv(omitVariable) {
			return
		}
		r.Runs, r.HasFinding = run()
		if path := os.Getenv(fileVariable); path != "" {
			if err := r.appendTo(path); err != nil {
				panic(err)
			}
		}
	}
}

func (r record) appendTo(path string) error {
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return cmp.Or(json.NewEncoder(file).Encode(r), file.Close())
}

// Count has the totals of some programs. Its methods set environment variables, so their tests cannot be parallel.
type Count struct {
	phases       map[string]*totals
	passes, bugs int
}

// totals are the figures of one phase.
type totals struct {
	// runs is the number of its runs in all passes.
	runs int
	// soleFinds is the number of bugs that the search misses without the phase, up to enoughFinds.
	soleFinds int
}

func (c *Count) totalsOf(phase string) *totals {
	if c.phases == nil {
		c.phases = map[string]*totals{}
	}
	if c.phases[phase] == nil {
		c.phases[phase] = &totals{}
	}
	return c.phases[phase]
}

// Add counts a program. The function searches it, and reports whether the search has failed. A search that fails is
// repeated without each phase that has shown a finding.
func (c *Count) Add(t *testing.T, name string, fails func() bool) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "phases.jsonl")
	t.Setenv(omitVariable, "")
	t.Setenv(fileVariable, path)
	hasFailed := fails()
	t.Setenv(fileVariable, "")
	records := readRecords(t, path)
	if !hasFailed {
		c.passes++
		for _, r := range records {
			c.totalsOf(r.Phase).runs += r.Runs
		}
		return
	}
	c.bugs++
	hasTried := map[string]bool{unnamed: true}
	for _, r := range records {
		total := c.totalsOf(r.Phase)
		if !r.HasFinding || hasTried[r.Phase] || total.soleFinds == enoughFinds {
			continue
		}
		hasTried[r.Phase] = true
		t.Setenv(omitVariable, r.Phase)
		if !fails() {
			total.soleFinds++
			t.Logf("only the phase %q finds %s", r.Phase, name)
		}
	}
}

func readRecords(t *testing.T, path string) (records []record) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("the search has recorded no phase: %v", err)
	}
	for line := range strings.Lines(string(text)) {
		var r record
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		records = append(records, r)
	}
	return records
}

// String returns a table of the phases that have made a run or found a bug.
func (c *Count) String() string {
	var text strings.Builder
	fmt.Fprintf(&text, "%d searches have failed, and %d have not\n", c.bugs, c.passes)
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "phase\truns in a pass\tbugs that it alone finds, up to %d\n", enoughFinds)
	for _, phase := range slices.Sorted(maps.Keys(c.phases)) {
		if total := c.phases[phase]; total.runs > 0 || total.soleFinds > 0 {
			mean := float64(total.runs) / float64(max(c.passes, 1))
			fmt.Fprintf(table, "%s\t%.2f\t%d\n", phase, mean, total.soleFinds)
		}
	}
	table.Flush()
	return text.String()
}
