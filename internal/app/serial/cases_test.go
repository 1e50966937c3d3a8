package serial_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/holdfast-io/holdfast/internal/app/serial"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

// In these text cases, the heading of a program's run has the order of its workers, as in "-- 2 1", or is
// "-- varied". A line such as "leaves stock = 4" states a key at the end of a run.
func TestCases(t *testing.T) {
	textcase.Walk(t, "testdata", func(*testing.T) func(*datadriven.TestData) ([]string, error) {
		return new(cases).answer
	})
}

type cases struct {
	program *textcase.Program
	model   *serial.Model
}

var leftKey = regexp.MustCompile(`(?m)^leaves ((\S+) = .*)\n?`)

func stateIn(text string) trace.State {
	state := trace.State{Observed: true}
	for _, m := range leftKey.FindAllStringSubmatch(text, -1) {
		item := trace.Item{Kind: trace.KeyItem, Object: m[2], Name: m[2], Text: m[1], Shown: m[1]}
		state.Items = append(state.Items, item)
	}
	return state
}

func (c *cases) answer(d *datadriven.TestData) ([]string, error) {
	if d.Cmd == "program" {
		return c.learn(d)
	}
	t, err := c.program.ReadRun(leftKey.ReplaceAllString(d.Input, ""))
	if err != nil {
		return nil, err
	}
	t.State = stateIn(d.Input)
	if judged := c.model.Judge(t, d.HasArg("required")); judged.IsBroken() {
		return []string{judged.Broken}, nil
	}
	return []string{"a serial run explains it"}, nil
}

func (c *cases) learn(d *datadriven.TestData) (_ []string, err error) {
	if c.program, err = textcase.ReadProgram(leftKey.ReplaceAllString(d.Input, "")); err != nil {
		return nil, err
	}
	var e serial.Evidence
	e.Profile, _ = c.program.Learn()
	for _, ignored := range d.CmdArgs {
		e.Ignored = append(e.Ignored, regexp.MustCompile(ignored.Vals[0]))
	}
	sections := strings.Split("\n"+d.Input, "\n-- ")[1:]
	for i, run := range c.program.Runs {
		run.State = stateIn(sections[i])
		if run.Name == "varied" {
			e.Varied = run.Trace
			continue
		}
		var order []int
		for word := range strings.FieldsSeq(run.Name) {
			worker, _ := strconv.Atoi(word)
			order = append(order, worker)
		}
		e.Runs = append(e.Runs, serial.Run{Trace: run.Trace, Order: order, Length: run.Stop})
	}
	if e.Varied == nil {
		e.Varied = e.Runs[0].Trace
	}
	c.model = serial.NewModel(e)
	return []string{"compares: " + strings.Join(c.model.Compared(), ", ")}, nil
}
