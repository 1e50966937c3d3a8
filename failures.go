package holdfast

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// acceptVariable writes what is found into the baseline of the configuration.
const acceptVariable = "HOLDFAST_ACCEPT"

// screen is how many lines the output of a failed test may have, with those of go test
// itself. What is told when it is nearly full gets one line.
const screen = 40

// frameLines are written around the failures: by go test for the test, the search and the
// package, and the count of what shows again.
const frameLines = 7

// failures are what one call of [Test] or its like has told so far. One mistake shows in
// many scenarios: it is told once, and counted from then on.
type failures struct {
	told []*failure
	// lines are those that were written, and that go test will write.
	lines int
	// path of the baseline, or empty, and what it accepts.
	path     string
	accepted []reports.Finding
	// found is what it would have to accept besides.
	found []reports.Finding
	// cases are all runs.
	cases []reports.Case
}

// failure is one mistake of the lock.
type failure struct {
	// line of the lock's code, or empty where none is known; name of the violation, and
	// what to do about it.
	line, name, advice string
	// harm is that two held the lock, where that was told with it.
	harm     string
	scenario string
	also     []string
}

// failures begins with what the configuration's baseline accepts.
func (c Config) failures() (*failures, error) {
	f := &failures{path: c.Baseline, lines: frameLines}
	if c.Baseline == "" {
		return f, nil
	}
	known, err := store.ReadBaseline(c.Baseline)
	missing := errors.Is(err, fs.ErrNotExist)
	switch {
	case missing && accepting():
		return f, nil
	case missing:
		return nil, fmt.Errorf("%w; with %s=1 go test writes it", err, acceptVariable)
	case err != nil:
		return nil, err
	}
	f.accepted = known.Findings
	return f, nil
}

func accepting() bool { return switchedOn(acceptVariable) }

// switchedOn says whether a variable is set, and not to a word for no.
func switchedOn(variable string) bool {
	return !slices.Contains([]string{"", "0", "false", "no", "off"}, strings.ToLower(strings.TrimSpace(os.Getenv(variable))))
}

// report fails the test with what a run has shown, if that is new. It says why a run
// proves nothing.
func (f *failures) report(t *testing.T, run reports.Run, h *history.History) (unproven string) {
	t.Helper()
	f.keepCase(run, h)
	switch reports.Stand(run) {
	case reports.AsExpected:
		return ""
	case reports.Undecided:
		return fmt.Sprintf("seed %d proves nothing: %s", run.Seed, reason(run))
	}
	b := reports.Brief{Run: run, History: h, Short: len(f.told) > 0, Where: keep(t, &run, h)}
	var cause reports.Cause
	if causes := reports.Causes(run); len(causes) > 0 {
		var known []string
		if b.Causes, known = f.news(run, causes); len(b.Causes) == 0 {
			t.Skip(strings.Join(known, "; "))
		}
		cause = b.Causes[0]
	}
	text := inFull(t, b)
	// The first mistakes to mend are those that have a place in the code. What the lock
	// has said when it ended is nowhere else.
	if b.Short && cause.Check != checks.Conduct && (cause.Line() == "" || f.lines+strings.Count(text, "\n")+2 > screen) {
		b.Line = true
		text = inFull(t, b)
	}
	f.lines += strings.Count(text, "\n") + 2 // its last line, and that of go test
	t.Error(text)
	return ""
}

// news are the mistakes of a run that nobody has accepted, and that were not told before.
// Of each other one it says why it is left out.
func (f *failures) news(run reports.Run, causes []reports.Cause) (fresh []reports.Cause, known []string) {
	for _, c := range causes {
		if len(causes) > 1 && c.OfTheNode() {
			continue // no lock keeps what a node forgets: the run is there for another mistake
		}
		if c.Check == checks.Conduct && run.Scenario == "calm" && f.known(c) == nil {
			fresh = append(fresh, c) // if this were accepted, a test would pass of which no run ends
			continue
		}
		finding := reports.Finding{Lock: run.Lock, Scenario: run.Scenario, Check: c.Check, Kind: c.Kind}
		if reports.Has(f.accepted, finding) {
			known = append(known, c.Name()+": accepted in "+f.path)
			continue
		}
		f.found = append(f.found, finding)
		if f.path != "" && accepting() {
			known = append(known, c.Name()+": accepted from now on")
			continue
		}
		if x := f.known(c); x != nil {
			x.also = append(x.also, run.Scenario)
			known = append(known, x.name+", as in "+x.scenario)
			continue
		}
		fresh = append(fresh, c)
	}
	if len(fresh) > 0 { // the others are only named beside it
		c := fresh[0]
		f.told = append(f.told, &failure{line: c.Line(), name: c.Name(), advice: c.Advice(), harm: c.Harm(), scenario: run.Scenario})
	}
	return fresh, known
}

// inFull is the text of a failure.
func inFull(t *testing.T, b reports.Brief) string {
	t.Helper()
	var text strings.Builder
	if err := b.Text(&text); err != nil {
		t.Fatalf("holdfast: %v", err)
	}
	return strings.TrimSpace(text.String())
}

// known finds a mistake that was told before: the same line of code, the same kind of
// violation, the harm that it did, or another that is mended in the same way.
func (f *failures) known(c reports.Cause) *failure {
	for _, x := range f.told {
		if x.name == c.Name() || x.harm == c.Name() || x.line != "" && x.line == c.Line() || x.advice != "" && x.advice == c.Advice() {
			return x
		}
	}
	return nil
}

// has says whether a mistake of that name was told.
func (f *failures) has(name string) bool {
	return slices.ContainsFunc(f.told, func(x *failure) bool { return x.name == name })
}

// close counts what was not told again, and writes the baseline where that is wanted.
func (f *failures) close(t *testing.T) {
	t.Helper()
	f.publish(t)
	for _, x := range f.told {
		if len(x.also) > 0 {
			t.Logf("holdfast: %s shows in %s and %d more", x.name, x.scenario, len(x.also))
		}
	}
	switch {
	case !accepting() || len(f.found) == 0:
	case f.path == "":
		t.Logf("holdfast: %s is set, and Config.Baseline names no file to accept this in", acceptVariable)
	default:
		if err := f.accept(t); err != nil {
			t.Errorf("holdfast: %v", err)
		}
	}
}

// baselines lets tests that run in parallel add to one file.
var baselines sync.Mutex

// accept adds what was found to the baseline as it is now.
func (f *failures) accept(t *testing.T) error {
	t.Helper()
	baselines.Lock()
	defer baselines.Unlock()
	now, err := Config{Baseline: f.path}.failures()
	if err != nil {
		return err
	}
	file := &store.Baseline{Findings: now.accepted}
	for _, x := range f.found {
		file.Add(x)
	}
	if err := cmp.Or(os.MkdirAll(filepath.Dir(f.path), 0o755), file.Write(f.path)); err != nil {
		return err
	}
	t.Logf("holdfast: %s: findings accepted: %d, new: %d", f.path, len(file.Findings), len(file.Findings)-len(now.accepted))
	return nil
}
