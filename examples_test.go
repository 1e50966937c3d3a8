package holdfast_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/race"
)

// inExample runs go test in the example module, as its owner would.
func inExample(t *testing.T, args ...string) (out string, ok bool) {
	t.Helper()
	return goTest(t, "examples/orders", args...)
}

// goTest runs go test in a folder. To vet it is left to "make vet".
func goTest(t *testing.T, dir string, args ...string) (out string, ok bool) {
	t.Helper()
	cmd := exec.Command("go", append([]string{"test", "-vet=off"}, args...)...)
	cmd.Dir = dir
	text, err := cmd.CombinedOutput()
	if strings.Contains(string(text), "go mod tidy") {
		t.Fatalf("examples/orders/go.mod is behind the module's: run go mod tidy in examples/orders\n%s", text)
	}
	return string(text), err == nil
}

// TestExamplePasses plays the careful lock of the example.
func TestExamplePasses(t *testing.T) {
	race.Never(t, "the example is tested by a go test of its own")
	if out, ok := inExample(t, "-run", "^TestReference$", "-short", "-count=1", "."); !ok {
		t.Errorf("the reference lock does not pass\n%s", out)
	}
}

// TestExampleFails plays the example's own lock: it must fail with an
// explanation, a picture, the line that repeats it, and a report, and the same
// run must come out twice although the module says nothing about randomness.
func TestExampleFails(t *testing.T) {
	race.Never(t, "the example is tested by a go test of its own")
	dir := t.TempDir()
	out, ok := inExample(t, "-run", "^TestLocker$/^(slow-work|partition-holder|calm)$", "-count=2", "-json", "-artifacts", "-outputdir", dir, ".")
	if ok {
		t.Fatalf("a lock that is overrun passes\n%s", out)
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
	for _, want := range []string{
		"--- PASS: TestLocker/calm", "--- FAIL: TestLocker/slow-work", "--- SKIP: TestLocker/partition-holder", "exclusion: overrun, as in slow-work",
		"HOLDFAST_SEED=1 go test -run '^TestLocker$/^slow-work$' -artifacts example.com/orders",
		"c1 outlived its lease by 5.00s", "Then: updates: lost-update", "Who held the lock", "Do: ",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("%q is missing in\n%.6000s", want, text.String())
		}
	}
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
	if len(hashes) != 2 {
		t.Errorf("%d different histories, want one for each scenario that fails", len(hashes))
	}
	if err != nil || pages != 4 {
		t.Errorf("%d reports among the artifacts, want one for each failed run (%v)", pages, err)
	}
}

// TestExampleExplores: without a scenario the example's lock is found to leave a
// key behind that nobody knows of, and each cause is a subtest with its picture.
func TestExampleExplores(t *testing.T) {
	race.Never(t, "the example is tested by a go test of its own")
	if testing.Short() {
		t.Skip("a thousand runs")
	}
	summary := filepath.Join(t.TempDir(), "summary.md")
	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GITHUB_ACTIONS", "true")
	t.Setenv("GITHUB_STEP_SUMMARY", summary)
	t.Setenv("GITHUB_WORKSPACE", root)
	out, ok := inExample(t, "-run", "^TestEveryMoment$/^no-grant", "-count=1", ".")
	for _, want := range []string{
		"--- FAIL: TestEveryMoment/no-grant-after-connection-cut-after-SET-in-acquire",
		"answers: no-but-kept   in explore: connection cut after SET in acquire", "lock.go:39 (*Locker).Lock",
		"Then: orphans: orphan, liveness: no-grant. Nobody held the lock", "Who held the lock",
		"\n::error file=examples/orders/lock.go,line=39,title=holdfast%3A ",
		" in explore%3A connection cut after SET in acquire%3A answers%2C no-but-kept::c1 was told",
	} {
		if ok || !strings.Contains(out, want) {
			t.Errorf("%q is missing in\n%.4000s", want, out)
		}
	}
	// On GitHub the job's summary tells it as a gate does.
	text, err := os.ReadFile(summary)
	for _, want := range []string{"FAILED", "### New findings", "connection cut after SET in acquire", "HOLDFAST_SEED=1 go test -run", "c1  "} {
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%q is missing in the summary (%v)\n%.3000s", want, err, text)
		}
	}
	if strings.Contains(out, "overrun-after") {
		t.Error("-run picks no cause")
	}
}
