package runner

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Uncopied selects the programs that start from scratch in every run. The others may be copied, which saves
// most of a run's time; see [Origin].
type Uncopied struct {
	// LateWorkers are the workers that start at another time of day than their original did.
	LateWorkers, Workers bool
	// LatePoint, if not 0, is the [Origin.Point] at which late workers are copied. They repeat the rest of
	// their startup, and so read the right time of day.
	LatePoint int `json:",omitempty"`
	// Commands are the setup and the check.
	Commands bool
	// Databases are the databases of real servers, which are then not cloned.
	Databases bool
}

// NoCopies makes every program start afresh, and clones no database.
var NoCopies = Uncopied{LateWorkers: true, Workers: true, Commands: true, Databases: true}

// Origin describes an original: a process that is started once and stopped during its startup, so that each
// run can continue a copy of it instead of starting the program again.
type Origin struct {
	// Delay is how long after [Setting.FirstStart] the original starts.
	Delay time.Duration
	// Point is the checkpoint at which the original stops. There is a checkpoint before each fork and each
	// read of the time of day. They are counted from 1, and 0 means the last possible checkpoint.
	Point int
}

// FirstStart returns the time of day at which a worker with the start time 0 starts.
func (s *Setting) FirstStart() time.Time {
	return trace.Epoch.Add(cmp.Or(s.Began, time.Second) + time.Microsecond)
}

// MayCopy reports whether a worker may be a copy at all. Worker 0 means the setup and the check.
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
	case s.Uncopied.LateWorkers:
		// An original for each start time pays off only for an endless program, whose plans reuse start
		// times.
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
	probes, _ := probeTimes(p, s)
	for i, start := range slices.Concat(p.Starts, probes) {
		prepare(a.Worker, i+1, s.Shift+start.Truncate(time.Microsecond))
	}
}
