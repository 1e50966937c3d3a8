package verdicts

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/assembly"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// historyDir has the stored histories and their findings, below testdata.
const historyDir = "histories"

// soundRuns are scenarios and locks in which faults cause design limits, or nothing.
var soundRuns = [][2]string{
	{"kleppmann-gc-pause", "basic"}, {"kleppmann-fencing", "basic+fence"}, {"kleppmann-clock-jump", "redlock"},
	{"crash-restart-amnesia", "reference"}, {"failover-before-replication", "reference"}, {"delayed-write", "basic"},
	{"partition-holder", "reference"}, {"renewal-blip", "reference"}, {"partition-minority", "redlock"},
	{"readers-and-writers", "rwlock"}, {"permits", "semaphore"}, {"fair-queue-impatient", "fair"},
}

// sampledRuns returns the jobs whose histories are stored, by name: those runs, and one mutant for each finding.
func sampledRuns(t *testing.T) map[string]archive.Job {
	jobs, isSampled := map[string]archive.Job{}, map[string]bool{}
	for _, run := range soundRuns {
		jobs[run[1]+"-in-"+run[0]] = mutantJob(known.Witness{Scenario: run[0]}, run[1], 1)
	}
	for _, e := range load(t).of(known.Mutant) {
		if !isSampled[e.Want.Finding] {
			isSampled[e.Want.Finding], jobs[e.Name] = true, mutantJob(e.Witness, e.Lock, e.Witness.Seed)
		}
	}
	return jobs
}

// TestStoredHistories judges histories again without a run, so only a change to the checks can change their findings.
// With -update, it records the histories that are missing, and rewrites the findings.
func TestStoredHistories(t *testing.T) {
	jobs := sampledRuns(t)
	for _, name := range slices.Sorted(maps.Keys(jobs)) {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join("testdata", historyDir, name+".jsonl.gz")
			if _, err := os.Stat(file); err != nil && golden.Updating() {
				storeHistory(t, file, jobs[name])
			}
			text, err := gzip.NewReader(bytes.NewReader(readFile(t, file)))
			must(t, err)
			h, err := history.ReadAll(text)
			must(t, err)
			run := judge.Finish(judge.Conclude(judge.Check(judge.Run{}, h, judge.Setup{})))
			golden.Check(t, path.Join(historyDir, name+".txt"), describeCauses(run))
		})
	}
}

func storeHistory(t *testing.T, file string, j archive.Job) {
	t.Helper()
	j.Unchecked = true
	run, h := assembly.Executor().Play(t.Context(), j, runs.Output{})
	if h == nil {
		t.Fatalf("%s has no history: %s", run.Repeat, run.Error)
	}
	var b bytes.Buffer
	compressed := gzip.NewWriter(&b)
	must(t, history.WriteAll(compressed, h))
	must(t, compressed.Close())
	must(t, os.WriteFile(file, b.Bytes(), 0o644))
}

// describeCauses returns the verdict of a run, and each cause with its violations. No replay has confirmed them.
func describeCauses(run judge.Run) string {
	var text strings.Builder
	fmt.Fprintln(&text, run.Verdict)
	for _, c := range judge.IncidentsOf(run) {
		fmt.Fprintf(&text, "\n%s: %s\n  %s\n", c.Severity, c.Title, c.Violations[0].Summary)
		for _, name := range slices.Sorted(maps.Keys(c.ByName)) {
			fmt.Fprintf(&text, "  %d %s\n", c.ByName[name], name)
		}
	}
	return text.String()
}
