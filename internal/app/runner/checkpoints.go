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
