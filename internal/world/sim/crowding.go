package sim

import (
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/redis/redisclient"
)

// defaultDialBackoff is how long go-redis sleeps between two attempts to dial.
const defaultDialBackoff = 100 * time.Millisecond

// poolUse estimates how many places of a client's connection pools for one target are taken at once. A caller that has
// a place has a connection, dials one, or sleeps between two attempts to dial. So the estimate errs upwards. It is
// under the world's lock.
type poolUse struct {
	// busy counts the dials in progress, and the connections that the client has not closed.
	busy int
	// failures has the times at which the latest dials have failed, in order.
	failures []time.Time
	peak     int
}

// takePlace notes that a client begins to dial a target.
func (w *World) takePlace(cl *client, target string) *poolUse {
	w.mu.Lock()
	defer w.mu.Unlock()
	if cl.poolUses[target] == nil {
		cl.poolUses[target] = &poolUse{}
	}
	use, backoff := cl.poolUses[target], defaultDialBackoff
	for _, o := range cl.pools[target] {
		backoff = max(backoff, o.DialerRetryTimeout)
	}
	for len(use.failures) > 0 && time.Since(use.failures[0]) > backoff { // a busy loop leaves thousands
		use.failures = use.failures[1:]
	}
	use.busy++
	use.peak = max(use.peak, use.busy+len(use.failures))
	return use
}

// failDial notes that a dial has failed.
func (w *World) failDial(use *poolUse) {
	w.mu.Lock()
	defer w.mu.Unlock()
	use.busy, use.failures = use.busy-1, append(use.failures, time.Now())
}

// leavePool notes that the client has closed a connection.
func (c *conn) leavePool() {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if c.place != nil {
		c.place.busy--
		c.place = nil
	}
}

// minPoolSize returns the size of the client's smallest connection pool for a target.
func (cl *client) minPoolSize(target string) int {
	least := redisclient.PoolSize
	for _, o := range cl.pools[target] {
		for _, size := range []int{o.PoolSize, redisclient.PipelinePoolSize(o)} {
			if size > 0 {
				least = min(least, size)
			}
		}
	}
	return least
}

// Crowded reports whether a caller may have waited for a place in a connection pool.
func (w *World) Crowded() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, cl := range w.clients {
		for target, use := range cl.poolUses {
			if target != cluster.Resource && use.peak >= cl.minPoolSize(target) {
				return true
			}
		}
	}
	return false
}
