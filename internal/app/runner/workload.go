package runner

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// workload has the steps of a run that depend on how a worker gets its work. For anything else, the runner asks for
// the traits of the [trace.Workload].
type workload interface {
	// runAll starts the faults, and runs the plan's workers. The run's time begins at zero.
	runAll(zero time.Time) error
	// runProbe runs a probe from a start time for at most a duration. The probe gets the work of the worker like.
	runProbe(c *Client, start, duration time.Duration, like int)
}

func (r *run) workload() workload {
	if r.plan.Programs != nil {
		return programs{r}
	}
	if r.setting.Workload.Serves() {
		return service{r}
	}
	return program{r}
}

// workloadOf returns the workload of a run. The request commands decide whether the application is a service,
// because its first runs have no calibration.
func (a *App) workloadOf(p plan.Plan, calibrated trace.Workload) trace.Workload {
	switch hasRequests := len(a.Requests) > 0; {
	case p.Programs != nil, calibrated.IsMixed():
		return trace.Mixed
	case hasRequests == calibrated.Serves():
		return calibrated
	case hasRequests:
		return trace.Service
	}
	return trace.Job
}

// program is a workload whose workers find their work themselves.
type program struct{ *run }

func (p program) runAll(time.Time) error {
	p.startFaults()
	p.workAll()
	return nil
}

func (p program) runProbe(c *Client, start, duration time.Duration, _ int) {
	exit := p.work(c, start, start+duration)
	p.locked(func() { p.Exits = append(p.Exits, exit) })
}

// service is a workload whose workers get their work from request commands.
type service struct{ *run }

// runAll leaves the start of the faults to [run.endStartup], unless the replicas start during the run.
func (s service) runAll(zero time.Time) error {
	time.Sleep(time.Until(zero))
	s.starting.Store(!s.plan.ColdStart)
	if s.plan.ColdStart {
		s.startFaults()
	}
	return s.serve(s.workers(), s.plan)
}

func (s service) runProbe(c *Client, start, duration time.Duration, like int) {
	time.Sleep(start - s.now())
	alone := plan.Plan{Starts: []time.Duration{0}, Stop: duration, Commands: []int{s.plan.Command(like - 1)}}
	alone.ColdStart = s.plan.ColdStart || s.Probed // what the fault has left may keep a replica from starting
	_ = s.serve([]*Client{c}, alone)               // the trace shows that a replica did not get to its request
}
