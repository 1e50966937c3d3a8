package textcase

import (
	"errors"
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// Walk calls answer for each case in a file, or in the files of a directory. Each file gets a new function from
// newAnswer, and so its own state. "go test -update" rewrites the answers.
func Walk(t *testing.T, path string, newAnswer func(*testing.T) func(*datadriven.TestData) ([]string, error)) {
	t.Helper()
	if err := flag.Set("rewrite", fmt.Sprint(golden.Updating())); err != nil {
		t.Fatal(err)
	}
	cases := 0
	datadriven.Walk(t, path, func(t *testing.T, file string) {
		answer := newAnswer(t)
		datadriven.RunTest(t, file, func(t *testing.T, d *datadriven.TestData) string {
			cases++
			lines, err := answer(d)
			if err != nil {
				d.Fatalf(t, "%v", err)
			}
			return strings.Join(lines, "\n")
		})
	})
	if isFiltered := strings.Contains(flag.Lookup("test.run").Value.String(), "/"); cases == 0 && !isFiltered {
		t.Errorf("%s has no case", path)
	}
}

// Check judges the cases in a file or a directory. A "program" applies to each "run" up to the next program. A run
// may select standard views, or those of more.
func Check(t *testing.T, path string, more Views) {
	t.Helper()
	Walk(t, path, func(*testing.T) func(*datadriven.TestData) ([]string, error) {
		return (&checker{more: more}).answer
	})
}

type checker struct {
	more    Views
	program *Program
}

func (c *checker) answer(d *datadriven.TestData) (_ []string, err error) {
	switch {
	case d.Cmd == "program":
		if c.program, err = ReadProgram(d.Input); err != nil {
			return nil, err
		}
		_, learner := c.program.Learn()
		return describeKeys(learner), nil
	case d.Cmd != "run", c.program == nil:
		return nil, errors.New(`want "program", and then any number of "run"`)
	}
	names := defaultViews
	for _, argument := range d.CmdArgs {
		if argument.Key != "show" {
			return nil, fmt.Errorf("a run has no argument %q", argument.Key)
		}
		names = argument.Vals
	}
	t, err := c.program.ReadRun(d.Input)
	if err != nil {
		return nil, err
	}
	return answer(c.program.Examine(t), names, c.more)
}
