package runner

import (
	"cmp"
	"net"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/orders"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// In a service, a worker is one request command together with the server's work on it. Each has a
// replica of its own, unless the plan is shared. The replicas usually start one after the other, and the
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
		c.run.reclaimPort(port)
	}
	if c.isWorker() {
		c.run.Port = cmp.Or(c.run.Port, port)
	}
}

// Port returns the port on which a replica should listen, or on which a request finds its replica.
func (c *Client) Port() int {
	if c.replica != nil {
		return c.replica.entrancePort()
	}
	return cmp.Or(c.run.app.Port, DefaultPort)
}

// entrancePort returns the port at which a server that listens gets its requests.
func (c *Client) entrancePort() int {
	port := c.Port()
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if !slices.Contains(c.ports, port) {
		return slices.Min(c.ports) // the ports that the system chooses are high
	}
	return port
}

// Arrival returns the number of a request command, counted from 1.
func (c *Client) Arrival() int { return c.arrival }

// Late reports whether a replica starts at another time than in most runs.
func (c *Client) Late() bool { return !c.run.starting.Load() }

// StartsAlone reports whether no other replica is at work while this one starts, so that they cannot meet at a file.
func (c *Client) StartsAlone() bool {
	isProbe := c.Worker > c.run.plan.Workers() && !c.IsRestart()
	return !c.Late() || isProbe
}

// serve runs the ith worker of a service, or its restart, and returns how its request command has ended.
func (s *stage) serve(c *Client, i int, start, stop time.Duration) trace.Exit {
	replica := s.members()[s.target(i)]
	if s.script.ColdStart || c.IsRestart() {
		replica = c
		if !s.startCold(c, start, stop) {
			return trace.Exit{Stopped: true}
		}
	}
	return s.send(s.requestOf(i), c.Worker, c.Worker, replica, start, stop)
}

// finishServing stops the servers once they are silent, and completes the exits of their workers.
func (s *stage) finishServing() {
	interrupted := s.awaitSilence(s.members(), s.stop())
	for _, c := range s.members() {
		c.stop()
	}
	s.killed.Wait()
	s.finishAttribution()
	for _, c := range s.members() {
		exit := c.serviceExit(s.Exit(c.Worker), interrupted)
		s.locked(func() { s.Exits[c.Worker-1] = exit })
	}
}

// send runs the request command of an arrival for a worker. It suffers no faults, and goes on while its replica is
// paused.
func (r *run) send(request Actor, arrival, worker int, replica *Client, start, stop time.Duration) trace.Exit {
	c := r.newClient(worker, commandNumber)
	c.replica, c.arrival = replica, arrival
	r.expect(start, stop)
	c.sleepToSlot(start - r.now())
	if c.Inconclusive() {
		return trace.Exit{Killed: true}
	}
	instance := c.start(request)
	c.sleepToSlot(stop - r.now())
	c.end(trace.Exit{Stopped: true})
	c.kill(instance)
	exit := c.wait()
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
		if r.now() > stop+r.stopGrace() {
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
	replica := c.wait()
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
