package subprocess

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/adapter/virtual"
	"github.com/holdfast-io/holdfast/cluster/sim"
	"github.com/holdfast-io/holdfast/internal/app/runner"
)

// slot is the place of an original. A worker has two, which bounds the memory: one for the usual
// origin, and one for the latest other.
type slot struct {
	worker int
	usual  bool
}

func slotOf(worker int, origin runner.Origin) slot { return slot{worker, origin.IsUsual()} }

// original is a program that is suspended, with what it has done so far.
type original struct {
	// Original is nil if the program cannot be copied. obstacle is the reason, if it is known.
	*virtual.Original
	obstacle string
	origin   runner.Origin
	took     time.Duration
	effects  []effect
}

func (o *original) close() {
	if o.Original != nil {
		o.Close()
	}
}

// effect is a line that an original has printed, or a Unix socket that it was refused. Each run repeats it.
type effect struct {
	at     time.Duration
	repeat func(*virtual.Program)
}

// Close ends the program's originals.
func (p *Program) Close() {
	for _, o := range p.originals {
		o.close()
	}
	clear(p.originals)
}

// Prepare implements [runner.Actor].
func (p *Program) Prepare(worker int, origin runner.Origin, s *runner.Setting) {
	if began := s.FirstStart(); !slices.Equal(p.files, s.Files) || !began.Equal(p.began) {
		p.Close()
		p.files, p.began = slices.Clone(s.Files), began
	}
	// The setup may delete or create such files in ways that no copy would repeat.
	if worker == 0 && len(s.Files) > 0 {
		return
	}
	if o := p.originals[slotOf(worker, origin)]; o != nil {
		if o.origin == origin && (o.Original == nil || !o.Spent()) {
			return
		}
		o.close()
	}
	o, err := p.startOriginal(worker, s, s.StartOf(origin), cmp.Or(origin.Point, virtual.FirstSharing))
	if late, ok := errors.AsType[*virtual.TooLateError](err); ok && late.Point > 0 {
		o, err = p.startOriginal(worker, s, s.StartOf(origin), late.Point)
	}
	if err != nil { // a run that starts the program anew reports any error
		o = &original{}
	}
	o.origin = origin
	p.originals[slotOf(worker, origin)] = o
}

// originalFor returns the original of an actor that starts at begin, or nil.
func (p *Program) originalFor(c *runner.Client, begin time.Time) *original {
	origin, ok := c.Origin(begin.Add(c.ClockOffset()))
	o := p.originals[slotOf(c.Worker, origin)]
	if !ok || o == nil || o.origin != origin {
		return nil
	}
	if o.obstacle != "" && c.Worker > 0 {
		c.Slow("each run repeats the program's startup, because " + o.obstacle)
	}
	if o.Original == nil || o.Obstacle != "" {
		return nil
	}
	return o
}

// startupLimit is the virtual time in which a program must reach the point of its copy.
const startupLimit = 10 * time.Minute

func (p *Program) startOriginal(worker int, s *runner.Setting, began time.Time, stopAt int) (_ *original, err error) {
	o, v := &original{}, p.describe(worker, s, false)
	v.Env = append(v.Env, originalVariable+"=1")
	bubble := sim.Bubble(func() {
		time.Sleep(time.Until(began))
		if worker > 0 {
			time.Sleep(runner.StartOffset(worker))
		}
		setClocks(&v, began, func() time.Duration { return 0 })
		keep := func(repeat func(*virtual.Program)) {
			o.effects = append(o.effects, effect{time.Since(began), repeat})
		}
		v.Line = func(text string) { keep(func(run *virtual.Program) { run.Line(text) }) }
		v.Dial = func(context.Context, string) (net.Conn, error) { return nil, net.ErrClosed }
		v.Ended = func(error) {}
		v.Application = &virtual.Application{
			StopAt: stopAt, File: func(virtual.Access, string, string) {}, GoRun: p.hooks.goBuilds.runner(s.Context),
			ErrorLine: func(text string) { keep(func(run *virtual.Program) { run.Application.ErrorLine(text) }) },
			Refused:   func(path string) { keep(func(run *virtual.Program) { run.Application.Refused(path) }) },
		}
		var process *virtual.Process
		if process, err = v.Start(); err != nil {
			return
		}
		defer time.AfterFunc(startupLimit, process.Close).Stop()
		o.Original, err = process.Original()
		o.took = time.Since(began)
	})
	if err = errors.Join(err, bubble); err != nil {
		return nil, err
	}
	if o.Obstacle != "" {
		o.Close()
		return &original{obstacle: o.Obstacle}, nil
	}
	return o, nil
}
