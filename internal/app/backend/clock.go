package backend

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/world/framing"
	"github.com/holdfast-io/holdfast/internal/world/realnet"
)

// virtualClock decides whether PostgreSQL's clock shows virtual time. That changes the text of queries, so it begins
// only when a worker or the schema compares a time with the clock. It ends for good when anything still has the real
// time, because a lease that one clock starts and another ends would give a wrong verdict.
type virtualClock struct {
	isOn bool
	// isInspected is true once the databases are known to have no real time in their schema and their data.
	isInspected bool
	// schemas is nil until a run has used a database. areSchemasOutdated is true after a change of the clock, because
	// the setup then makes other definitions.
	schemas            *schemas
	areSchemasOutdated bool
	// obstacle is why the clock must be real, or nil.
	obstacle error

	clockRun
}

// clockRun is the state of the clock in one run.
type clockRun struct {
	sessions []clockedSession
	realnet.Clock
}

// clockedSession is a connection to a database, which has a clock.
type clockedSession struct {
	server Server
	framer framing.Framer
}

// attach gives a new connection the virtual clock, if that is on and the protocol can use it.
func (v *virtualClock) attach(s Server, f framing.Framer) {
	if trace.Kind(s.Protocol).IsSQL() {
		v.sessions = append(v.sessions, clockedSession{s, f})
	}
	if clocked, ok := f.(wire.ClockedFramer); ok && v.isOn {
		clocked.UseClock(v)
	}
}

// NoteRealClock notes a part of a query that reads the real clock.
func (v *virtualClock) NoteRealClock(use string) {
	v.obstacle = cmp.Or(v.obstacle, fmt.Errorf("a query uses %s", use))
}

// inspector looks into a database.
type inspector interface {
	// findRealTime returns an error if the database has the real time anywhere. It gets the virtual time.
	findRealTime(database Server, now time.Time) error
	// definitions returns nothing if the database cannot be asked, because most programs never need the answer.
	definitions(database Server) []definition
}

// readSchemas reads the definitions in the run's databases, unless they are known.
func (v *virtualClock) readSchemas(in inspector) {
	databases := v.databases()
	if len(databases) == 0 || (v.schemas != nil && !v.areSchemasOutdated) {
		return
	}
	v.schemas, v.areSchemasOutdated = &schemas{}, false
	for _, database := range databases {
		definitions := in.definitions(database)
		v.schemas.add(database.Protocol, definitions)
		if !v.isNamed(database) {
			v.schemas.addRewritten(definitions)
		}
	}
}

// isNamed reports whether a database is the one in a server's URL, which [RestoreDefinitions] reaches, or its clone.
func (v *virtualClock) isNamed(database Server) bool {
	return database.Clone != "" || slices.ContainsFunc(v.sessions, func(s clockedSession) bool { return s.server == database })
}

// review ends a run, and chooses the clock of the next one.
func (v *virtualClock) review(isCompared bool, in inspector) (isVirtual, hasChanged bool, obstacle error) {
	v.readSchemas(in)
	if v.isOn && !v.isInspected && v.obstacle == nil {
		isOther := func(s Server) bool { return s.Protocol != wire.Postgres }
		for _, database := range slices.DeleteFunc(v.databases(), isOther) {
			v.isInspected = true
			v.obstacle = cmp.Or(v.obstacle, in.findRealTime(database, v.Latest()))
		}
	}
	isNeeded := isCompared || (v.schemas != nil && v.schemas.compares)
	isVirtual = v.isOn
	v.isOn = (isVirtual || isNeeded) && v.obstacle == nil
	v.clockRun, v.areSchemasOutdated = clockRun{}, v.areSchemasOutdated || v.isOn != isVirtual
	if isNeeded {
		obstacle = v.obstacle
	}
	return isVirtual, v.isOn != isVirtual, obstacle
}

// databases returns the databases that the run's sessions have logged in to.
func (v *virtualClock) databases() (all []Server) {
	seen := map[Server]bool{}
	for _, session := range v.sessions {
		s, login := session.server, session.framer.Status()
		s.User = cmp.Or(s.User, login.User)
		s.Database = cmp.Or(s.Clone, login.Database, login.User, s.Database) // MySQL's framer does not know the login
		if login.Session != 0 && !seen[s] {
			seen[s] = true
			all = append(all, s)
		}
	}
	return all
}
