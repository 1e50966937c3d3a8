package simulator

import (
	"context"
	"sync"

	"github.com/holdfast-io/holdfast/cluster/sim"
)

// ResumeClient implements [cluster.Pauser]. The client goes on in the same instant, but only when
// whoever ends its pause is done: that one has still to record the end, and may heal more. Which
// of the two came first would be up to the scheduler otherwise.
func (s *stage) ResumeClient(ctx context.Context, name string) error {
	s.resumes.add(func() { _ = s.nodes.ResumeClient(ctx, name) }) // it knows a client that it has paused
	return nil
}

// deferred are things to do one after the other, each when nothing else in the bubble can run.
type deferred struct {
	mu    sync.Mutex
	queue []func()
}

// add leaves a goroutine until the queue is empty, which is before time goes on.
func (d *deferred) add(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.queue = append(d.queue, f); len(d.queue) == 1 {
		go d.drain()
	}
}

func (d *deferred) drain() {
	for more := true; more; {
		sim.Settle()
		d.mu.Lock()
		d.queue[0]()
		d.queue = d.queue[1:]
		more = len(d.queue) > 0
		d.mu.Unlock()
	}
}
