package search

import (
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// programSet is what the search knows about the programs under test. A command is one program.
type programSet struct {
	programs   plan.Programs
	schedulers []string
	// entrances is the number of replicas that get the requests in turn, or 0.
	entrances int
	// warmup is the time from an arrival to the work that it causes at the earliest.
	warmup time.Duration
	// hasCheck is true if the invariant may depend on a run's length, and hasOwnStop if the user has chosen that.
	hasCheck, hasOwnStop bool
	// usesStore is true once a program has sent a request to Redis or to a database.
	usesStore bool

	rhythm
	// workRuns has a point of each run whose work gets faults, if any program loops.
	workRuns []point
	// requestTimes has the time of each request that gets faults.
	requestTimes map[requestID]time.Duration
}

type requestID struct{ worker, request int }

// declarePrograms adds to the planner and its profile what the options say about the programs. Their first run will
// show their roles.
func (n *planner) declarePrograms(s Search) {
	n.programSet = programSet{programs: s.programs(), hasCheck: s.Check != "", hasOwnStop: s.For > 0}
	n.workers = n.programs[0].Replicas
	role := trace.Job
	if s.Commands > 0 {
		role, n.profile.Commands, n.profile.Silence = trace.Service, s.Commands, s.For
	}
	if len(n.programs) > 1 { // the workers of the planner are then the arrivals
		role, n.workers = trace.Endless, options.DefaultWorkers
		if s.Commands > 0 {
			n.warmup = plan.Warmup
		}
	}
	if s.Commands > 1 { // two workers must also run the same command
		n.workers = min(max(n.workers, s.Commands+1), plan.MaxWorkers)
	}
	n.profile.Workload = trace.Workload{}
	for _, scale := range n.programs {
		n.profile.Workload[scale.Program] = role
		if s.Deployed()[scale.Program].IsScheduler(scale.Program) {
			n.schedulers = append(n.schedulers, scale.Program)
		}
	}
	for _, scale := range s.idle {
		n.profile.Idle = append(n.profile.Idle, scale.Program)
	}
}

// cast returns a plan with some programs, unless it has its own. The plans for one program only number its replicas.
func (n *planner) cast(p plan.Plan, programs plan.Programs) plan.Plan {
	if len(programs) < 2 || p.Programs != nil || len(p.Starts) == 0 {
		return p
	}
	p.Programs = programs
	// The restart of a job is a further arrival, for which the invariant may not allow; see [restarts].
	if len(p.Faults) == 1 && p.Last().Then == "" {
		program, _, _ := strings.Cut(p.Name(p.Last().Worker), ".")
		if n.profile.Workload.RoleOf(program) == trace.Job {
			return p.WithSupervision(plan.NotRestarted)
		}
	}
	return p
}

// castCalm is [planner.cast] for a plan of the calibration, in which one arrival means one replica of each program.
func (n *planner) castCalm(p plan.Plan) plan.Plan {
	if len(p.Starts) == 1 {
		return n.cast(p, n.programs.Minimal())
	}
	return n.cast(p, n.programs)
}

// noteTime remembers when a point's request is made, so that a run with a fault there lasts long enough.
func (e *programSet) noteTime(p point) {
	if e.requestTimes == nil {
		e.requestTimes = map[requestID]time.Duration{}
	}
	id := requestID{p.request().Worker, p.request().Request}
	e.requestTimes[id] = max(e.requestTimes[id], p.request().End())
}

// hasArrivals reports whether a plan can choose when the work comes.
func (n *planner) hasArrivals() bool {
	return n.profile.Commands > 0 || n.profile.Workload.Has(trace.Job)
}

// rivalOf returns a worker that contends with the worker of a plan's last fault.
func rivalOf(p plan.Plan) int {
	worker, replicas := p.Last().Worker, p.Programs.Replicas()
	for i, r := range replicas {
		if i+1 != worker && r.Program == replicas[worker-1].Program {
			return i + 1
		}
	}
	return worker%p.Workers() + 1
}

// role returns the role of the program that makes the request.
func (p point) role() trace.Role { return p.RoleOf(p.request().Worker) }

// isInHandler reports whether the point belongs to a server that handles the only request of its run.
func (p point) isInHandler() bool { return p.isAlone() && p.role() == trace.Service }

// lead returns the time from an arrival to the first request that it causes in the point's program.
func (p point) lead() time.Duration {
	waitsForRequest := len(p.Senders) > 0 && p.role() != trace.Job
	if waitsForRequest && !p.plan.ColdStart {
		return plan.Warmup
	}
	isFirst := func(e *trace.Event) bool {
		return e.IsRequest() && !e.IsStartup() && p.ProgramOf(e.Worker) == p.program()
	}
	return p.Events[p.Find(isFirst)].At
}
