//go:build linux && integration

package applications

import (
	"context"
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

var (
	caseDir    = flag.String("dir", "", "for TestNewCase, the absolute directory of the program")
	casePlan   = flag.String("plan", "", "for TestNewCase, the plan to run instead of a search")
	caseServer = flag.String("server", "", "for TestNewCase, the server to start: postgres, mysql or http")
	caseStored = flag.String("stored", "", "for TestNewCase, the recording to convert instead of a program")
)

// TestNewCase prints a real run as a text case. After the test's own flags come those of holdfast test that
// [incidents.Pair.Options] knows. Without any, it converts a program of the corpus.
func TestNewCase(t *testing.T) {
	var text string
	var err error
	switch p := describedProgram(t); {
	case *caseStored != "":
		p, stored := storedProgram(t, *caseStored)
		text, err = textCaseOf(t, newSearch(t, p, p.Broken, p.Answer.Plan), replaying(stored.Broken))
		fmt.Print(text)
	case p.Broken != nil:
		text, err = liveTextCase(t, p)
		fmt.Print(text)
	default:
		p, _ = storedPair(t, "username_claim")
		text, err = liveTextCase(t, p)
		_, answer, _ := strings.Cut(text, "\ncause: ")
		golden.Wording(t, answer)
	}
	if err != nil {
		t.Error(err)
	}
}

// describedProgram returns the program that the command line names, if there is one.
func describedProgram(t *testing.T) incidents.Pair {
	arguments := flag.Args()
	if len(arguments) == 0 {
		return incidents.Pair{}
	}
	end := slices.Index(arguments, "--")
	dir, err := filepath.Rel(root, *caseDir)
	if end < 0 || err != nil {
		t.Fatal("want -dir /ABSOLUTE/DIRECTORY [-plan PLAN] [-server NAME] -- FLAGS -- COMMAND")
	}
	p := incidents.Pair{Name: "program", Flags: arguments[:end], Broken: arguments[end+1:], Server: *caseServer}
	p.Answer.Plan = *casePlan
	return p.In(dir)
}

func liveTextCase(t *testing.T, p incidents.Pair) (string, error) {
	s := newSearch(t, p, p.Broken, p.Answer.Plan)
	s.First = true
	executor := newRunner(t, p, &s, copies.Config{Disabled: true, Exact: true})
	return textCaseOf(t, s, executor)
}

// textCaseOf runs a search, and returns a run as text: the run of its last finding, or else its last run.
func textCaseOf(t *testing.T, s search.Search, runner search.Runner) (string, error) {
	t.Helper()
	source := textcase.Source{Once: s.Once}
	var all []*trace.Trace
	r := run(t, s, runnerFunc(func(ctx context.Context, j search.Job, b search.Batch) *trace.Trace {
		b.Jobs = []search.Job{j}
		recorded := runner.Run(ctx, b)[0]
		if recorded == nil {
			return nil
		}
		source.Profile, all = b.Profile, append(all, recorded)
		if recorded.Calm && j.Experiment.IsZero() && !j.Locate && !j.Reseeded {
			source.Earlier = append(source.Earlier, recorded)
		}
		if j.Experiment.IsZero() {
			source.Run = recorded
		}
		return recorded
	}))
	if source.Run == nil {
		t.Fatalf("nothing has run: %+v", r.report.NotTested)
	}
	for _, f := range r.findings {
		for _, recorded := range all {
			if recorded.Digest == f.Run.HistorySHA256 {
				source.Run = new(*recorded)
				source.Run.Experiment = f.Experiment
			}
		}
	}
	return textcase.Write(source)
}

// storedProgram returns a pair, or with a name such as verdicts/NAME a program that is easy to misjudge.
func storedProgram(t *testing.T, name string) (incidents.Pair, recording) {
	cases, err := incidents.LoadCases(root)
	if err != nil {
		t.Fatal(err)
	}
	if i := slices.IndexFunc(cases, func(c incidents.Case) bool { return caseRecording(c) == name }); i >= 0 {
		return cases[i].Pair(), readRecording(t, name)
	}
	return storedPair(t, name)
}

// TestTextKeepsTheCause verifies that the text form is faithful: each stored witness has the same cause, worker and
// line after it was written and read again.
func TestTextKeepsTheCause(t *testing.T) {
	convert := func(t *testing.T, p incidents.Pair, name string) {
		s := newSearch(t, p, p.Broken, p.Answer.Plan)
		if _, err := textCaseOf(t, s, replaying(readRecording(t, name).Broken)); err != nil {
			t.Error(err)
		}
	}
	found := slices.DeleteFunc(loadPairs(t), func(p incidents.Pair) bool { return p.Missed != "" })
	eachOf(t, found, func(t *testing.T, p incidents.Pair) { convert(t, p, p.Name) })
	eachCase(t, func(t *testing.T, c incidents.Case) { convert(t, c.Pair(), caseRecording(c)) })
}
