// Package unruly provides locks that misbehave in ways that no history check can see: they
// panic, exit, spin or hang. They verify that the harness survives a misbehaving lock and
// reports what it did. They are not listed, but can be selected by name.
//
// Each behaves like package basic's lock until an acquire fails with an error other than "lock
// is held", because most real bugs of this kind are in error handling.
package unruly

import (
	"context"
	"errors"
	"io"
	"log"
	"sync"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
)

// Unruly is one of the locks.
type Unruly struct {
	Name  string
	About string // one sentence without a full stop
	New   impl.New
}

// All returns the table of the locks.
func All() []Unruly {
	return []Unruly{
		{Name: "panics", About: "a failed acquire panics", New: with(panics)},
		{Name: "panics-in-background", About: "a failed acquire panics in a separate goroutine",
			New: with(func(l *lock) { go panics(l) })},
		{Name: "exits", About: "a failed acquire exits the process with log.Fatal", New: with(exits)},
		{Name: "spins", About: "a failed acquire retries forever in a busy loop",
			New: with(func(l *lock) { l.spin() })},
		{Name: "spins-in-background", About: "a failed acquire leaves a goroutine spinning",
			New: with(func(l *lock) { go l.spin() })},
		{Name: "deadlocks", About: "a failed acquire locks a mutex that it already holds",
			New: with(func(l *lock) { l.mu.Lock(); l.mu.Lock() })},
		{Name: "waits-for-ever", About: "a failed acquire waits for a message that is never sent",
			New: with(func(l *lock) { <-l.never })},
	}
}

// panics writes to a nil map.
func panics(l *lock) { l.failures["acquire"]++ }

// exits ends the process, which a library must never do.
func exits(*lock) { log.Fatal("cannot get the lock") }

func with(misbehave func(*lock)) impl.New {
	return func(env impl.Env) (impl.Lock, error) {
		inner, err := basic.New(env)
		if err != nil {
			return nil, err
		}
		return &lock{Lock: inner, misbehave: misbehave, never: make(chan struct{})}, nil
	}
}

type lock struct {
	impl.Lock
	misbehave func(*lock)
	failures  map[string]int // always nil
	never     chan struct{}
	mu        sync.Mutex
	spun      int
}

// Acquire calls the basic lock, and misbehaves on any error other than a refusal.
func (l *lock) Acquire(ctx context.Context) (impl.Lease, error) {
	lease, err := l.Lock.Acquire(ctx)
	if err != nil && !errors.Is(err, impl.ErrNotObtained) {
		l.misbehave(l)
	}
	return lease, err
}

func (l *lock) spin() {
	for l.spun >= 0 {
		l.mu.Lock()
		l.spun &= 0xff // never below 0
		l.spun++
		l.mu.Unlock()
	}
}

// Close closes what basic opened.
func (l *lock) Close() error { return l.Lock.(io.Closer).Close() }
