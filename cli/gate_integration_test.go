//go:build integration

package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

func TestBaseline(t *testing.T) {
	chdirToSuite(t, "baseline: known.json\n"+failing)
	invoke(t, "gate").want(t, exitUsage, "known.json", "--update-baseline")
	invoke(t, "gate", "--update-baseline").want(t, reports.ExitExpected, "findings added, 0 removed", "PASSED", "KNOWN ")
	first := read(t, "known.json")
	invoke(t, "gate").want(t, reports.ExitExpected, "PASSED", "KNOWN         "+foreignDelete)
	invoke(t, "gate", "--seeds", "3").want(t, reports.ExitExpected, "12 runs: 9 as expected, 3 with known findings only")
	invoke(t, "gate", "--update-baseline").want(t, reports.ExitExpected, "0 findings added, 0 removed")
	if read(t, "known.json") != first {
		t.Error("nothing changed, and the file did")
	}

	// A finding of a lock that is not selected has not vanished, and stays in the baseline.
	invoke(t, "gate", "--lock", "basic", "--update-baseline").want(t, reports.ExitExpected, "0 removed", "NOT TESTED", "findings of the baseline").lacks(t, "VANISHED")
	if read(t, "known.json") != first {
		t.Error("findings that were not tested are gone")
	}

	// A vanished finding is reported and then removed. A new one fails the gate.
	var doc struct {
		Schema   string            `json:"schema"`
		Findings []reports.Finding `json:"findings"`
	}
	if err := json.Unmarshal([]byte(first), &doc); err != nil || len(doc.Findings) < 2 {
		t.Fatalf("%v\n%s", err, first)
	}
	doc.Findings[0].Lock, doc.Findings[0].Scenario = "basic", "calm"
	b, err := json.Marshal(doc)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile("known.json", b, 0o644); err != nil {
		t.Fatal(err)
	}
	invoke(t, "gate").want(t, reports.ExitViolation, "VANISHED      basic in calm", "BUG  "+foreignDelete)
	invoke(t, "gate", "--update-baseline").want(t, reports.ExitExpected, "1 finding added, 1 removed")
	if read(t, "known.json") != first {
		t.Error("the update does not lead back to the first baseline")
	}
}

// An unconfigured gate passes, so that any failure is meaningful. Outside "make long" only a sixth of
// it runs here, since campaign's table of expected verdicts has the same runs.
func TestTheStandardSuitePasses(t *testing.T) {
	t.Chdir(t.TempDir())
	args := []string{"gate"}
	if !needs.Long() {
		args = append(args, "--seeds", "1", "--shard", "1/6")
	}
	invoke(t, args...).want(t, reports.ExitExpected, "PASSED  ", "(suite standard, ")
}

// After Ctrl-C, finished runs are reported, the rest are unknown, and the gate does not pass.
func TestGateInterrupted(t *testing.T) {
	dir := t.TempDir()
	cmd := exec.Command(binary(t), "gate", "--suite", "thorough", "--lock", "reference", "--seeds", "500", "-o", "gate.json")
	cmd.Dir = dir
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	// A run has been reported once its worker has stored a second one.
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if stored, _ := filepath.Glob(filepath.Join(dir, "runs/*/*/*", store.VerdictFile)); len(stored) > runtime.GOMAXPROCS(0) {
			break
		}
		if time.Now().After(deadline) {
			t.Error("no runs were stored in two minutes")
			break
		}
	}
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // the exit code is checked below
	r := result{code: cmd.ProcessState.ExitCode(), out: out.String(), errs: errs.String()}
	r.want(t, reports.ExitError, "ERROR", "not run: the gate was interrupted", "holdfast: interrupted")
	var g reports.Gate
	if err := json.Unmarshal([]byte(read(t, filepath.Join(dir, "gate.json"))), &g); err != nil {
		t.Fatal(err)
	}
	if !g.Interrupted || g.Counts[reports.CasePassed] == 0 || g.Counts[reports.CaseSkipped] == 0 {
		t.Errorf("interrupted: %v, %v", g.Interrupted, g.Counts)
	}
}

// TestTwoGatesKeepTheFindingsOfBoth: they may write one baseline at once.
func TestTwoGatesKeepTheFindingsOfBoth(t *testing.T) {
	program, file := binary(t), filepath.Join(t.TempDir(), "baseline.json")
	locks := []string{"no-ttl", "setnx-then-pexpire"}
	var gates sync.WaitGroup
	for _, lock := range locks {
		suite := oneRun(t, lock, "calm")
		gates.Go(func() {
			cmd := exec.Command(program, "gate", "--config", suite, "--baseline", file, "--update-baseline", "--out", t.TempDir())
			out, _ := cmd.CombinedOutput() // 11 where some of the runs prove nothing
			if code := cmd.ProcessState.ExitCode(); code != reports.ExitExpected && code != reports.ExitUnknown {
				t.Errorf("%s: exit code %d\n%s", lock, code, out)
			}
		})
	}
	gates.Wait()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, lock := range locks {
		if !strings.Contains(string(text), strconv.Quote(lock)) {
			t.Errorf("the findings of %s are lost\n%s", lock, text)
		}
	}
}

// TestGateReportsACauseOnce checks that a cause is one entry, which counts the scenarios that
// show it. The JSON document names them all.
func TestGateReportsACauseOnce(t *testing.T) {
	dir := t.TempDir()
	put(t, filepath.Join(dir, "holdfast.yaml"), "runs: [{locks: redislock, scenarios: [slow-work, pause-at-work], seeds: 1}]\n")
	r := programIn(t, dir, nil, "gate", "-o", "gate.json")
	for _, once := range []string{"exclusion: overrun", "in slow-work and 1 more", "Fix: ", "renew the lease", "Replay: "} {
		if n := strings.Count(r.out, once); n != 1 {
			t.Errorf("%q occurs %d times in\n%s%s", once, n, r.out, r.errs)
		}
	}
	var g reports.Gate
	if err := json.Unmarshal([]byte(read(t, filepath.Join(dir, "gate.json"))), &g); err != nil {
		t.Fatal(err)
	}
	if len(g.Defects) != 1 || !slices.Equal(g.Defects[0].Scenarios, []string{"slow-work", "pause-at-work"}) {
		t.Errorf("defects %+v, want one in both scenarios", g.Defects)
	}
	if len(g.Cases) != 2 || g.Cases[0].Repeat == g.Cases[1].Repeat {
		t.Errorf("%d cases, want two with a replay command each", len(g.Cases))
	}
}

// A broken lock fails the gate, and the replay command uses the program's name. A sound lock passes.
func TestGateOfUserProgram(t *testing.T) {
	t.Parallel()
	runUserProgram(t, "simulator", "gate", "--suite", "quick", "--lock", "ours").
		want(t, reports.ExitViolation, "LIMIT  ours: no renewal", "VIOLATION exclusion: overrun", "Replay: "+os.Args[0]+" run slow-work --lock ours --seed 1").
		lacks(t, "holdfast run")
	runUserProgram(t, "simulator", "gate", "--suite", "quick", "--lock", "careful").want(t, reports.ExitExpected, "PASSED")
}
