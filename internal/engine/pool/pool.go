// Package pool manages worker processes that answer one JSON request at a time. A worker that
// dies costs only the request that it was handling.
package pool

import (
	"errors"
	"os/exec"
	"sync"
)

// ErrNoWorker means that a worker could not be started, or exited before it was ready.
var ErrNoWorker = errors.New("start a child process")

// Pool keeps idle workers for reuse. The zero value is ready to use, and must be closed.
type Pool struct {
	mu      sync.Mutex
	changed *sync.Cond
	idle    []*Worker
	// live counts idle, busy and starting workers.
	live int
	// limit is set once a worker has failed to start beside others, as when every process
	// wants the same port. Zero is no limit.
	limit int
}

// Get returns an idle worker, or starts one with command. A pinned worker stays on one CPU,
// which is faster if it takes turns with processes of its own. The caller must pass the worker
// to [Pool.Put] or [Pool.Discard].
func (p *Pool) Get(command func() *exec.Cmd, pin bool) (*Worker, error) {
	for {
		if w := p.reserve(); w != nil {
			return w, nil
		}
		w, err := startWorker(command(), pin)
		if err == nil {
			return w, nil
		}
		p.mu.Lock()
		p.live--
		others := p.live
		p.limit = others
		p.changed.Broadcast()
		p.mu.Unlock()
		if others == 0 {
			return nil, err
		}
	}
}

// reserve returns an idle worker, or nil if the caller may start one.
func (p *Pool) reserve() *Worker {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.changed == nil {
		p.changed = sync.NewCond(&p.mu)
	}
	for len(p.idle) == 0 && p.limit > 0 && p.live >= p.limit {
		p.changed.Wait()
	}
	if last := len(p.idle) - 1; last >= 0 {
		w := p.idle[last]
		p.idle = p.idle[:last]
		return w
	}
	p.live++
	return nil
}

// Put returns a worker to the pool.
func (p *Pool) Put(w *Worker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, w)
	p.changed.Signal()
}

// Discard stops a worker that must not be used again.
func (p *Pool) Discard(w *Worker) {
	w.stop()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.live--
	p.changed.Signal()
}

// Close stops the idle workers. The pool can be used again afterwards.
func (p *Pool) Close() {
	p.mu.Lock()
	idle := p.idle
	p.idle = nil
	p.mu.Unlock()
	var stopping sync.WaitGroup
	for _, w := range idle {
		stopping.Go(func() { p.Discard(w) })
	}
	stopping.Wait()
}
