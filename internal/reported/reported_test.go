package reported

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
	"github.com/holdfast-io/holdfast/store"
)

const (
	// caseVariable names the lock that a child process plays.
	caseVariable = "HOLDFAST_CASE"
	// tableVariable is a file for the table, and outputs of wrong verdicts go beside it.
	tableVariable = "HOLDFAST_REPORTED"
)

// TestCase plays the lock that the environment names, as its user would.
func TestCase(t *testing.T) {
	name := os.Getenv(caseVariable)
	if name == "" {
		needs.NotApplicable(t, "entry point of a child process")
	}
	all := slices.Concat(All, uses)
	i := slices.IndexFunc(all, func(c Case) bool { return c.Name == name })
	if i < 0 {
		t.Fatalf("%s=%q names no lock", caseVariable, name)
	}
	holdfast.TestWith(t, all[i].Config)
}

// TestReported plays every lock in a process of its own, since a faulty one fails
// its test, and holds what comes out against the table.
func TestReported(t *testing.T) {
	needs.Slow(t, "thousands of runs")
	race.Never(t, "thousands of runs")
	path := os.Getenv(tableVariable)
	var table strings.Builder
	count := map[string]int{}
	for _, c := range All {
		var flags []string
		if c.Want != "" && !needs.Long() {
			flags = []string{"-test.short"} // one seed must be enough to find a bug; correct locks get all
		}
		found, output := played(t, c, flags...)
		verdict := judged(c, found)
		count[verdict]++
		fmt.Fprintf(&table, "%-15s  %-33s  %s\n", verdict, c.Name, strings.Join(found, ", "))
		if n := bytes.Count(output, []byte("--- SKIP")); n > 0 {
			fmt.Fprintf(&table, "%-15s  %d scenarios prove nothing\n", "", n)
		}
		if path != "" && verdict != right {
			file := path + "." + strings.ReplaceAll(c.Name, " ", "-") + ".txt"
			if err := os.WriteFile(file, output, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	fmt.Fprintf(&table, "%d locks: %d right, %d missed, %d accused wrongly, %d with the cause not named\n",
		len(All), count[right], count[missed], count[accused], count[unnamed])
	t.Log("\n" + table.String())
	if wrong := len(All) - count[right]; wrong > 0 {
		t.Errorf("%d wrong verdicts", wrong)
	}
	if path != "" {
		if err := os.WriteFile(path, []byte(table.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

const (
	right   = "right"
	missed  = "MISSED"
	accused = "ACCUSED WRONGLY"
	unnamed = "CAUSE NOT NAMED"
)

func judged(c Case, found []string) string {
	switch {
	case c.Want == "" && len(found) == 0:
		return right
	case c.Want == "":
		return accused
	case len(found) == 0:
		return missed
	case slices.ContainsFunc(found, regexp.MustCompile(c.Want).MatchString):
		return right
	}
	return unnamed
}

// played returns the violations, as check and kind, for which the test of a lock failed.
func played(t *testing.T, c Case, flags ...string) (found []string, output []byte) {
	t.Helper()
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), os.Args[0], append([]string{"-test.run=^TestCase$", "-test.v", "-test.artifacts", "-test.outputdir=" + dir}, flags...)...)
	cmd.Env = append(os.Environ(), caseVariable+"="+c.Name)
	output, err := cmd.CombinedOutput()
	var failed *exec.ExitError
	if err != nil && !errors.As(err, &failed) {
		t.Fatal(err)
	}
	for _, artifacts := range artifactsLine.FindAllStringSubmatch(string(output), -1) {
		if !bytes.Contains(output, []byte("--- FAIL: "+artifacts[1]+" (")) {
			continue // a passing subtest stores the runs of its design limits too
		}
		found = append(found, violationsIn(t, artifacts[2])...)
	}
	if err != nil && len(found) == 0 {
		found = []string{"no violation, and the test failed"}
	}
	slices.Sort(found)
	return slices.Compact(found), output
}

// artifactsLine matches the line with which go test names a subtest's artifact directory.
var artifactsLine = regexp.MustCompile(`(?m)^=== ARTIFACTS (\S+) (.+)$`)

// violationsIn returns the violations of all runs stored under dir.
func violationsIn(t *testing.T, dir string) (found []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.Name() != "verdict.json" {
			return err
		}
		run, err := store.ReadVerdict(filepath.Dir(path))
		for _, check := range run.Checks {
			if check.Verdict == checker.Violation {
				found = append(found, check.Name+": "+check.Kind)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// TestTable: names are there once, half of the locks are correct, and what a finding
// must say can be read.
func TestTable(t *testing.T) {
	t.Parallel()
	var names []string
	correct := 0
	for _, c := range All {
		if slices.Contains(names, c.Name) {
			t.Errorf("%q is there twice", c.Name)
		}
		names = append(names, c.Name)
		if c.Want == "" {
			correct++
		}
		if (c.Want == "") != (c.Source == "") {
			t.Errorf("%s: a mistake has a source and what must be said of it, a correct lock neither", c.Name)
		}
		if _, err := regexp.Compile(c.Want); err != nil {
			t.Errorf("%s: %v", c.Name, err)
		}
	}
	if len(All) < 36 || correct*2 < len(All)-1 || correct*2 > len(All)+1 {
		t.Errorf("%d locks, %d of them correct: half of 36 or more are wanted", len(All), correct)
	}
}
