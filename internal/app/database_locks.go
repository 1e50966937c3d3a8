package app

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

var (
	// advisoryCall matches the call that takes an exclusive advisory lock. Its groups are "xact_", and the arguments.
	advisoryCall = regexp.MustCompile(`(?i)\b(?:pg_(?:try_)?advisory_(xact_)?lock|get_lock)\s*\(([^)]*)`)
	unlockCall   = regexp.MustCompile(`(?i)\b(pg_advisory_unlock\w*|release_lock|release_all_locks)\s*\(`)
	forUpdate    = regexp.MustCompile(`(?i)\bFOR (NO KEY )?UPDATE\b`)
	// unchanged matches the reply to a statement that has changed or found no row.
	unchanged = regexp.MustCompile(`(?i)^(UPDATE|INSERT 0|SELECT|OK,) 0\b|^ERROR: duplicate`)
)

// databaseHolds returns who held which lock of a database when. They explain findings, and get no faults of their own.
func (t *Trace) databaseHolds() (holds []*hold) {
	for i := range t.Events {
		e := &t.Events[i]
		if !e.Locks || e.Denied || e.Answered == 0 || strings.HasPrefix(e.Reply, "ERROR") || unchanged.MatchString(e.Reply) {
			continue
		}
		key, bySession := databaseLock(e)
		if key == "" {
			continue
		}
		holds = append(holds, t.holdUntil(i, key, func(o *Event) bool {
			if bySession {
				return o.Connection == e.Connection && unlockCall.MatchString(o.Text)
			}
			return o.Connection == e.Connection && !o.InTransaction
		}))
	}
	return append(holds, t.leaseRows()...)
}

// databaseLock identifies the exclusive lock that a request asks for, or returns "". What follows a
// NUL in the key is not shown.
func databaseLock(e *Event) (key string, bySession bool) {
	if m := advisoryCall.FindStringSubmatch(e.Text); m != nil {
		return fmt.Sprint("an advisory lock\x00", m[2], e.Parameters), m[1] == ""
	}
	if forUpdate.MatchString(e.Text) {
		return fmt.Sprint("a row lock\x00", e.Tables), false
	}
	return "", false
}

// holdUntil returns the hold from a request to the worker's first one that ends it, which may be the same.
func (t *Trace) holdUntil(acquire int, key string, ends func(*Event) bool) *hold {
	e := &t.Events[acquire]
	h := &hold{key: key, worker: e.Worker, acquire: acquire, end: -1, from: e.Answered, to: t.Exits[e.Worker-1].At}
	for i := acquire; i < len(t.Events); i++ {
		if o := &t.Events[i]; o.Worker == e.Worker && o.Kind == e.Kind && ends(o) {
			h.end, h.to, h.how = i, o.At, released
			break
		}
	}
	return h
}

// leaseRows returns the holds of rows that are used as locks: a statement succeeds for one worker
// and changes nothing for another, and the first later writes the table again.
func (t *Trace) leaseRows() (holds []*hold) {
	isClaim := func(e *Event) bool { return e.Write && !e.Commits && len(e.Tables) == 1 && e.Answered > 0 }
	refused := map[string]bool{}
	for i := range t.Events {
		if e := &t.Events[i]; isClaim(e) && unchanged.MatchString(e.Reply) {
			refused[e.site()] = true
		}
	}
	for i := 0; i < len(t.Events) && len(refused) > 0; i++ {
		e := &t.Events[i]
		if !isClaim(e) || !refused[e.site()] || unchanged.MatchString(e.Reply) || strings.HasPrefix(e.Reply, "ERROR") {
			continue
		}
		h := t.holdUntil(i, leaseRow+e.Tables[0], func(o *Event) bool { return isClaim(o) && o.Tables[0] == e.Tables[0] && o.site() != e.site() })
		if h.how == released {
			holds = append(holds, h)
		}
	}
	return holds
}

const leaseRow = "a lease row\x00"

// withDatabaseLocks returns the evidence with the holds of databases among its own.
func (v evidence) withDatabaseLocks() evidence {
	holds := v.databaseHolds()
	l := *v.locks
	l.holds, l.requests, l.refused = slices.Concat(l.holds, holds), maps.Clone(l.requests), slices.Clone(l.refused)
	for i := range v.Events {
		if e := &v.Events[i]; e.Denied {
			l.requests[i], _ = databaseLock(e)
			l.refused = append(l.refused, i)
		}
	}
	for _, h := range holds {
		if strings.HasPrefix(h.key, leaseRow) {
			l.requests[h.acquire], l.requests[h.end] = h.key, h.key
		}
	}
	v.locks = &l
	return v
}

// endsWithStatement applies if a lock for a transaction is taken outside one, and two workers
// write as if they had it at the same time.
func (v evidence) endsWithStatement() *cause {
	holds := v.databaseHolds()
	for _, h := range holds {
		if h.end != h.acquire || v.Events[h.acquire].Write {
			continue
		}
		write := slices.IndexFunc(v.Events, func(e Event) bool { return e.Worker == h.worker && e.At >= h.from && e.Write && e.Kind != "redis" })
		for _, o := range holds {
			if write >= 0 && o.sameLock(h) && o.worker != h.worker && o.from >= h.from && o.from < v.Events[write].At {
				return &cause{"race", h.acquire, fmt.Sprintf("w%d took %s outside a transaction, so it ended at once. w%d got it before w%d's write%s.",
					h.worker, v.shown(h.key), o.worker, h.worker, v.place(write))}
			}
		}
	}
	return nil
}

// databaseDeadlock applies if a database has aborted a transaction for that reason.
func (v evidence) databaseDeadlock() *cause {
	for i, e := range v.Events {
		if strings.HasPrefix(strings.ToLower(e.Reply), "error: deadlock") {
			return &cause{"race", i, fmt.Sprintf("The database found a deadlock, and aborted the transaction of w%d.", e.Worker)}
		}
	}
	return nil
}

// sharedLeaseRow applies if a worker is refused a lease row, and then gets it although its holder has not released it.
func (v evidence) sharedLeaseRow() *cause {
	holds := v.leaseRows()
	for _, h := range holds {
		for _, o := range holds {
			waited := slices.ContainsFunc(v.Events[:o.acquire], func(e Event) bool {
				return e.Worker == o.worker && e.At > h.from && unchanged.MatchString(e.Reply)
			})
			if o.sameLock(h) && o.worker != h.worker && waited && o.from < h.to && v.Plan.Fault == NoFault && o.from-h.from > briefPause {
				return &cause{"race", o.acquire, fmt.Sprintf("w%d took over %s that w%d had held for %s, and had not released.", o.worker, v.shown(h.key), h.worker, seconds(o.from-h.from))}
			}
		}
	}
	return nil
}

// oldSnapshot applies if a holder reads in a transaction that it began before it had the lock, and
// gets the same answer as the previous holder, which has changed the table since.
func (v evidence) oldSnapshot() *cause {
	for _, uses := range v.dataUses() {
		for k, u := range uses {
			e, held := &v.Events[u.event], v.heldAt(v.Trace, u.event)
			if !u.reads || !e.InTransaction || len(held) == 0 || !v.keepsSnapshot(u.event) {
				continue
			}
			first := v.firstReadInTransaction(u.event)
			same := slices.IndexFunc(uses[:k], func(o dataUse) bool {
				p := &v.Events[o.event]
				return p.Worker != e.Worker && p.Text == e.Text && p.Parameters == e.Parameters && p.Reply == e.Reply
			})
			if first < held[0].acquire && same >= 0 && slices.ContainsFunc(uses[same:k], func(o dataUse) bool { return o.writes && o.event > first }) {
				return &cause{"race", u.event, fmt.Sprintf("w%d's transaction had made a query%s before it acquired %s. This one does not show what w%d has written since.",
					e.Worker, v.place(first), v.shown(held[0].key), v.Events[uses[same].event].Worker)}
			}
		}
	}
	return nil
}

var (
	snapshotLevel = regexp.MustCompile(`(?i)REPEATABLE READ|SERIALIZABLE`)
	isSelect      = regexp.MustCompile(`(?i)^\s*SELECT\b`)
)

// keepsSnapshot reports whether a query is known to see what the first of its transaction saw, as it does by default in MySQL.
func (t *Trace) keepsSnapshot(query int) bool {
	e := &t.Events[query]
	return e.Kind == wire.MySQL && !e.Locks ||
		slices.ContainsFunc(t.Events[e.Connection:query], func(o Event) bool { return o.Connection == e.Connection && snapshotLevel.MatchString(o.Text) })
}

func (t *Trace) firstReadInTransaction(read int) (first int) {
	e := &t.Events[read]
	for i := read; i >= e.Connection; i-- {
		switch o := &t.Events[i]; {
		case o.Kind != e.Kind || o.Connection != e.Connection:
		case !o.InTransaction:
			return first
		case len(o.Tables) > 0 && !o.Write, o.Kind == wire.Postgres && isSelect.MatchString(o.Text): // there, any query takes the snapshot
			first = i
		}
	}
	return first
}
