package runner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// roster has the replica of each worker. A replica that starts again is a further worker.
type roster struct {
	// program is the program of the workers that a plan only numbers.
	program string
	// serves is [Setting.Serves].
	serves bool

	mu  sync.Mutex
	all []plan.Replica
}

func (a *App) newRoster(p plan.Plan, c trace.Calibration) *roster {
	o := &roster{all: p.Programs.Replicas(), serves: len(a.Requests) > 0 && p.Programs == nil && c.Workload.Ends()}
	if active := a.activePrograms(c); len(active) > 0 {
		o.program = active[0]
	}
	return o
}

func (a *App) activePrograms(c trace.Calibration) []string {
	return slices.DeleteFunc(slices.Clone(a.Programs), func(name string) bool { return slices.Contains(c.Idle, name) })
}

// assign makes a worker a replica. The worker is at most one beyond the last.
func (o *roster) assign(worker int, replica plan.Replica) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if worker > len(o.all) {
		o.all = append(o.all, replica)
	}
}

// Serves reports whether each worker of the run is a request command together with a replica's work on it.
func (s *Setting) Serves() bool { return s.replicas.serves }

// Replica returns the replica that a worker is. The program of a command has no name.
func (s *Setting) Replica(worker int) plan.Replica {
	s.replicas.mu.Lock()
	defer s.replicas.mu.Unlock()
	if worker >= 1 && worker <= len(s.replicas.all) {
		return s.replicas.all[worker-1]
	}
	return plan.Replica{Program: s.replicas.program, Number: worker}
}

// ProgramOf returns the one of [App.Programs] that a worker runs.
func (s *Setting) ProgramOf(worker int) string {
	if replica := s.Replica(worker); !replica.IsNumbered() {
		return replica.Program
	}
	return s.replicas.program
}

// Identity returns the number of the first worker that was the same replica as a worker.
func (s *Setting) Identity(worker int) int {
	replica := s.Replica(worker)
	s.replicas.mu.Lock()
	defer s.replicas.mu.Unlock()
	return cmp.Or(slices.Index(s.replicas.all, replica)+1, worker)
}

// HostName returns the name of a worker's machine. Worker 0 means the setup and the check.
func (s *Setting) HostName(worker int) string {
	replica := s.Replica(worker)
	if replica.IsNumbered() {
		replica = plan.Replica{Program: s.ProgramOf(worker), Number: s.Identity(worker)}
	}
	return fmt.Sprint(strings.ReplaceAll(cmp.Or(replica.Program, "worker"), "_", "-"), "-", replica.Number)
}

// sourceLine returns a line of the worker's program as reports show it.
func (c *Client) sourceLine(line string) string {
	if line == "" || c.run.app.SourceLine == nil {
		return line
	}
	return c.run.app.SourceLine(c.ProgramOf(c.Worker), line)
}

// misfit returns why a plan is not for this application's programs, or "".
func (a *App) misfit(p plan.Plan, c trace.Calibration) string {
	for _, replica := range p.Programs.Replicas() {
		isOfOnlyProgram := replica.IsNumbered() && len(a.activePrograms(c)) <= 1
		if !isOfOnlyProgram && !slices.Contains(a.Programs, replica.Program) {
			return fmt.Sprintf("the plan has a program %q, which does not run in this test", replica.Program)
		}
	}
	if slices.ContainsFunc(p.Faults, func(f plan.Fault) bool { return f.Request == 0 && f.Worker > p.Workers() }) {
		return "the plan has a fault for a worker that does not run in this test"
	}
	needsServer := p.Shared || p.Revisits || p.Commands != nil || (p.ColdStart && p.Programs == nil)
	if needsServer && len(a.Requests) == 0 {
		return "this plan sends requests to a server, so it needs --request"
	}
	return ""
}

// workerStarts returns when each worker of a plan starts.
func workerStarts(p plan.Plan, w trace.Workload) (starts []time.Duration) {
	if p.Programs == nil {
		return p.Starts
	}
	for _, replica := range p.Programs.Replicas() {
		switch {
		case !p.ColdStart && !isJob(w, replica.Program):
			starts = append(starts, 0)
		case replica.Number <= len(p.Starts):
			starts = append(starts, p.Starts[replica.Number-1])
		default:
			starts = append(starts, plan.Never)
		}
	}
	return starts
}

// isJob reports whether a program has been seen to exit after its work.
func isJob(w trace.Workload, program string) bool {
	role, isKnown := w[program]
	return isKnown && role == trace.Job
}

// addWorker adds the next of the plan's replicas, or else a replica with a new number.
func (r *run) addWorker() *Client { return r.addReplica(r.setting.Replica(len(r.workers()) + 1)) }

// addReplica adds a worker that is a replica.
func (r *run) addReplica(replica plan.Replica) *Client {
	r.mu.Lock()
	defer r.mu.Unlock()
	worker := len(r.clients) + 1
	r.setting.replicas.assign(worker, replica)
	r.clients, r.Exits = append(r.clients, r.newClient(worker, worker)), append(r.Exits, trace.Exit{})
	if replica.Program != "" {
		r.Replicas = append(r.Replicas, replica.String())
	}
	if i := slices.IndexFunc(r.plan.Programs, func(s plan.Scale) bool { return s.Program == replica.Program }); i >= 0 {
		r.Commands = append(r.Commands, i)
	}
	if first := r.setting.Identity(worker); first != worker {
		if r.Restarts == nil {
			r.Restarts = map[int]int{}
		}
		r.Restarts[worker] = first
	}
	return r.clients[worker-1]
}
