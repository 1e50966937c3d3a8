package runner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// An application of several programs has one worker for each replica. The run supervises them: a replica that a fault
// has ended starts again as a further worker, with the same name. Request commands are no workers. Each is sent to a
// replica that listens, and its output counts as that replica's.

const (
	// restartInterval is how often a supervisor starts the replicas that have ended. With fixed times, one original
	// serves for most restarts.
	restartInterval = 10 * time.Second
	// maxRestarts bounds the restarts of a run, because a program may fail in a loop.
	maxRestarts = 2
)

// Replica returns the replica that a worker is. If the application is one command, its program has no name.
func (s *Setting) Replica(worker int) plan.Replica {
	s.replicas.mu.Lock()
	defer s.replicas.mu.Unlock()
	if worker >= 1 && worker <= len(s.replicas.all) {
		return s.replicas.all[worker-1]
	}
	return plan.Replica{Program: s.replicas.program, Number: worker}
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
		replica = plan.Replica{Number: s.Identity(worker)}
	}
	return fmt.Sprint(strings.ReplaceAll(cmp.Or(replica.Program, "worker"), "_", "-"), "-", replica.Number)
}

// sourceLine returns a line of the worker's program as reports show it.
func (c *Client) sourceLine(line string) string {
	if line == "" || c.run.app.SourceLine == nil {
		return line
	}
	return c.run.app.SourceLine(c.Replica(c.Worker).Program, line)
}

// roster has the replica of each worker of several programs, or else the name of the only program.
type roster struct {
	program string
	mu      sync.Mutex
	all     []plan.Replica
}

func (a *App) newRoster(p plan.Plan) *roster {
	o := &roster{all: p.Programs.Replicas()}
	if len(a.Programs) == 1 {
		o.program = a.Programs[0]
	}
	return o
}

// misfit returns why a plan is not for this application's programs, or "".
func (a *App) misfit(p plan.Plan) string {
	for _, replica := range p.Programs.Replicas() {
		isOfCommand := replica.IsNumbered() && len(a.Programs) == 0
		if !isOfCommand && !slices.Contains(a.Programs, replica.Program) {
			return fmt.Sprintf("the plan has a program %q, which does not run in this test", replica.Program)
		}
	}
	if slices.ContainsFunc(p.Faults, func(f plan.Fault) bool { return f.Request == 0 && f.Worker > p.Workers() }) {
		return "the plan has a fault for a worker that does not run in this test"
	}
	return ""
}

// assign makes a worker a replica. The worker is at most one beyond the last.
func (o *roster) assign(worker int, replica plan.Replica) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.all = append(o.all[:worker-1], replica)
}

// withWorkerStarts returns a plan that has the start of each worker in the place of its arrivals.
func withWorkerStarts(p plan.Plan, jobs []string) plan.Plan {
	if p.Programs == nil {
		return p
	}
	arrivals := p.Starts
	p.Starts = nil
	for _, replica := range p.Programs.Replicas() {
		start := time.Duration(0)
		switch isJob := slices.Contains(jobs, replica.Program); {
		case isJob && replica.Number <= len(arrivals):
			start = arrivals[replica.Number-1]
		case isJob:
			start = plan.Never
		}
		p.Starts = append(p.Starts, start)
	}
	return p
}

// noteReplica adds a new worker's name to the trace. The caller holds the mutex.
func (r *run) noteReplica(worker int) {
	replica := r.setting.Replica(worker)
	if replica.Program != "" || r.plan.Programs != nil {
		r.Replicas = append(r.Replicas, replica.String())
	}
	if r.plan.Programs != nil {
		isOwn := func(s plan.Scale) bool { return s.Program == replica.Program }
		r.Commands = append(r.Commands, slices.IndexFunc(r.plan.Programs, isOwn))
		r.Exits = append(r.Exits, trace.Exit{})
	}
}

// addReplica adds a worker that is a replica, or returns nil if the run has no room for it.
func (r *run) addReplica(replica plan.Replica) *Client {
	worker := len(r.workers()) + 1
	if worker > plan.MaxWorkers {
		return nil
	}
	r.setting.replicas.assign(worker, replica)
	return r.addWorker()
}

// programs is the workload of several programs.
type programs struct{ *run }

func (g programs) runAll(time.Time) error {
	g.startFaults()
	var actors sync.WaitGroup
	for i, c := range g.workers() {
		actors.Go(func() { g.supervise(c, g.plan.Starts[i]) })
	}
	senders := g.sendAll(g.arrivals, g.plan.Stop)
	actors.Wait()
	g.locked(func() { g.Senders = senders })
	return nil
}

// runProbe also starts one replica of each other program and sends a request, so that the probe gets work.
func (g programs) runProbe(c *Client, start, duration time.Duration, like int) {
	probe := g.setting.Replica(like)
	g.setting.replicas.assign(c.Worker, probe)
	g.locked(func() { g.Replicas[c.Worker-1], g.Commands[c.Worker-1] = probe.String(), g.Commands[like-1] })
	all := []*Client{c}
	for _, other := range g.plan.Programs.Minimal().Replicas() {
		if other.Program == probe.Program {
			continue
		}
		if helper := g.addReplica(other); helper != nil {
			all = append(all, helper)
		}
	}
	var actors sync.WaitGroup
	for _, c := range all {
		actors.Go(func() { g.runReplica(c, start, start+duration) })
	}
	g.sendAll([]time.Duration{start}, start+duration)
	actors.Wait()
}

func (g programs) runReplica(c *Client, start, stop time.Duration) trace.Exit {
	exit := trace.Exit{Stopped: true}
	if start == plan.Never {
		c.end(exit)
	} else {
		exit = g.work(c, start, stop)
	}
	g.locked(func() { g.Exits[c.Worker-1] = exit })
	return exit
}

// supervise runs a replica, and restarts it if it fails or is terminated.
func (g programs) supervise(c *Client, start time.Duration) {
	for c != nil {
		exit := g.runReplica(c, start, g.plan.Stop)
		start = g.now().Truncate(restartInterval) + restartInterval
		if exit.Stopped || start >= g.plan.Stop || c.Inconclusive() || !g.restarts(c.Worker, exit) {
			return
		}
		time.Sleep(untilSlot(c.slot(), 0)) // replicas that end together get their numbers in a fixed order
		if c = g.addReplica(g.setting.Replica(c.Worker)); c != nil {
			g.locked(func() { g.Workers++ })
		}
	}
}

// restarts reports whether a worker that has ended is started again. Without a fault none is, so that a program that
// fails by itself is noticed.
func (g programs) restarts(worker int, exit trace.Exit) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	hasRoom := g.Workers < len(g.plan.Starts)+maxRestarts
	isJobDone := !exit.Killed && exit.Status == 0 && slices.Contains(g.setting.Jobs, g.ProgramOf(worker))
	return len(g.Faults) > 0 && hasRoom && !isJobDone
}

// sendAll runs a request command for each arrival, and returns how they have ended.
func (g programs) sendAll(arrivals []time.Duration, stop time.Duration) []trace.Exit {
	if len(g.app.Requests) == 0 {
		return nil
	}
	var senders sync.WaitGroup
	exits := make([]trace.Exit, len(arrivals))
	for i, arrival := range arrivals {
		request := g.app.Requests[g.plan.Command(i)%len(g.app.Requests)]
		senders.Go(func() {
			exits[i] = trace.Exit{Killed: true}
			if replica := g.awaitListener(i+1, arrival+plan.Warmup, stop); replica != nil {
				exits[i] = g.send(request, i+1, replica.Worker, replica, g.now(), stop)
			}
		})
	}
	senders.Wait()
	return exits
}

// awaitListener returns the replica for the nth request at a time, or as soon as one is ready. It returns nil if none
// is before the stop.
func (g programs) awaitListener(n int, at, stop time.Duration) *Client {
	if at >= stop {
		return nil
	}
	g.expect(at, stop)
	runs := func(c *Client) bool { return !c.Ended() && !c.Inconclusive() }
	for ; at < stop && slices.ContainsFunc(g.workers(), runs); at += time.Second {
		time.Sleep(untilSlot(requestSlot+n, at-g.now()))
		if replica := nth(g.entrance(), n); replica != nil {
			return replica
		}
	}
	if g.Calm {
		g.workers()[0].Unknown(g.whyNoListener())
	}
	return nil
}

// entrance returns the replicas that get requests. They belong to the program "web", or else to the first program
// that listens on $PORT, or else on any port. If that program is down, no other takes its place.
func (g programs) entrance() []*Client {
	for _, wantsUsualPort := range []bool{true, false} {
		for _, s := range g.plan.Programs {
			replicas := g.replicasOf(s.Program)
			isEntrance := slices.ContainsFunc(replicas, func(c *Client) bool {
				return s.Program == plan.Web || c.listensOn(c.Port()) || (c.isReady() && !wantsUsualPort)
			})
			if isEntrance {
				return slices.DeleteFunc(replicas, func(c *Client) bool { return c.Ended() || !c.isReady() })
			}
		}
	}
	return nil
}

// whyNoListener prefers the failure of a program, which may be the server.
func (g programs) whyNoListener() string {
	for _, c := range g.workers() {
		var exit trace.Exit
		g.locked(func() { exit = g.Exits[c.Worker-1] })
		if exit.Status != 0 {
			output := cmp.Or(format.OneLine(format.Excerpt(g.rawLines(c.Worker))), "it printed nothing")
			return fmt.Sprintf("%s exited with status %d before any program got a request: %s",
				c.Replica(c.Worker), exit.Status, output)
		}
	}
	nobody := "no program"
	if len(g.replicasOf(plan.Web)) > 0 {
		nobody = "no replica of " + plan.Web
	}
	return fmt.Sprintf("%s listened on a TCP port within %s of virtual time, so none got the request. "+
		"Start the server on $PORT, or leave out --request", nobody, format.Seconds(g.plan.Stop))
}

// replicasOf returns the workers of a program, including those that have ended.
func (r *run) replicasOf(program string) []*Client {
	isOther := func(c *Client) bool { return r.setting.Replica(c.Worker).Program != program }
	return slices.DeleteFunc(slices.Clone(r.workers()), isOther)
}

// nth takes the replicas in turn, as a load balancer does. n is counted from 1. It returns nil if there are none.
func nth(replicas []*Client, n int) *Client {
	if len(replicas) == 0 {
		return nil
	}
	return replicas[(n-1)%len(replicas)]
}
