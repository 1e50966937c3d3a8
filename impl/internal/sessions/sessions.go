// Package sessions manages one client's sessions with a store whose locks belong to sessions, such as
// etcd and ZooKeeper. Each acquisition has its own session, because such a store admits every caller
// that shares one. A session in a known state is reused; any other is closed, so that the store
// deletes what it owned.
//
// The number of sessions has no limit, but never exceeds that of concurrent acquisitions.
package sessions

import (
	"context"
	"errors"
	"sync"
	"time"
)

// ErrClosed means that the lock was closed.
var ErrClosed = errors.New("the lock is closed")

// Pool holds the sessions of one client. It is safe for concurrent use.
type Pool[S any] struct {
	// Open makes a session. It ends when its context does.
	Open func(context.Context) (S, error)
	// Alive reports whether a session is not known to be lost.
	Alive func(S) bool
	// Close ends a session, bounded in time.
	Close func(S)

	mu      sync.Mutex // orders running.Add before running.Wait
	idle    []S
	closed  bool
	running sync.WaitGroup
}

// Take returns an idle session, or opens a new one.
func (p *Pool[S]) Take(ctx context.Context) (s S, used bool, err error) {
	p.mu.Lock()
	for len(p.idle) > 0 {
		last := p.idle[len(p.idle)-1] // not s, which changes before the goroutine reads it
		p.idle = p.idle[:len(p.idle)-1]
		if p.Alive(last) {
			p.mu.Unlock()
			return last, true, nil
		}
		p.goLocked(func() { p.Close(last) })
	}
	p.mu.Unlock()
	s, err = p.Open(ctx)
	return s, false, err
}

// Back returns a session to the pool. It must own no keys.
func (p *Pool[S]) Back(s S) {
	p.mu.Lock()
	if !p.closed {
		p.idle = append(p.idle, s)
		p.mu.Unlock()
		return
	}
	p.mu.Unlock()
	p.Close(s)
}

// Drop closes a session in the background.
func (p *Pool[S]) Drop(s S) { p.Go(func() { p.Close(s) }) }

// Go runs f on a goroutine that End waits for; after End it runs f at once.
func (p *Pool[S]) Go(f func()) {
	p.mu.Lock()
	started := p.goLocked(f)
	p.mu.Unlock()
	if !started {
		f()
	}
}

func (p *Pool[S]) goLocked(f func()) bool {
	if p.closed {
		return false
	}
	p.running.Add(1)
	go func() {
		defer p.running.Done()
		f()
	}()
	return true
}

// Run runs f and reports whether it finished before ctx ended plus grace, the time that f has to clean
// up. If not, f continues in the background, and after is called when it returns.
func (p *Pool[S]) Run(ctx context.Context, grace time.Duration, f, after func()) (done bool) {
	ended := make(chan struct{})
	var mu sync.Mutex
	left := false // nobody waits any more
	p.Go(func() {
		f()
		mu.Lock()
		alone := left
		close(ended)
		mu.Unlock()
		if alone {
			after()
		}
	})
	select {
	case <-ended:
		return true
	case <-ctx.Done():
	}
	timer := time.NewTimer(grace)
	defer timer.Stop()
	select {
	case <-ended:
		return true
	case <-timer.C:
	}
	mu.Lock()
	defer mu.Unlock()
	select {
	case <-ended: // just now
		return true
	default:
	}
	left = true
	return false
}

// End closes the idle sessions and waits for all goroutines. It calls abort to end those that are
// still running after timeout.
func (p *Pool[S]) End(timeout time.Duration, abort func()) {
	p.mu.Lock()
	for _, s := range p.idle {
		p.goLocked(func() { p.Close(s) })
	}
	p.idle = nil
	p.closed = true
	p.mu.Unlock()
	ended := make(chan struct{})
	go func() { // joined below
		p.running.Wait()
		close(ended)
	}()
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-ended:
	case <-timer.C:
	}
	abort()
	<-ended
}
