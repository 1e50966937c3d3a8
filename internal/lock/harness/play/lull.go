package play

import (
	"maps"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
)

// Lull tracks whether anything has happened that could change the answer to an acquire. While another client holds the
// lock and nothing happens, a refused client may skip attempts, which are most of the commands of a run:
//
//	0.0  c1 is granted the lock
//	0.1  c2 is refused
//	0.2  c2 skips its attempt, and so on
//	0.45 c1 releases
//	0.5  c2 tries, at the time at which it would have tried anyway
//
// Nothing is skipped while nobody holds the lock, near the end of a lease, or in the final phase. So the checks of
// liveness see every attempt, and so does a lock whose leases end by its clients' clocks.
type Lull struct {
	ttl time.Duration

	mu sync.Mutex
	// changes counts the events that end a lull.
	changes int
	// holders maps each acquisition that has the lock to its client.
	holders map[int]string
	// leased is when a lease may last have been granted or renewed.
	leased  int64
	keys    map[nodeKey]keyState
	isFinal bool
}

type nodeKey struct{ node, key string }

type keyState struct {
	owner, value string
	// expiry is in milliseconds of the node's clock, or negative like a PTTL.
	expiry int64
}

// mostSkipped limits consecutive skipped attempts, for changes that no event shows.
const mostSkipped = 9

func newLull(ttl time.Duration) *Lull {
	return &Lull{ttl: ttl, holders: map[int]string{}, keys: map[nodeKey]keyState{}}
}

// observe is called with every event.
func (l *Lull) observe(ev history.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case ev.Server != nil && l.updateKey(ev.Server), ev.Entry != nil:
		l.changes, l.leased = l.changes+1, ev.T
	case ev.Nemesis != nil:
		l.changes++
	case ev.Op != nil:
		l.observeOp(ev.T, ev.Op)
	}
}

func (l *Lull) observeOp(at int64, op *history.Op) {
	switch {
	case op.F == history.Acquire && op.Type == history.OK:
		l.holders[op.Acq], l.leased = op.Client, at
	case op.F == history.Extend && op.Type == history.OK:
		l.leased = at
	case op.F == history.Release, op.F == history.Lost, op.F == history.Abandon:
		delete(l.holders, op.Acq)
	case op.F == history.Crash:
		maps.DeleteFunc(l.holders, func(_ int, client string) bool { return client == op.Client })
	case op.F == history.Phase:
		l.isFinal = true
	default:
		return
	}
	l.changes++
}

// updateKey notes the state of a key after a command, and reports whether it has changed.
func (l *Lull) updateKey(s *history.Server) bool {
	now := keyState{owner: s.Owner, value: s.Value, expiry: s.PTTL}
	if s.PTTL >= 0 {
		now.expiry += time.Duration(s.Clock).Milliseconds()
	}
	place := nodeKey{s.Node, s.Key}
	before, isKnown := l.keys[place]
	l.keys[place] = now
	if !isKnown {
		return s.PTTL != absent
	}
	moved := now.expiry - before.expiry
	isOnlyRounded := s.PTTL >= 0 && (moved == 1 || moved == -1)
	return now.owner != before.owner || now.value != before.value || moved != 0 && !isOnlyRounded
}

// absent is the PTTL of a key that does not exist.
const absent = -2

// mark returns the present moment, for [Lull.lasts]. A nil Lull never lasts.
func (l *Lull) mark() int {
	if l == nil {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.changes
}

// lasts reports whether nothing has happened since a mark, and the lock is certainly still held.
func (l *Lull) lasts(mark int, now int64) bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	isLeased := len(l.holders) > 0 && time.Duration(now-l.leased) < l.ttl-l.ttl/10
	return l.changes == mark && isLeased && !l.isFinal
}
