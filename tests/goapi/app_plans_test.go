package goapi

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/selfexec"
)

// jobVariable has the words that select a variant of TestJob.
const jobVariable = "HOLDFAST_TEST_JOB"

// job takes a lock once. Without a TTL, only a fault shows that the lock may stay taken.
func job(ttl time.Duration) holdfast.App {
	const release = `if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0`
	worker := func(ctx context.Context, env holdfast.AppEnv) error {
		if taken, err := env.Redis.SetNX(ctx, "lock", env.Worker, ttl).Result(); !taken {
			return err
		}
		time.Sleep(time.Second)
		return env.Redis.Eval(context.WithoutCancel(ctx), release, []string{"lock"}, env.Worker).Err()
	}
	return holdfast.App{Worker: worker, Workers: 2, Orders: -1, First: true}
}

// TestJob is the user's test that the other tests of this file run.
func TestJob(t *testing.T) {
	variant := os.Getenv(jobVariable)
	if variant == "" {
		needs.NotApplicable(t, "the tests of First, Budget and saved plans run it")
	}
	t.Setenv("HOLDFAST_TESTDATA", os.Getenv("HOLDFAST_TEST_PLANS"))
	a := job(0)
	for word := range strings.FieldsSeq(variant) {
		switch word {
		case "fixed":
			a = job(5 * time.Second)
		case "whole":
			a.First = false
		case "hurried":
			a.Budget = time.Nanosecond
		case "patient":
			a.Budget = time.Hour
		case "quick":
			a.Quick = true
		case "quick-by-variable":
			t.Setenv("HOLDFAST_QUICK", "1")
		case "three-workers":
			a.Workers = 3
		case "after-a-job":
			holdfast.Check(t, job(5*time.Second))
		case "after-a-lock":
			holdfast.TestWith(t, holdfast.Config{New: reference.New, Scenarios: []string{"calm"}, Seeds: 1})
		}
	}
	holdfast.Check(t, a)
}

// jobRun is a call of go test for TestJob.
type jobRun struct {
	dir, variant string
	// pattern is the value of -run, and testdata the value of HOLDFAST_TESTDATA.
	pattern, testdata string
}

func (r jobRun) want(t *testing.T, passes bool, want ...string) string {
	t.Helper()
	env := []string{jobVariable + "=" + r.variant, "HOLDFAST_TEST_PLANS=" + r.testdata, "HOLDFAST_IN_PROCESS=1"}
	result := selfexec.Run(t, r.dir, env, "-test.v", "-test.run=^TestJob$"+r.pattern)
	words := strings.Join(strings.Fields(result.Output()), " ")
	if (result.Code == 0) != passes {
		t.Fatalf("%+v: exit code %d:\n%s", r, result.Code, result.Output())
	}
	for _, text := range want {
		if !strings.Contains(words, text) {
			t.Fatalf("%+v: %q is missing:\n%s", r, text, result.Output())
		}
	}
	return words
}

func (r jobRun) passes(t *testing.T, want ...string) string {
	t.Helper()
	return r.want(t, true, want...)
}

func (r jobRun) fails(t *testing.T, want ...string) string {
	t.Helper()
	return r.want(t, false, want...)
}

func submatch(t *testing.T, pattern, text string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		t.Fatalf("nothing matches %s:\n%s", pattern, text)
	}
	return match[1]
}

// runsOf returns the number of runs in a report.
func runsOf(t *testing.T, report string) int {
	t.Helper()
	runs, _ := strconv.Atoi(submatch(t, `(\d+) runs?\)`, report)) // the pattern has only digits
	return runs
}

func TestCheckStopsAtTheFirstFinding(t *testing.T) {
	dir := t.TempDir()
	first := runsOf(t, jobRun{dir: dir, variant: "broken", testdata: "off"}.fails(t, "never-expires"))
	whole := runsOf(t, jobRun{dir: dir, variant: "broken whole", testdata: "off"}.fails(t, "never-expires"))
	if first >= whole {
		t.Errorf("%d runs with First, and %d without", first, whole)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("HOLDFAST_TESTDATA=off has left %v, %v", files, err)
	}
}

func TestCheckFailsIfItsBudgetIsSpent(t *testing.T) {
	jobRun{dir: t.TempDir(), variant: "fixed hurried"}.fails(t, "UNKNOWN", "the budget was spent")
	jobRun{dir: t.TempDir(), variant: "fixed patient"}.passes(t, "PASSED")
}

func TestCheckCanBeQuick(t *testing.T) {
	full := runsOf(t, jobRun{dir: t.TempDir(), variant: "fixed"}.passes(t, "PASSED"))
	for _, variant := range []string{"fixed quick", "fixed quick-by-variable"} {
		out := jobRun{dir: t.TempDir(), variant: variant}.passes(t, "PASSED", "a search without App.Quick")
		if quick := runsOf(t, out); quick >= full {
			t.Errorf("%s: %d runs, and %d in a full search", variant, quick, full)
		}
	}
}

const savedName = `Replay: HOLDFAST_SEED=1 go test (?:-tags \S+ )?-run '\^TestJob\$/\^saved-(\S+)\$'`

// TestCheckSavesFailingPlans follows a user who finds a bug, replays it and fixes it.
func TestCheckSavesFailingPlans(t *testing.T) {
	dir := t.TempDir()
	search := jobRun{dir: dir, variant: "broken"}
	found := search.fails(t, "Failing plan written to testdata/holdfast/TestJob/01-plan-")
	name := submatch(t, savedName, found)
	subtest, only := "TestJob/saved-"+name, "/^saved-"+name+"$"

	again := search.fails(t, "--- FAIL: "+subtest)
	if strings.Contains(again, "written") || runsOf(t, again) >= runsOf(t, found) {
		t.Errorf("the saved plan does not run first, or is saved again:\n%s\n%s", found, again)
	}
	replay := jobRun{dir: dir, variant: "broken whole", pattern: only}
	if out := replay.fails(t, "--- FAIL: "+subtest, "never-expires"); runsOf(t, out) > runsOf(t, again) {
		t.Errorf("the replay searches again:\n%s", out)
	}
	jobRun{dir: dir, variant: "fixed", pattern: only}.passes(t, "--- PASS: "+subtest)
	jobRun{dir: dir, variant: "fixed after-a-lock"}.passes(t, "--- PASS: "+subtest, "--- PASS: TestJob/calm")
	jobRun{dir: dir, variant: "fixed three-workers"}.passes(t, "--- SKIP: "+subtest, "holdfast: skipping")

	file := filepath.Join(dir, "testdata", "holdfast", "TestJob", name+".yaml")
	if err := os.WriteFile(file, []byte("edited\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	replay.fails(t, "--- FAIL: "+subtest, name+".yaml:1: not the plan of an application")
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	replay.fails(t, "no saved plan matches")
}

func TestEachCallOfCheckHasItsOwnPlans(t *testing.T) {
	run := jobRun{dir: t.TempDir(), variant: "broken after-a-job", testdata: "plans"}
	name := submatch(t, savedName, run.fails(t, "PASSED", "Failing plan written to plans/TestJob/02-plan-"))
	run.pattern = "/^saved-" + name + "$"
	if out := run.fails(t, "never-expires"); strings.Contains(out, "PASSED") {
		t.Errorf("the replay also runs the first call:\n%s", out)
	}
}

func TestCheckKeepsItsVerdictIfPlansCannotBeSaved(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "testdata"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	jobRun{dir: dir, variant: "fixed"}.passes(t, "PASSED")
	jobRun{dir: dir, variant: "broken"}.fails(t, "never-expires", "was not saved", "-run '^TestJob$' ")
}
