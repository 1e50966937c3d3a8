package runner

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// startServers starts the replicas of a service one after the other, unless they start cold, and reports whether all
// have got ready. The stage begins then.
func (s *stage) startServers() (isReady bool, _ error) {
	time.Sleep(s.begin - s.now())
	s.starting.Store(s.first == 1 && !s.script.ColdStart)
	for i, c := range s.members() {
		if s.script.ColdStart || s.target(i) != i {
			continue
		}
		if !c.Inconclusive() && !s.startServer(c, s.now()+listenTimeout) && !c.Ended() {
			s.locked(func() { s.Deaf = c.Worker })
			c.Unable(fmt.Sprintf("the program did not listen on a TCP port within %s of virtual time, "+
				"so it got no request. Start it on $PORT, or leave out --request if it is no server",
				listenTimeout))
		}
		if c.Inconclusive() || c.Ended() {
			s.stopServers()
			return false, c.startupError()
		}
	}
	if s.first == 1 && s.hasOwnServers() {
		if err := s.runPreparation(s.members()[:1]); err != nil || s.isUnknown() {
			s.stopServers()
			return false, err
		}
	}
	s.endStartup()
	s.begin = s.now()
	if s.script.Shared {
		s.attribution.enable()
	}
	return true, nil
}

// startCold starts a replica at a time of the run, and reports whether it is ready before the stop time. Waiting
// for longer may be the effect of a fault, so it does not make the run unknown.
func (s *stage) startCold(c *Client, start, stop time.Duration) bool {
	r := c.run
	c.sleepToSlot(start - r.now())
	isReady := !c.Inconclusive() && s.startServer(c, stop)
	// What a restart prints may be its unfinished work.
	isBanner := func(l printedLine) bool { return l.client == c && !c.IsRestart() }
	r.locked(func() { r.printed = slices.DeleteFunc(r.printed, isBanner) })
	return isReady
}

// startServer starts a replica, and reports whether it is ready by a deadline.
func (s *stage) startServer(c *Client, deadline time.Duration) bool {
	c.sleepToSlot(0)
	instance := c.start(c.run.app.Worker)
	s.killed.Go(func() {
		<-c.killed
		c.kill(instance)
	})
	return c.awaitReady(deadline)
}

// awaitReady reports whether a server that has been started is ready by a deadline.
func (c *Client) awaitReady(deadline time.Duration) bool {
	for !c.Ended() && !c.isReady() {
		if c.run.now() > deadline {
			return false
		}
		c.sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
	}
	if server, ok := c.running().(Server); ok && c.Serves() {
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

func (s *stage) stopServers() {
	for _, c := range s.members() {
		c.end(trace.Exit{Stopped: true})
	}
	s.killed.Wait()
}

// startupError explains why a replica has ended before it was ready, unless the run has a reason.
func (c *Client) startupError() error {
	if c.Inconclusive() {
		return nil
	}
	status := c.wait().Status
	if status == 0 {
		c.run.locked(func() { c.run.Deaf = c.Worker })
	}
	return fmt.Errorf("the server exited with status %d before it got a request: %s", status, c.lastWords())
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
	for i := range r.Refusals {
		r.Refusals[i].Shift(-took)
	}
	for key := range r.deadlines {
		r.deadlines[key] -= took
	}
	r.forgetStartup()
}

// forgetStartup discards what the invariant and the plan must not see of a startup. The caller holds the mutex.
func (r *run) forgetStartup() {
	for _, c := range r.clients {
		// Restart the count, because the number of background requests during the startup varies.
		c.requests.Store(0)
	}
	r.printed = nil // every replica prints the same banner
}
