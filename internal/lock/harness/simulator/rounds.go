package simulator

import (
	"slices"
	"sync"

	"github.com/holdfast-io/holdfast/core/history"
)

// rounds follows which clients can still call their locks, for [play.Config.EndsWithClients]. A nil one takes every
// client for busy.
type rounds struct {
	mu sync.Mutex
	// open has the client of each acquisition that is being asked for, held or released, by its number.
	open map[int]string
	// gone has the clients that have finished their rounds, or crashed.
	gone map[string]bool
}

func newRounds() *rounds { return &rounds{open: map[int]string{}, gone: map[string]bool{}} }

func (r *rounds) observe(ev history.Event) {
	op := ev.Op
	if op == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	hasReturned := op.Type != history.Invoke
	switch {
	case op.F == history.Crash:
		r.gone[op.Client] = true
	case op.F == history.Acquire && !hasReturned:
		r.open[op.Acq] = op.Client
	case op.F == history.Acquire && op.Type != history.OK, op.F == history.Release && hasReturned:
		delete(r.open, op.Acq)
	}
}

// finish notes that a client has executed all its rounds.
func (r *rounds) finish(client string) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.gone[client] = true
}

// areOver reports whether none of the clients will call its lock again, even if it may begin another round.
func (r *rounds) areOver(clients []string) bool {
	if r == nil {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return !slices.ContainsFunc(clients, func(client string) bool { return !r.gone[client] })
}

// inProgress reports whether a client that is alive is in the middle of a round.
func (r *rounds) inProgress() bool {
	if r == nil {
		return true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, client := range r.open {
		if !r.gone[client] {
			return true
		}
	}
	return false
}
