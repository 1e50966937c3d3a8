package backend

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

// virtualClock decides whether PostgreSQL's clock shows virtual time. That changes the text of queries, so it begins
// only when a worker compares a time with the clock. It ends for good when anything still has the real time, because a
// lease that one clock starts and another ends would give a wrong verdict.
type virtualClock struct {
	isOn bool
	// isInspected is true once the databases are known to have no real time in their schema and their data.
	isInspected bool
	// obstacle is why the clock must be real, or nil.
	obstacle error

	// sessions are those of the current run, and latest is the latest time that one of them has got.
	sessions []*postgresFramer
	latest   time.Time
}

// attach gives a new connection the virtual clock. It returns nil if the connection keeps the real one.
func (v *virtualClock) attach(f framer) *sessionClock {
	session, ok := f.(*postgresFramer)
	if !ok || !v.isOn {
		return nil
	}
	session.clock = &sessionClock{shared: v}
	v.sessions = append(v.sessions, session)
	return session.clock
}

// tick returns the time of a request. No two are equal, as on a real server, because a program may use one as a token.
func (v *virtualClock) tick(now time.Time) time.Time {
	now = now.Truncate(time.Microsecond)
	if !now.After(v.latest) {
		now = v.latest.Add(time.Microsecond)
	}
	v.latest = now
	return now
}

// noteRealClock notes a part of a query that reads the real clock.
func (v *virtualClock) noteRealClock(use string) {
	v.obstacle = cmp.Or(v.obstacle, fmt.Errorf("a query uses %s. %s", use, makeWorkDue))
}

// makeWorkDue is the advice where the clock cannot be virtual.
const makeWorkDue = "Let the setup make the work due, or the lease old"

// inspector returns an error if a database has the real time anywhere. It gets the virtual time.
type inspector func(ctx context.Context, database Server, now time.Time) error

// review ends a run, and reports whether the next one has another clock.
func (v *virtualClock) review(ctx context.Context, isCompared bool, inspect inspector) (hasChanged bool) {
	if !v.isInspected && v.obstacle == nil {
		for _, database := range v.databases() {
			v.isInspected = true
			v.obstacle = cmp.Or(v.obstacle, inspect(ctx, database, v.latest))
		}
	}
	wasOn := v.isOn
	v.isOn = (wasOn || isCompared) && v.obstacle == nil
	v.sessions, v.latest = nil, time.Time{}
	return v.isOn != wasOn
}

// databases returns the databases that the run's sessions have logged in to.
func (v *virtualClock) databases() (all []Server) {
	seen := map[Server]bool{}
	for _, session := range v.sessions {
		s, login := session.server, session.state
		s.User = cmp.Or(s.User, login.user)
		s.Database = cmp.Or(s.Clone, login.database, login.user)
		if login.session != 0 && !seen[s] {
			seen[s] = true
			all = append(all, s)
		}
	}
	return all
}
