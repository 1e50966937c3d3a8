package runner

import "github.com/holdfast-io/holdfast/internal/app/trace"

// RunID returns a value that only this run has, also after it is restarted.
func (c *Client) RunID() any {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if c.identity == nil {
		c.identity = new(byte)
	}
	return c.identity
}

// IsOrdered reports whether the run holds up the workers' requests to put them into an order.
func (c *Client) IsOrdered() bool { return c.isWorker() && c.run.plan.Ordered }

// IsRestart reports whether the actor is a replica that has run before.
func (c *Client) IsRestart() bool { return c.Identity(c.Worker) != c.Worker }

// Disturbed reports whether a fault has struck, so that few other runs share the course of this one.
func (c *Client) Disturbed() bool {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	return len(c.run.pending) < len(c.run.plan.Faults)
}

// RestartAtOnce is like [Client.Restart], but does not let the other workers finish.
func (c *Client) RestartAtOnce() {
	c.Restart()
	for _, worker := range c.run.workers() {
		worker.end(trace.Exit{Killed: true})
	}
}

// SeeksProcess is called when the actor asks whether a process exists. A copy of a worker would seem to exist after
// its end, because its original does. Such a run is therefore repeated with fresh workers, and the result is true.
func (c *Client) SeeksProcess(id int) bool {
	r := c.run
	r.mu.Lock()
	owner, usesCopies := r.owners[id], r.Copied
	r.mu.Unlock()
	if owner == 0 || owner == c.Worker || !usesCopies || !c.MayCopy(owner) {
		return false
	}
	r.needsFreshWorkers.Store(true)
	c.Restart()
	return true
}
