package holdfast

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// seedVariable plays one seed, the one of a failure that is to be seen again.
const seedVariable = "HOLDFAST_SEED"

// processVariable keeps the runs in the process of go test.
const processVariable = "HOLDFAST_IN_PROCESS"

// defaultSeeds is how many runs each scenario gets.
const defaultSeeds = 3

// Test plays a built-in suite against a lock, a subtest for each scenario. New
// is called once for each client of each run, and gets connections that lead
// into the run's own nodes.
func Test(t *testing.T, suite string, newLock func(Env) (Lock, error)) {
	t.Helper()
	TestWith(t, Config{Suite: suite, New: newLock})
}

// TestWith is [Test] with a configuration.
func TestWith(t *testing.T, c Config) {
	t.Helper()
	if c.New == nil {
		t.Fatal("holdfast: Config.New is missing: the function that builds the lock")
	}
	all, err := c.load()
	if err != nil {
		t.Fatalf("holdfast: %v", err)
	}
	seeds, err := c.seeds()
	if err != nil {
		t.Fatalf("holdfast: %v", err)
	}
	c, end, ok := c.begin(t)
	if !ok {
		return
	}
	defer end()
	repeatable(t)
	entry, err := c.entry(t)
	if err != nil {
		t.Fatalf("holdfast: %v", err)
	}
	if c.Suite != "" {
		if all, err = fitting(all, entry); err != nil {
			t.Fatalf("holdfast: %v", err)
		}
	}
	var jobs []store.Job
	for _, seed := range seeds {
		jobs = append(jobs, c.job(seed))
	}
	told, err := c.failures()
	if err != nil {
		t.Fatalf("holdfast: %v", err)
	}
	defer told.close(t)
	for i, s := range all {
		t.Run(s.Name, func(t *testing.T) {
			var unproven []string
			for n, seed := range seeds {
				c.crew.foresee(all[i:], entry, jobs, n)
				if why := c.play(t, s, entry, seed, told); why != "" {
					unproven = append(unproven, why)
				}
				if t.Failed() {
					return
				}
			}
			if len(unproven) == len(seeds) {
				t.Skip(unproven[0])
			}
		})
	}
	if c.Suite != "" {
		c.search(t, entry, seeds[0], told)
	}
	if told.has(checks.Exclusion+": "+checker.Overrun) && slices.Contains(entry.Abilities, impl.AbilityLost) && !slices.Contains(entry.Abilities, impl.AbilityRenews) {
		t.Log("holdfast: this lock was never seen to renew a lease. If it should, say Renews: true in the Config of TestWith")
	}
}

// seeds are those to play.
func (c Config) seeds() ([]uint64, error) {
	if word := os.Getenv(seedVariable); word != "" {
		seed, err := strconv.ParseUint(word, 10, 64)
		if err != nil {
			return nil, fmt.Errorf("%s=%q is no seed: a number from 0 on is wanted", seedVariable, word)
		}
		return []uint64{seed}, nil
	}
	n := cmp.Or(c.Seeds, defaultSeeds)
	if testing.Short() {
		n = 1
	}
	if n < 0 {
		return nil, fmt.Errorf("%d seeds", n)
	}
	var all []uint64
	for i := range n {
		all = append(all, uint64(i+1))
	}
	return all, nil
}

// play plays a scenario with a seed, and reports it. It says why the run proves nothing.
func (c Config) play(t *testing.T, s *scenarios.Scenario, entry impl.Spec, seed uint64, told *failures) (unproven string) {
	t.Helper()
	run, h := c.playOne(t, s, entry, seed)
	unproven = told.report(t, run, h)
	if t.Failed() && !c.repeats(s, entry, run) {
		t.Logf("holdfast: %s", unrepeatable)
	}
	return unproven
}

// playOne plays a scenario with a seed. There may be no history.
func (c Config) playOne(t *testing.T, s *scenarios.Scenario, entry impl.Spec, seed uint64) (reports.Run, *history.History) {
	t.Helper()
	run, h := c.crew.play(s, entry, c.job(seed))
	run.Repeat = repeatLine(t.Name(), seed)
	return run, h
}

// job is a run with a seed.
func (c Config) job(seed uint64) store.Job {
	return store.Job{World: string(cluster.Sim), Seed: seed, TTL: c.TTL}
}

// reason is why a run proves nothing.
func reason(r reports.Run) string {
	for _, c := range r.Checks {
		if c.Applies && c.Verdict == checker.Unknown {
			return c.Name + ": " + c.Reason
		}
	}
	return string(r.Verdict)
}

// keep leaves a run in the test's artifact folder, if that outlives the test, and says
// where its report is.
func keep(t *testing.T, run *reports.Run, h *history.History) string {
	t.Helper()
	if value("test.artifacts") != "true" {
		return ""
	}
	dir := filepath.Join(t.ArtifactDir(), fmt.Sprintf("seed-%d", run.Seed))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Sprintf("the run could not be kept: %v", err)
	}
	if h != nil {
		if err := store.SaveHistory(dir, h); err != nil {
			return fmt.Sprintf("the history could not be kept: %v", err)
		}
		run.History = filepath.Join(dir, store.HistoryFile)
	}
	path, err := store.SaveReport(dir, *run, h)
	if err != nil {
		return fmt.Sprintf("the report could not be written: %v", err)
	}
	run.Report = path
	if err := store.SaveVerdict(dir, *run); err != nil {
		return fmt.Sprintf("the verdict could not be kept: %v", err)
	}
	return path
}

// nodesAsked are the nodes that got a command of a client. A lock on one node
// that is taken for one on five fails where the other four matter, with a
// violation that says nothing of the mistake.
func nodesAsked(h *history.History) []string {
	var names []string
	if h == nil {
		return nil
	}
	for _, e := range h.Events {
		if s := e.Server; s != nil && s.Client != "" && !slices.Contains(names, s.Node) {
			names = append(names, s.Node)
		}
	}
	return names
}
