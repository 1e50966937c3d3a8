package runner

import (
	"cmp"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Uncopied names the programs that start afresh in every run. The others may be copies of a
// program that has started once, which saves most of a run's time.
type Uncopied struct {
	// LateWorkers are the workers that start at another time of day than their original did.
	LateWorkers, Workers bool
	// LatePoint, if not 0, is the [Origin.Point] from which late workers repeat their startup.
	LatePoint int `json:",omitempty"`
	// Commands are the setup and the check.
	Commands bool
	// Databases are the databases of real servers, which are then not cloned.
	Databases bool
}

// NoCopies makes every program start afresh, and clones no database.
var NoCopies = Uncopied{LateWorkers: true, Workers: true, Commands: true, Databases: true}

// Origin describes the original that a program is copied from.
type Origin struct {
	// Delay is how long after [Setting.FirstStart] it starts.
	Delay time.Duration
	// Point is where it stops. Points are counted from 1, and precede forks and reads of the time
	// of day. 0 is the last possible one.
	Point int
}

// FirstStart returns when a worker starts that is not late.
func (s *Setting) FirstStart() time.Time {
	return trace.Epoch.Add(cmp.Or(s.Began, time.Second) + time.Microsecond)
}

// MayCopy reports whether a worker, or with 0 a command, may be a copy at all.
func (s *Setting) MayCopy(worker int) bool {
	if worker == 0 {
		return !s.Fresh && !s.Uncopied.Commands
	}
	return !s.Fresh && !s.Uncopied.Workers
}

// OriginOf returns the origin of a program that starts with a delay after [Setting.FirstStart],
// or false if it must start afresh.
func (s *Setting) OriginOf(worker int, delay time.Duration) (Origin, bool) {
	switch {
	case !s.MayCopy(worker):
		return Origin{}, false
	case worker == 0:
		return Origin{Delay: s.CommandShift}, true
	case delay == 0:
		return Origin{}, true
	case s.Uncopied.LateWorkers: // only the plans of a program that never ends repeat their starts
		return Origin{Delay: delay}, s.Workload == trace.Endless
	}
	return Origin{Point: s.Uncopied.LatePoint}, true
}

// prepare lets the actors start the originals that a plan needs.
func (a *App) prepare(p plan.Plan, s *Setting) {
	prepare := func(actor Actor, worker int, delay time.Duration) {
		if origin, ok := s.OriginOf(worker, delay); ok && actor != nil {
			actor.Prepare(worker, origin, s)
		}
	}
	prepare(a.Setup, 0, 0)
	prepare(a.Check, 0, 0)
	for i, start := range p.Starts {
		prepare(a.Worker, i+1, s.Shift+start.Truncate(time.Microsecond))
	}
}
