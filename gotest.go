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
		jobs = append(jobs, c.usual(seed))
	}
	told, err := c.failures()
	if err != nil {
		t.Fatalf("holdfast: %v", err)
	}
	defer told.close(t)
	for i, s := range all {
		t.Run(s.Name, func(t *testing.T) {
			c.playSeeds(t, all[i:], entry, jobs, told)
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
	if n < 0 {
		return nil, fmt.Errorf("Config.Seeds is %d: say how many runs each scenario gets, or leave it out", n)
	}
	if testing.Short() {
		n = 1
	}
	var all []uint64
	for i := range n {
		all = append(all, uint64(i+1))
	}
	return all, nil
}

// playSeeds plays the first of the scenarios that are left with one seed after the other, up
// to the first that fails. Where the number of seeds was left open, a lock whose runs are
// long gets fewer.
func (c Config) playSeeds(t *testing.T, left []*scenarios.Scenario, entry impl.Spec, jobs []store.Job, told *failures) {
	s, wanted := left[0], len(jobs)
	for _, coming := range next(left) {
		c.crew.foresee(coming, entry, jobs[0])
	}
	var unproven []string
	for n := 0; n < len(jobs); n++ {
		run, h := c.playOne(t, s, entry, jobs[n])
		if why := told.report(t, run, h); why != "" {
			unproven = append(unproven, why)
		}
		if t.Failed() {
			if !c.repeats(s, entry, jobs[n], run) {
				t.Logf("holdfast: %s", unrepeatable)
			}
			return
		}
		if n == 0 && c.Seeds == 0 {
			jobs = jobs[:min(wanted, 1+budgetOf(entry, scenarioCost)/max(run.Cost, 1))]
		}
		for _, j := range next(jobs[n+1:]) {
			c.crew.foresee(s, entry, j)
		}
	}
	if len(jobs) < wanted && testing.Verbose() {
		t.Logf("holdfast: %d of %d seeds, since the runs are long; Config.Seeds has all played", len(jobs), wanted)
	}
	if len(unproven) == len(jobs) {
		t.Skip(unproven[0])
	}
}

// playOne plays a scenario once. There may be no history.
func (c Config) playOne(t *testing.T, s *scenarios.Scenario, entry impl.Spec, j store.Job) (reports.Run, *history.History) {
	t.Helper()
	run, h := c.crew.play(s, entry, j)
	run.Repeat = repeatLine(t.Name(), j.Seed)
	return run, h
}

// usual is a run of a suite: what the lock does with nothing broken, and what harmed nobody
// in the trial, is not tried in every scenario again.
func (c Config) usual(seed uint64) store.Job {
	j := c.job(seed)
	if c.Suite != "" && c.crew != nil {
		j.Habits = c.crew.habits
	}
	return j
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
