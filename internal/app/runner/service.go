package runner

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/orders"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// In a service, a worker is one request command together with the server's work on it. Each has a
// replica of its own, unless the plan is shared. The replicas start one after the other, and the
// run's time begins when all are ready, so the events of their startup have negative times.

// Server is an [Instance] that may listen. It calls [Client.Listening] when it does.
type Server interface {
	// Accept passes a connection to the server, and reports whether the server still listens on the port.
	Accept(port int, conn net.Conn) bool
	// Ready is called when a replica's startup is over.
	Ready()
}

const (
	// DefaultPort is $PORT, unless [App.Port] is set. Every replica has its own ports.
	DefaultPort = 8765
	// listenTimeout is the virtual time in which a replica must listen.
	listenTimeout = 5 * time.Minute
	// A replica counts as ready warmUp after it listens on $PORT, which lets it fork its workers. After it
	// listens on another port, the wait is longer: that port may only serve metrics, and the real port may
	// open later.
	warmUp, otherPortWarmUp = time.Second, 5 * time.Second
)

// Listening reports that the actor listens on a port.
func (c *Client) Listening(port int) {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if !slices.Contains(c.ports, port) {
		c.ports = append(c.ports, port)
		c.listenedAt = time.Now()
	}
	if c.isWorker() {
		c.run.Port = cmp.Or(c.run.Port, port)
	}
}

// Port returns the port on which a replica should listen, or on which a request finds its replica.
func (c *Client) Port() int {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	port := cmp.Or(c.run.app.Port, DefaultPort)
	if c.replica != nil && !slices.Contains(c.replica.ports, port) {
		return slices.Min(c.replica.ports) // the ports that the system chooses are high
	}
	return port
}

// Late reports whether a replica starts at another time than in most runs.
func (c *Client) Late() bool { return !c.run.starting.Load() }

// replicas are the servers of a run.
type replicas struct {
	clients []*Client
	killed  sync.WaitGroup
}

// start returns false if the replica does not get ready.
func (g *replicas) start(c *Client) bool {
	c.sleepToSlot(0)
	instance := c.start(c.run.app.Worker)
	g.clients = append(g.clients, c)
	g.killed.Go(func() {
		<-c.killed
		c.kill(instance)
	})
	for deadline := time.Now().Add(listenTimeout); !c.Ended() && !c.isReady(); {
		if time.Now().After(deadline) {
			c.Unable(fmt.Sprintf("the program did not listen on a TCP port within %s of virtual time, "+
				"so it got no request. Start it on $PORT, or leave out --request if it is no server",
				listenTimeout))
		}
		c.sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
	}
	if server, ok := instance.(Server); ok {
		server.Ready()
	}
	return !c.Ended()
}

func (c *Client) isReady() bool {
	port := c.Port()
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	since := time.Since(c.listenedAt)
	if slices.Contains(c.ports, port) {
		return since >= warmUp
	}
	return len(c.ports) > 0 && since >= otherPortWarmUp
}

func (g *replicas) stop() {
	for _, c := range g.clients {
		c.end(trace.Exit{Stopped: true})
	}
	g.killed.Wait()
}

// serve runs the given workers of a service, and adds their exits to the trace.
func (r *run) serve(workers []*Client, p plan.Plan) error {
	var servers replicas
	exits := make([]trace.Exit, len(workers))
	defer r.locked(func() { r.Exits = append(r.Exits, exits...) })
	withReplica := workers
	if p.Shared {
		withReplica = workers[:min(len(workers), 1)]
	}
	for _, c := range withReplica {
		if c.Inconclusive() || !servers.start(c) {
			servers.stop()
			return c.startupError()
		}
	}
	r.endStartup()
	if p.Shared {
		r.attribution.enable()
	}
	var senders sync.WaitGroup
	begin := r.now()
	for i, c := range workers {
		replica := servers.clients[min(i, len(servers.clients)-1)]
		request := r.app.Requests[p.Command(i)%len(r.app.Requests)]
		senders.Go(func() { exits[i] = r.send(request, c, replica, begin+p.Starts[i], begin+p.Stop) })
	}
	senders.Wait()
	interrupted := r.awaitSilence(workers, begin+p.Stop)
	servers.stop()
	r.finishAttribution()
	for i, c := range workers {
		c.end(trace.Exit{Stopped: true})
		exits[i] = c.serviceExit(exits[i], interrupted)
	}
	return nil
}

// startupError explains why a replica has ended before it was ready, unless the run has a reason.
func (c *Client) startupError() error {
	if c.Inconclusive() {
		return nil
	}
	status := (<-c.exit).Status
	output := cmp.Or(format.OneLine(format.Excerpt(c.run.rawLines(c.Worker))), "it printed nothing")
	return fmt.Errorf("the server exited with status %d before it got a request: %s", status, c.WithDirections(output))
}

// rawLines returns the lines of a worker that the trace has, with their secrets.
func (r *run) rawLines(worker int) (lines []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.Events {
		if e := &r.Events[i]; e.Worker == worker && e.Kind == trace.Output && !e.IsStartup() {
			lines = append(lines, r.rawEvents[i].text)
		}
	}
	return lines
}

// endStartup makes the present the beginning of the run's time.
func (r *run) endStartup() {
	if !r.starting.Swap(false) {
		return
	}
	defer r.startFaults()
	r.mu.Lock()
	defer r.mu.Unlock()
	took := r.now()
	r.Startup = took
	r.setZero(time.Now())
	for i := range r.Events {
		e := &r.Events[i]
		e.At -= took
		if e.Answered != 0 {
			e.Answered -= took
		}
	}
	for i := range r.Accesses {
		r.Accesses[i].At -= took
	}
	for key := range r.deadlines {
		r.deadlines[key] -= took
	}
	for _, c := range r.clients {
		// Restart the count, because the number of background requests during the startup varies.
		c.requests.Store(0)
	}
	r.printed = nil // every replica prints the same banner
}

// send runs a worker's request command. It suffers no faults, and goes on while its replica is paused.
func (r *run) send(request Actor, worker, replica *Client, start, stop time.Duration) trace.Exit {
	c := r.newClient(worker.Worker, commandNumber)
	c.replica = replica
	c.sleepToSlot(start - r.now())
	if c.Inconclusive() {
		return trace.Exit{Killed: true}
	}
	instance := c.start(request)
	c.sleepToSlot(stop - r.now())
	c.end(trace.Exit{Stopped: true})
	c.kill(instance)
	exit := <-c.exit
	c.noteExit(exit)
	return exit
}

// silence returns how long the replicas must make no request for the run to end. If handlers work on after
// responding, this includes the time for which a fault or a lease may keep them waiting.
func (r *run) silence() time.Duration {
	silence := cmp.Or(r.setting.Silence, trace.DefaultSilence)
	if r.Calm || !r.setting.WorksAfterResponse {
		return silence
	}
	return max(silence, min(r.setting.Locks.Lease(), plan.MaxDelay)+r.plan.FaultTime()+time.Second)
}

// awaitSilence lets the replicas finish the work that follows their responses. If they never stop making
// requests, it waits until none is in a critical section. It reports whether that wait timed out.
func (r *run) awaitSilence(workers []*Client, stop time.Duration) (interrupted bool) {
	sleep := func(d time.Duration) { time.Sleep(untilSlot(serverSlot, d)) }
	runs := func(c *Client) bool { return !c.Ended() && !c.Inconclusive() }
	active := r.now()
	for _, c := range workers {
		active = max(active, r.now()+c.pausedFor())
	}
	stop = max(stop, active+r.silence())
	for r.now() < stop {
		if !slices.ContainsFunc(workers, runs) {
			return false
		}
		sleep(min(active+r.silence(), stop) - r.now())
		r.mu.Lock()
		latest := r.LastRequest()
		if r.scheduler.Load().isHolding(orders.Any) {
			latest = r.now()
		}
		r.mu.Unlock()
		if latest <= active {
			return false
		}
		active = latest
	}
	isBusy := func(c *Client) bool { return runs(c) && !r.canStop(c.Worker) }
	for slices.ContainsFunc(workers, isBusy) {
		if r.now() > stop+plan.StopGrace {
			return true
		}
		sleep(stopInterval)
	}
	return false
}

// serviceExit returns how a worker of a service ended. That is the replica's exit if the replica ended by
// itself or was killed, or if the work was cut short. Otherwise it is the request command's exit, at the
// time of the worker's last activity.
func (c *Client) serviceExit(request trace.Exit, interrupted bool) trace.Exit {
	replica := <-c.exit
	if replica.Killed || replica.Stopped {
		c.printUnfinished()
	}
	replica.OfServer = true
	if !replica.Stopped || request.Stopped || interrupted {
		return replica
	}
	c.run.locked(func() { request.At = max(request.At, c.run.LastActive(c.Worker)) })
	return request
}
