package model

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// ledger records what the workers of a run have really done with their leases. holdfast has to infer that.
type ledger struct {
	leases []*lease
	// wroteLate is true if a holder wrote after its lease, and wroteWarned if it also knew that.
	wroteLate, wroteWarned bool
	// touchedForeign is true if a worker removed or extended a lease that another worker was using.
	touchedForeign bool
}

type lease struct {
	token, key string
	worker     int
	// finished is when the holder was done with the lease, or zero.
	from, end, finished time.Time
	isWarned            bool
}

func (l *lease) isInUse(at time.Time) bool {
	isValid := l.from.Before(at) && at.Before(l.end)
	return isValid && (l.finished.IsZero() || at.Before(l.finished))
}

// endOf returns the end of a lease that a server has granted or extended at a time. Servers count milliseconds.
func endOf(e program.Event, at time.Time) time.Time {
	switch {
	case e.TTL > 0:
		return at.Add(e.TTL).Truncate(time.Millisecond)
	case e.Deadline.IsZero():
		return at.Add(never)
	}
	return e.Deadline
}

func (g *ledger) record(e program.Event, t *thread) {
	at := t.served
	isForeign := func(l *lease) bool { return l.worker != t.worker && l.key == e.Key && l.isInUse(at) }
	changesLock := e.Kind == program.Extended || e.Kind == program.Removed
	if changesLock && slices.ContainsFunc(g.leases, isForeign) {
		g.touchedForeign = true
		return
	}
	if e.Kind == program.Acquired {
		g.leases = append(g.leases, &lease{token: e.Token, key: e.Key, worker: t.worker, from: at, end: endOf(e, at)})
	}
	i := slices.IndexFunc(g.leases, func(l *lease) bool { return l.token == e.Token })
	if i < 0 {
		return
	}
	switch own := g.leases[i]; e.Kind {
	case program.Extended:
		if !slices.ContainsFunc(g.leases[i+1:], func(next *lease) bool { return next.key == own.key }) {
			own.end = endOf(e, at)
		}
	case program.Warned:
		own.isWarned = true
	case program.Finished:
		own.finished = t.Now()
	case program.Wrote:
		if !at.Before(own.end) {
			g.wroteLate = true
			g.wroteWarned = g.wroteWarned || own.isWarned
		}
	}
}
