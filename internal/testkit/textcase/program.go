// Package textcase reads and writes runs of applications as text, so that a case of a rule has its trace and its
// answer in one file. README.md describes the format.
package textcase

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

var workloadNames = map[string]trace.Workload{
	"job": nil, "endless": {"": trace.Endless}, "service": {"": trace.Service},
	"mixed": {"web": trace.Service, "worker": trace.Endless, "job": trace.Job},
}

// workloadName returns the key of [workloadNames] that is nearest to a workload.
func workloadName(w trace.Workload) string {
	switch {
	case w.IsPipeline():
		return "mixed"
	case w.Loops():
		return "endless"
	case w.Serves():
		return "service"
	}
	return "job"
}

// Program is what a search knows about an application: the user's options, and the runs without faults.
type Program struct {
	Runs []Run

	workload trace.Workload
	once     *regexp.Regexp
	// checks names what the check reads.
	checks []string
	// undone is the message of the check if no worker does any work.
	undone string
	// properties are fields of the profile.
	properties []property
}

// Run is a run of a [Program], with the text of its heading.
type Run struct {
	Name string
	*trace.Trace
}

// ReadProgram reads the properties of a program, and then each run under a heading such as "-- alone".
func ReadProgram(text string) (*Program, error) {
	sections, err := parseSections(text)
	if err != nil {
		return nil, err
	}
	if len(sections[0].steps) > 0 {
		return nil, errors.New(`a run of a program needs a heading, such as "-- alone"`)
	}
	p := &Program{}
	for _, property := range sections[0].properties {
		if err := p.set(property); err != nil {
			return nil, err
		}
	}
	for _, run := range sections[1:] {
		t, err := p.read(run)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", run.name, err)
		}
		p.Runs = append(p.Runs, Run{run.name, t})
	}
	return p, nil
}

func (p *Program) set(property property) (err error) {
	switch property.name {
	case "workload":
		var isKnown bool
		if p.workload, isKnown = workloadNames[property.value]; !isKnown {
			return fmt.Errorf("there is no workload %q", property.value)
		}
	case "once":
		p.once, err = regexp.Compile(property.value)
	case "checks":
		p.checks = strings.Split(property.value, ", ")
	case "undone":
		p.undone = unquote(property.value)
	default:
		p.properties = append(p.properties, property)
		err = property.set(&facts.Profile{})
	}
	return err
}

// app returns an application that has the program's invariant, but no actor that could start.
func (p *Program) app() *runner.App {
	a := &runner.App{Once: p.once, Redact: func(text string) string { return text }}
	if len(p.checks) > 0 {
		a.Check = runner.Func(nil)
	}
	if p.workload.Serves() {
		a.Requests = make([]runner.Actor, 1)
	}
	return a
}

// ReadRun reads one more run of the program, without a heading.
func (p *Program) ReadRun(text string) (*trace.Trace, error) {
	sections, err := parseSections(text)
	if err != nil {
		return nil, err
	}
	if len(sections) > 1 {
		return nil, errors.New("only a program has several runs")
	}
	return p.read(sections[0])
}

// isLearned reports whether a search would add a run to its profile.
func isLearned(t *trace.Trace) bool { return t.Calm && !t.Probed && t.Experiment.IsZero() }

// Learn returns what a search learns from the program's runs without faults, and from further runs. The first run has
// one worker.
func (p *Program) Learn(more ...*trace.Trace) (*facts.Profile, *facts.Learner) {
	profile := facts.NewProfile(nil, nil)
	profile.Workload = p.workload
	if p.workload.Serves() {
		profile.Commands = 1
	}
	if p.undone != "" {
		none, _ := p.read(section{properties: []property{{"broken", p.undone}}}) // a run without steps is valid
		profile.Needed, profile.Undone = 1, none.Message
	}
	p.applyProperties(profile)
	learner := facts.NewLearner(profile)
	for i, t := range append(p.traces(), more...) {
		if !isLearned(t) {
			continue
		}
		learner.Learn(t)
		if i == 0 && t.Workers > 0 {
			profile.Work, profile.Duration = facts.Examine(t, profile).Stored().WorkOf(1), t.LastActive(1)
		}
	}
	p.applyProperties(profile)
	return profile, learner
}

func (p *Program) applyProperties(profile *facts.Profile) {
	for _, property := range p.properties {
		_ = property.set(profile) // Program.set has tried it
	}
}

// Examine returns the facts of a run. As in a search, a run without faults is learned before it is judged. The
// program's last run with probes sets the goal for a run with probes.
func (p *Program) Examine(t *trace.Trace) *facts.Facts {
	profile, _ := p.Learn(t)
	if !t.Probed && len(t.Exits) > t.Workers && t.Probe.Worker == 0 {
		acquire, _ := facts.NewWatcher(profile).LeftBehind(t)
		t.Probe = trace.Probe{Worker: t.Workers + 1, Acquire: acquire}
	}
	return examine(t, profile, p.traces())
}

func examine(t *trace.Trace, profile *facts.Profile, earlier []*trace.Trace) *facts.Facts {
	f := facts.Examine(t, profile)
	for _, control := range slices.Backward(earlier) {
		if control.Probed && t.Probed {
			return f.WithGoal(facts.GoalOf(control))
		}
	}
	return f
}

func (p *Program) traces() (traces []*trace.Trace) {
	for _, run := range p.Runs {
		traces = append(traces, run.Trace)
	}
	return traces
}
