package facts

import (
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// withDatabaseLocks adds the locks of databases to the facts about keys and claims.
func (f *Facts) withDatabaseLocks() *Facts {
	holds := f.databaseLocks()
	if len(holds) == 0 && !f.Any(isDenied) {
		return f
	}
	all := &Facts{
		Trace: f.Trace, Profile: f.Profile, stored: f,
		Holds: slices.Concat(f.Holds, holds), Minority: f.Minority,
		Refused: slices.Clone(f.Refused), locks: maps.Clone(f.locks), together: f.together,
	}
	for i := range f.Events {
		if e := &f.Events[i]; isDenied(e) {
			all.locks[i] = databaseKey(e)
			all.Refused = append(all.Refused, i)
		}
	}
	return all
}

func isDenied(e *trace.Event) bool { return e.Got(trace.Denied) }

// HoldsIn returns the holds in some stores.
func (f *Facts) HoldsIn(stores ...Store) []*Hold {
	return slices.DeleteFunc(slices.Clone(f.Holds), func(h *Hold) bool { return !slices.Contains(stores, h.Store) })
}

// databaseLocks returns the holds of advisory locks and row locks.
func (f *Facts) databaseLocks() (holds []*Hold) {
	for i := range f.Events {
		e := &f.Events[i]
		isGranted := e.Does(trace.Lock) && e.Answered != 0 && !e.Got(trace.Denied|trace.Failed|trace.Unchanged)
		if !isGranted || databaseKey(e).IsZero() {
			continue
		}
		holds = append(holds, f.holdUntil(i, func(later *trace.Event) bool {
			if later.Connection != e.Connection {
				return false
			}
			if e.Does(trace.LockSession) {
				return later.Does(trace.Unlock)
			}
			return !later.InTransaction
		}))
	}
	f.endDroppedHolds(holds)
	return holds
}

// databaseKey identifies the exclusive lock that a request asks for, or returns the zero key.
func databaseKey(e *trace.Event) trace.Key {
	switch {
	case e.Does(trace.LockSession | trace.LockTransaction):
		return namedKey("an advisory lock", e.Advisory, e.Parameters)
	case e.Does(trace.LockRows):
		return namedKey("a row lock", e.Objects)
	}
	return trace.Key{}
}

// namedKey returns the key of a lock in a database. No key of Redis has its name or its pattern.
func namedKey(shown string, identity ...any) trace.Key {
	pattern := "\x00" + shown
	return trace.Key{Name: pattern + fmt.Sprintln(identity...), Pattern: pattern, Shown: shown}
}

// holdUntil returns the hold that begins with the request acquire. The hold ends at the worker's first
// request for which ends is true, which may be acquire itself.
func (f *Facts) holdUntil(acquire int, ends func(*trace.Event) bool) *Hold {
	e := &f.Events[acquire]
	h := &Hold{
		Store: DatabaseLock, Location: trace.Location{Key: databaseKey(e)}, Worker: e.Worker,
		Acquire: acquire, End: -1, From: e.Answered, To: f.Exit(e.Worker).At,
	}
	for i := acquire; i < len(f.Events); i++ {
		if later := &f.Events[i]; later.Worker == e.Worker && later.Kind == e.Kind && ends(later) {
			h.End, h.To, h.Ending = i, later.At, Released
			break
		}
	}
	return h
}
