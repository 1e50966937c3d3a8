package simulator

import (
	"slices"
	"sync"
	"time"
)

// stacks assigns the call stacks that programs report to their clients' writes. A write is
// identified by the address of its slice of Go callers, which travels with its bytes.
type stacks struct {
	mu      sync.Mutex
	clients map[string]*writer
	batches map[*uintptr]*batch
}

// writer is a client whose programs report stacks.
type writer struct {
	notify []func()
	latest *batch
}

// batch is the writes that a client made at one instant, before a report.
type batch struct {
	at       time.Time
	reported bool
	stack    []string
}

func newStacks() *stacks {
	return &stacks{clients: map[string]*writer{}, batches: map[*uintptr]*batch{}}
}

// register returns [cluster.Host.Stacks] for a client, which is nil if s is.
func (s *stacks) register(client string) func(wrote func()) func([]string) {
	if s == nil {
		return nil
	}
	return func(wrote func()) func([]string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		w := s.clients[client]
		if w == nil {
			w = &writer{}
			s.clients[client] = w
		}
		w.notify = append(w.notify, wrote)
		return func(stack []string) { s.report(w, stack) }
	}
}

func (s *stacks) wrote(client string, calls []uintptr) {
	s.mu.Lock()
	w := s.clients[client]
	if w == nil || len(calls) == 0 {
		s.mu.Unlock()
		return
	}
	var notify []func()
	if now := time.Now(); w.latest == nil || w.latest.reported || !w.latest.at.Equal(now) {
		w.latest, notify = &batch{at: now}, w.notify
	}
	s.batches[&calls[0]] = w.latest
	s.mu.Unlock()
	for _, f := range notify {
		f()
	}
}

// report names the latest batch. If two places wrote at the same instant, it stays without a
// stack: a wrong line is worse than none.
func (s *stacks) report(w *writer, stack []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch b := w.latest; {
	case b == nil:
	case !b.reported:
		b.reported, b.stack = true, stack
	case b.at.Equal(time.Now()) && !slices.Equal(b.stack, stack):
		b.stack = nil
	}
}

// of returns the reported stack of each event that has one.
func (s *stacks) of(callers map[int][]uintptr) map[int][]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[int][]string{}
	for i, calls := range callers {
		if len(calls) == 0 {
			continue
		}
		if b := s.batches[&calls[0]]; b != nil && len(b.stack) > 0 {
			all[i] = b.stack
		}
	}
	return all
}
