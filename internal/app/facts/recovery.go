package facts

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A program has recovered from a fault if a fresh worker gets as far as it does without the fault. That needs
// neither an invariant nor a recognized lock.

// Progress is how far a worker has got.
type Progress struct {
	// Succeeds is true if the worker has ended by itself, and without an error.
	Succeeds bool
	// Writes and Lines have its writes and the lines that it has printed, as [stepOf] identifies them.
	Writes, Lines map[trace.Hash]bool
}

// stepOf identifies an event in other runs. A script's site depends on whether the server has cached the script,
// and so on how far earlier workers have got.
func stepOf(e *trace.Event) trace.Hash {
	if e.Does(trace.Script) {
		return e.Shape
	}
	return e.Site
}

// ProgressOf returns what a worker has done from a time on.
func ProgressOf(t *trace.Trace, worker int, from time.Duration) Progress {
	exit := t.Exit(worker)
	p := Progress{
		Succeeds: !exit.Stopped && !exit.Killed && Succeeds(t, worker),
		Writes:   map[trace.Hash]bool{}, Lines: map[trace.Hash]bool{},
	}
	isReceived := func(e *trace.Event) bool { return e.Worker == worker && e.Kind == trace.Received }
	for i := max(t.Find(isReceived), 0); i < len(t.Events); i++ { // a replica's startup is no progress
		if e := &t.Events[i]; e.Worker == worker && e.At >= from {
			p.add(e)
		}
	}
	return p
}

// JointProgress returns what the workers of a program that never ends have done together since a time. It includes
// the steps that each of them had made before, as at its start.
func JointProgress(t *trace.Trace, from time.Duration) Progress {
	joint := Progress{Writes: map[trace.Hash]bool{}, Lines: map[trace.Hash]bool{}}
	makers := map[trace.Hash]map[int]bool{}
	for i := range t.Events {
		e, step := &t.Events[i], stepOf(&t.Events[i])
		if makers[step] == nil {
			makers[step] = map[int]bool{}
		}
		makers[step][e.Worker] = true
		isCommon := t.Workers > 1 && len(makers[step]) == t.Workers
		if e.At > from || isCommon {
			joint.add(e)
		}
	}
	return joint
}

func (p *Progress) add(e *trace.Event) {
	switch {
	case e.Kind == trace.Output:
		p.Lines[stepOf(e)] = true
	case e.Works():
		p.Writes[stepOf(e)] = true
	}
}

// Goal is the progress that both probes of a run without faults make. Work that only the first probe finds, such as
// the last item of a stock, is no part of it.
type Goal struct {
	Progress
	// known has the writes of either probe.
	known map[trace.Hash]bool
	// steps are the events of the first probe.
	steps []trace.Event
}

// GoalOf returns the goal that a run with probes and without faults sets.
func GoalOf(t *trace.Trace) *Goal {
	first, second := ProgressOf(t, t.Workers+1, 0), ProgressOf(t, t.Workers+2, 0)
	g := &Goal{Progress: first, known: maps.Clone(first.Writes)}
	maps.Copy(g.known, second.Writes)
	g.Succeeds = first.Succeeds && second.Succeeds
	maps.DeleteFunc(g.Writes, func(site trace.Hash, _ bool) bool { return !second.Writes[site] })
	maps.DeleteFunc(g.Lines, func(site trace.Hash, _ bool) bool { return !second.Lines[site] })
	for _, e := range t.Events {
		if e.Worker == t.Workers+1 {
			g.steps = append(g.steps, e)
		}
	}
	return g
}

// Shortfall is how a worker misses a goal.
type Shortfall struct {
	// Fails is true if the worker does not succeed, although the goal's workers do.
	Fails bool
	// LacksWrite is true if the worker has not made some write of the goal.
	LacksWrite bool
	// Step describes the first write that the worker lacks, or else the first line. It may be empty.
	Step string
}

// Shortfall returns nil if a worker reaches the goal. A worker with a write that the goal's workers never make may
// have taken another path to the same end, so only a failure counts against it.
func (g *Goal) Shortfall(p Progress) *Shortfall {
	write := g.firstMissing(g.Writes, p.Writes)
	s := Shortfall{Fails: g.Succeeds && !p.Succeeds, LacksWrite: write != nil}
	step := cmp.Or(write, g.firstMissing(g.Lines, p.Lines))
	if step != nil {
		s.Step = format.Shorten(step.Shown, format.RequestLength)
	}
	takesOtherPath := false
	for site := range p.Writes {
		takesOtherPath = takesOtherPath || !g.known[site]
	}
	if !s.Fails && (step == nil || takesOtherPath) {
		return nil
	}
	return &s
}

func (g *Goal) firstMissing(wanted, got map[trace.Hash]bool) *trace.Event {
	for i := range g.steps {
		if step := stepOf(&g.steps[i]); wanted[step] && !got[step] {
			return &g.steps[i]
		}
	}
	return nil
}

// WithGoal returns the facts of a run with probes, together with the goal for the probes.
func (f *Facts) WithGoal(g *Goal) *Facts { return f.derive(func(d *Facts) { d.goal = g }) }

// Shortfalls returns how each of the two probes misses its goal, or nil.
func (f *Facts) Shortfalls() (first, second *Shortfall) {
	if f.goal == nil || len(f.Faults) == 0 {
		return nil, nil
	}
	of := func(worker int) *Shortfall {
		s := f.goal.Shortfall(ProgressOf(f.Trace, worker, 0))
		// A holder that only prints something else was not kept out. It may report that work was given up on purpose.
		if s != nil && !s.Fails && !s.LacksWrite && f.HasAcquired(worker, len(f.Events)) {
			return nil
		}
		return s
	}
	return of(f.Workers + 1), of(f.Workers + 2)
}

// ProbesUseRealClock reports whether a probe has asked a real server. Hardly any time has passed there, so a lease
// that the server keeps has not ended.
func (f *Facts) ProbesUseRealClock() bool {
	return f.Any(func(e *trace.Event) bool {
		return e.Worker > f.Workers && e.IsRequest() && e.Kind != trace.Redis && e.Kind != trace.File
	})
}

// LongestLease returns the longest time for which a run has set any key, or has sent a deadline.
func LongestLease(t *trace.Trace) (longest time.Duration) {
	for _, a := range t.Accesses {
		longest = max(longest, time.Duration(a.PTTL)*time.Millisecond)
	}
	for i := range t.Events {
		for _, deadline := range t.Events[i].Times {
			longest = max(longest, time.UnixMilli(deadline).Sub(t.TimeOfDay(t.Events[i].At)))
		}
	}
	return longest
}

// MissingScripts returns the first and the last request of a series in which Redis lacks a worker's scripts. Both are
// -1 unless the series lasts until the worker's end, and the worker makes no attempt to send a script.
func (f *Facts) MissingScripts(worker int) (first, last int) {
	first, last = -1, -1
	for i := range f.Events {
		switch e := &f.Events[i]; {
		case e.Worker != worker || e.Kind != trace.Redis:
		case e.Got(trace.NoScript) && !e.Got(trace.Retried):
			if first < 0 {
				first = i
			}
			last = i
		case e.Does(trace.Script) && e.Answered > 0:
			first, last = -1, -1
		}
	}
	return first, last
}

// Pools returns the keys from which workers take something and give it back, as with permits: the setup has filled
// them, a worker writes them in two ways, and they outlast the run.
func Pools(t *trace.Trace) (names []string) {
	isSeeded, exists := map[string]bool{}, map[string]bool{}
	writes := map[string]map[trace.Hash]bool{}
	inSetup := true
	for _, a := range t.Accesses {
		name := a.Key.Name
		exists[name], inSetup = a.Exists(), inSetup && !a.ByWorker()
		switch {
		case inSetup:
			isSeeded[name] = a.Exists()
		case !a.ByWorker():
		case isSeeded[name] && !a.Verb.Has(trace.Read) && len(t.Events[a.Event].Objects) == 1:
			if writes[name] == nil {
				writes[name] = map[trace.Hash]bool{}
			}
			writes[name][t.Events[a.Event].Shape] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(writes)) {
		if len(writes[name]) > 1 && exists[name] {
			names = append(names, name)
		}
	}
	return names
}
