package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
)

func TestWhichSuiteAGateRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	put(t, "mine.yaml", "command: mine\n")
	const builtIn, own = "basic, reference", "mine.yaml, reference"
	for _, c := range []struct {
		listed string
		flags  gateFlags
		// want has the locks of the built-in suite, and the number of runs of the file.
		want string
	}{
		{builtIn, gateFlags{locks: []string{"basic"}}, "[basic] 1"},
		{builtIn, gateFlags{locks: []string{"basic"}, quick: true}, "[basic] 1"},
		{builtIn, gateFlags{locks: []string{"watchdog"}}, "[watchdog] 0"},
		{builtIn, gateFlags{locks: []string{"basic"}, suite: "auto"}, "[basic] 0"},
		{builtIn, gateFlags{}, "[] 2"},
		{own, gateFlags{}, "[mine.yaml] 2"},
		{own, gateFlags{locks: []string{"./mine.yaml"}}, "[mine.yaml] 1"},
		{own, gateFlags{config: "holdfast.yaml"}, "[] 2"},
	} {
		put(t, "holdfast.yaml", "runs: [{locks: ["+c.listed+"], scenarios: calm}]\n")
		d := wholeDependencies(t)
		s, err := c.flags.readSuite(d)
		if err != nil {
			t.Fatal(err)
		}
		jobs, err := s.Jobs(d.Locks, d.executor.LoadScenario)
		searched, ofFile := []string{}, 0
		for _, j := range jobs {
			if j.Search {
				searched = append(searched, j.Lock)
			} else if !j.Auto {
				ofFile++
			}
		}
		if got := fmt.Sprint(searched, " ", ofFile); err != nil || got != c.want {
			t.Errorf("%s with %+v: %s, want %s: %v", c.listed, c.flags, got, c.want, err)
		}
	}
}

// The lock passes the built-in suite, but lacks a violation that the added scenario expects.
func TestAnAddedRunFailsTheGate(t *testing.T) {
	t.Chdir(t.TempDir())
	put(t, "holdfast.yaml", "runs: [{scenarios: overlap.yaml}]\n")
	put(t, "overlap.yaml", "name: overlap\nabout: A test.\nexpect: {reference: {exclusion: overrun}}\n")
	invoke(t, strings.Fields("gate --lock reference --quick --quiet --out=")...).
		want(t, judge.ExitViolation, "including those of holdfast.yaml", "overlap")
}
