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
	// Commands are the setup and the check. Check is only the check, which alone may remember a wrong time of day.
	Commands bool
	Check    bool `json:",omitempty"`
	// Databases are the databases of real servers, which are then not cloned.
	Databases bool
	// Imports is true if no original of a server may import code earlier than a fresh start does.
	Imports bool `json:",omitempty"`
}

// NoCopies makes every program start afresh, and clones no database.
var NoCopies = Uncopied{LateWorkers: true, Workers: true, Commands: true, Check: true, Databases: true, Imports: true}

// Origin describes an original: a process that is started once and stopped during its startup, so that each
// run can continue a copy of it instead of starting the program again.
type Origin struct {
	// Delay is how long after [Setting.FirstStart] the original starts, or that of the setup after the setup's start.
	Delay   time.Duration
	IsSetup bool
	// Point is the checkpoint at which the original stops. There is a checkpoint before each fork and each
	// read of the time of day. They are counted from 1, and 0 means the last possible checkpoint.
	Point int
}

// FirstStart returns the time of day at which a worker with the start time 0 starts.
func (s *Setting) FirstStart() time.Time {
	return trace.Epoch.Add(cmp.Or(s.Began, time.Second) + time.Microsecond)
}

// IsUsual reports whether most runs use the origin.
func (o Origin) IsUsual() bool { return o.Delay == 0 && o.Point == 0 }

// StartOf returns the time of day at which an original starts.
func (s *Setting) StartOf(o Origin) time.Time {
	if o.IsSetup {
		return trace.Epoch.Add(s.SetupBegan + o.Delay)
	}
	return s.FirstStart().Add(o.Delay)
}

// MayCopy reports whether a worker may be a copy at all. Worker 0 means the setup and the check.
func (s *Setting) MayCopy(worker int) bool {
	if worker == 0 {
		return !s.Fresh && !s.Uncopied.Commands
	}
	return !s.Fresh && (!s.Uncopied.Workers || slices.Contains(s.Verified, worker))
}

// Preloads reports whether a worker may import at its start what its first request would import.
func (s *Setting) Preloads(worker int) bool {
	return worker > 0 && s.MayCopy(worker) && !s.Uncopied.Imports
}

// Origin returns the origin of the actor if it starts at a time of day, or false if it must start afresh.
func (c *Client) Origin(begin time.Time) (Origin, bool) {
	switch {
	case c.isSetup:
		return c.setupOrigin(begin)
	case c.Worker == 0:
		return c.checkOrigin()
	}
	return c.workerOrigin(c.Worker, begin.Sub(c.FirstStart()))
}

// setupOrigin returns an origin with the right time of day, because a setup often stores that time in a job.
func (s *Setting) setupOrigin(begin time.Time) (Origin, bool) {
	o := Origin{IsSetup: true}
	o.Delay = begin.Truncate(time.Microsecond).Sub(s.StartOf(o))
	return o, s.MayCopy(0)
}

func (s *Setting) checkOrigin() (Origin, bool) {
	return Origin{Delay: s.CheckShift}, s.MayCopy(0) && !s.Uncopied.Check
}

// workerOrigin is for a worker that starts with a delay after [Setting.FirstStart].
func (s *Setting) workerOrigin(worker int, delay time.Duration) (Origin, bool) {
	switch {
	case !s.MayCopy(worker):
		return Origin{}, false
	case delay == 0:
		return Origin{}, true
	case s.Uncopied.LateWorkers:
		// An original for each start time pays off only for a program that never ends, whose plans reuse
		// start times.
		return Origin{Delay: delay}, !s.Workload.Ends()
	}
	return Origin{Point: s.Uncopied.LatePoint}, true
}

// prepare lets the actors start the originals that a plan needs.
func (a *App) prepare(p plan.Plan, s *Setting) {
	probes, _ := probeTimes(p, s)
	setups := []time.Time{s.StartOf(Origin{IsSetup: true, Delay: s.Shift})}
	if len(probes) > 0 && s.Workload.Loops() { // few runs have a second probe
		setups = append(setups, s.FirstStart().Add(probes[0]-commandTimeout-time.Microsecond))
	}
	for _, begin := range setups {
		if origin, ok := s.setupOrigin(begin); ok && a.Setup != nil {
			a.Setup.Prepare(0, origin, s)
		}
	}
	if origin, ok := s.checkOrigin(); ok && a.Check != nil {
		a.Check.Prepare(0, origin, s)
	}
	if p.Programs != nil { // their probes are restarts, whose originals start during the run
		probes = nil
	}
	for i, start := range slices.Concat(workerStarts(p, s.Workload), probes) {
		delay := s.Shift + start.Truncate(time.Microsecond)
		if p.ColdStart || !slices.Contains(s.ServerPrograms, s.Replica(i+1).Program) {
			delay += s.Lead
		}
		origin, ok := s.workerOrigin(i+1, delay)
		if ok && a.Worker != nil && start != plan.Never {
			a.Worker.Prepare(i+1, origin, s)
		}
	}
}
