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

// In these text cases, the heading of a program's run has the order of its workers, as in "-- 2 1" or
// "-- 1 2 spread", or is "-- varied" or "-- nobody". A line such as "leaves stock = 4" states a key at the end of a
// run, and "leaves log has done" an element of a list. Lines that begin with "sends" have the bodies of the calls. The
// answer to "program divisible" also names the data of which a fault may change only a part.
func TestCases(t *testing.T) {
	textcase.Walk(t, "testdata", func(*testing.T) func(*datadriven.TestData) ([]string, error) {
		return new(cases).answer
	})
}

type cases struct {
	program *textcase.Program
	model   *serial.Model
}

var leftKey = regexp.MustCompile(`(?m)^leaves ((\S+)(?: (\S+))? (=|has) (.*))\n?`)

var callBody = regexp.MustCompile(`(?m)^sends (.*)\n?`)

func withoutState(text string) string {
	return callBody.ReplaceAllString(leftKey.ReplaceAllString(text, ""), "")
}

func addState(t *trace.Trace, text string) {
	t.Observed = true
	for _, m := range leftKey.FindAllStringSubmatch(text, -1) {
		t.Items = append(t.Items, trace.Item{
			Kind: trace.KeyItem, Object: m[2], Name: m[2], Text: m[2], Field: m[3], Content: m[5], Shown: m[1],
			IsElement: m[4] == "has",
		})
	}
	bodies := callBody.FindAllStringSubmatch(text, -1)
	for i, e := range t.Events {
		if e.Kind.IsCall() && len(bodies) > 0 {
			call := trace.Item{Kind: trace.CallItem, Text: e.Shown, Content: bodies[0][1], Shown: e.Shown, Event: i}
			t.Items = append(t.Items, call)
			bodies = bodies[1:]
		}
	}
}

func (c *cases) answer(d *datadriven.TestData) ([]string, error) {
	if d.Cmd == "program" {
		return c.learn(d)
	}
	t, err := c.program.ReadRun(withoutState(d.Input))
	if err != nil {
		return nil, err
	}
	addState(t, d.Input)
	switch judged := c.model.Judge(t); {
	case judged.IsBroken():
		return []string{judged.Broken}, nil
	case judged.Undecided != "":
		return []string{"undecided: " + judged.Undecided}, nil
	}
	return []string{"a serial run explains it"}, nil
}

func (c *cases) learn(d *datadriven.TestData) (_ []string, err error) {
	if c.program, err = textcase.ReadProgram(withoutState(d.Input)); err != nil {
		return nil, err
	}
	var e serial.Evidence
	e.Profile, _ = c.program.Learn()
	for _, arg := range d.CmdArgs {
		if arg.Key == "ignore" {
			e.Ignored = append(e.Ignored, regexp.MustCompile(arg.Vals[0]))
		}
	}
	sections := strings.Split("\n"+d.Input, "\n-- ")[1:]
	for i, run := range c.program.Runs {
		addState(run.Trace, sections[i])
		if run.Name == "varied" {
			e.Varied = serial.Repetition{First: e.Runs[0].Trace, Second: run.Trace}
			continue
		}
		var order []int
		numbers, isSpread := strings.CutSuffix(strings.TrimPrefix(run.Name, "nobody"), " spread")
		for word := range strings.FieldsSeq(numbers) {
			worker, _ := strconv.Atoi(word)
			order = append(order, worker)
		}
		e.Runs = append(e.Runs, serial.Run{Trace: run.Trace, Order: order, Length: run.Stop, IsSpread: isSpread})
	}
	c.model = serial.NewModel(e)
	lines := []string{"compares: " + strings.Join(c.model.Compared(), ", ")}
	for _, name := range c.model.Unlimited() {
		lines = append(lines, "has no limit for: "+name)
	}
	if d.HasArg("divisible") {
		lines = append(lines, "divisible: "+c.model.Divisible())
	}
	return lines, nil
}
