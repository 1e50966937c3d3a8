//go:build integration

package goapi

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/reference"
)

// savingVariable makes TestFailingPlansAreSaved test a lock, which is "buggy" or "fixed".
const savingVariable = "HOLDFAST_SAVING"

var replayPattern = regexp.MustCompile(`Replay: HOLDFAST_SEED=1 go test -tags \S+ -run '(.*/\^saved-(orphan-a-canceled-context-before-release)\$)'`)

// TestFailingPlansAreSaved follows a user who finds a defect, replays it and fixes it.
func TestFailingPlansAreSaved(t *testing.T) {
	if lock := os.Getenv(savingVariable); lock != "" {
		t.Setenv("HOLDFAST_TESTDATA", "")
		build := map[string]impl.New{"buggy": basic.New, "fixed": reference.New}[lock]
		holdfast.TestWith(t, holdfast.Config{New: build, FailOn: holdfast.SeverityAvailability})
		return
	}
	dir := t.TempDir()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	test := func(lock, pattern string, passes bool, want ...string) string {
		t.Helper()
		cmd := exec.Command(self, "-test.run="+pattern, "-test.v")
		cmd.Dir, cmd.Env = dir, append(os.Environ(), savingVariable+"="+lock)
		out, err := cmd.CombinedOutput()
		for _, text := range want {
			if !strings.Contains(string(out), text) || (err == nil) != passes {
				t.Fatalf("%s, %s: %v, want %q in:\n%s", lock, pattern, err, text, out)
			}
		}
		return string(out)
	}
	const name = "TestFailingPlansAreSaved"
	replay := replayPattern.FindStringSubmatch(test("buggy", name+"/search", false, "Failing plan written to testdata/holdfast/"+name+"/"))
	if replay == nil {
		t.Fatal("no replay command runs the saved plan")
	}
	saved, file := name+"/saved-"+replay[2], filepath.Join(dir, "testdata", "holdfast", name, replay[2]+".yaml")
	if out := test("buggy", replay[1], false, "--- FAIL: "+saved, "already canceled", "(1 run)"); strings.Contains(out, name+"/search") {
		t.Errorf("the replay searches again:\n%s", out)
	}
	out := test("fixed", name+"/(saved-|calm)", true, "--- PASS: "+saved, name+"/calm")
	if strings.Index(out, saved) > strings.Index(out, name+"/calm") {
		t.Errorf("the saved plan does not run first:\n%s", out)
	}
	if err := os.WriteFile(file, []byte("name: edited\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	test("fixed", replay[1], false, "delete the file", "--- FAIL: "+saved)
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	test("fixed", replay[1], false, "no saved plan matches")
}
