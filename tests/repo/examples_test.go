//go:build integration

package repo

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestExamplePasses runs the locks of the example that have no bugs. A passing test still
// prints its less severe findings and what it did not test.
func TestExamplePasses(t *testing.T) {
	out, ok := inExample(t, "-run", "^(TestLocker|TestReference)$", "-short") // no package, so that go test shows the output
	if !ok {
		t.Error("the locks do not pass")
	}
	wantAll(t, out, "holdfast: TestLocker: PASSED  no bugs found", "holdfast: TestReference: PASSED  no bugs found",
		"\nAVAILABILITY  a failed ", "\nLIMIT         no renewal: ", "\nNOT TESTED    failover")
}

// TestExampleFails runs the buggy lock of the example. It must fail with the defect, its source
// line, a schedule, a fix, a replay command and a report. The run must be reproducible although
// the module does nothing to seed its randomness.
func TestExampleFails(t *testing.T) {
	dir := t.TempDir()
	out, ok := inExample(t, "-run", "^TestBuggyLocker$/^(slow-work|partition-holder|calm)$", "-count=2", "-json", "-artifacts", "-outputdir", dir, ".")
	if ok {
		t.Fatalf("a lock that deletes another client's key passes\n%s", out)
	}
	var text strings.Builder
	lines := bufio.NewScanner(strings.NewReader(out))
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var event struct{ Output string }
		if err := json.Unmarshal(bytes.TrimSpace(lines.Bytes()), &event); err != nil {
			t.Fatalf("-json gives a line that is none: %v\n%s", err, lines.Text())
		}
		text.WriteString(event.Output)
	}
	wantAll(t, text.String(),
		"--- PASS: TestBuggyLocker/calm", "--- FAIL: TestBuggyLocker/slow-work", "--- SKIP: TestBuggyLocker/partition-holder",
		"see the report: ownership: foreign-release", "FAILED  1 bug", "BUG  release deletes another client's lock",
		"at buggy.go:10 BuggyLocker.Unlock", "updates: lost-update in slow-work", "> 15.004s  c1  DEL orders:orders -> 1, deletes c3's key",
		"Fix:    Compare the token", "HOLDFAST_SEED=1 go test -run '^TestBuggyLocker$/^slow-work$' -v -artifacts example.com/orders")
	hashes, pages := map[string]int{}, 0
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		switch filepath.Base(path) {
		case "report.html":
			pages++
		case "verdict.json":
			text, _ := os.ReadFile(path)
			hashes[string(regexp.MustCompile(`"history_sha256": "([0-9a-f]{64})"`).FindSubmatch(text)[1])]++
		}
		return err
	})
	for hash, n := range hashes {
		if n != 2 {
			t.Errorf("the history %s came out %d times, want twice", hash, n)
		}
	}
	if len(hashes) != 1 {
		t.Errorf("%d different histories, want one for the one cause", len(hashes))
	}
	if err != nil || pages != 2 {
		t.Errorf("%d reports among the artifacts, want one for each of the two tests (%v)", pages, err)
	}
}

// TestExampleExplores verifies that the search finds the key that a lost reply leaves behind,
// that each cause is a subtest, and that GitHub gets a summary and an annotation.
func TestExampleExplores(t *testing.T) {
	summary := filepath.Join(t.TempDir(), "summary.md")
	t.Setenv("GITHUB_ACTIONS", "true")
	t.Setenv("GITHUB_STEP_SUMMARY", summary)
	t.Setenv("GITHUB_WORKSPACE", root)
	out, ok := inExample(t, "-run", "^TestAvailability$/^no-grant", "-count=1", ".")
	if ok {
		t.Error("an availability issue passes although FailOn includes it")
	}
	wantAll(t, "\n"+out,
		"--- FAIL: TestAvailability/no-grant-after-connection-cut-after-SET-in-acquire",
		"AVAILABILITY  a failed acquire leaves the lock taken until it expires", "at lock.go:39 (*Locker).Lock",
		"answers: no-but-kept, liveness: no-grant, orphans: orphan in the fault search (connection cut",
		">  0.022s  c1     acquire is refused", "c1     calls acquire and does not get the lock for 9.19s",
		"\n::error file=examples/orders/lock.go,line=39,title=holdfast availability%3A a failed acquire leaves the lock taken until it expires::")
	text, err := os.ReadFile(summary)
	if err != nil {
		t.Fatal(err)
	}
	wantAll(t, string(text), "FAILED", "### Findings", "connection cut after SET in acquire", "HOLDFAST_SEED=1 go test -run", "Who held the lock")
	if strings.Contains(out, "a failed release") {
		t.Error("-run does not select a cause")
	}
}
