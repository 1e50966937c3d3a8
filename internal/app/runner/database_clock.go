package runner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// noteClockComparison notes that a worker's query compares a time with the clock of a database.
func (r *run) noteClockComparison(database trace.Kind) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Controls(database) {
		r.comparesClock = true
	} else {
		r.remarkRealClock(fmt.Errorf("it is a server of --real. With %s in its place, it does", database.Flag()))
	}
}

// noteRealTime notes that a query has returned a lease with the real time, which the program will compare with its own.
// The caller holds the mutex.
func (r *run) noteRealTime(query *trace.Event, column string) {
	query.Clock.Compares = true
	if r.Controls(query.Kind) {
		r.realLease = cmp.Or(r.realLease, column)
	}
}

// reviewClock repeats a finished run if the database should have had another clock.
func (r *run) reviewClock(servers Servers) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var obstacle error
	r.VirtualDatabaseClock, r.changedClock, obstacle = servers.ReviewClock(r.comparesClock)
	if r.changedClock {
		r.restart.Store(true)
	} else if obstacle != nil {
		r.remarkRealClock(fmt.Errorf("%w. With --postgres in place of --real, it does", obstacle))
	}
	if r.VirtualDatabaseClock && !r.changedClock && r.realLease != "" { // the review sees only columns of dates
		const stored = "the database has the real time in the column %s, and the program has virtual time, so that " +
			"lease means nothing. Delete the old rows in the setup, or use --postgres in place of --real"
		r.Unknown = cmp.Or(r.Unknown, r.app.redact(fmt.Sprintf(stored, r.realLease)))
	}
	clock, rewritten := servers.Schemas()
	if clock != nil {
		stamped := wire.AddColumns(slices.Clone(clock.Stamped), r.stamped...)
		r.RealClock = &trace.RealClock{Stamped: stamped, Comparing: clock.Comparing}
	}
	if len(rewritten) > 0 {
		r.remark(r.app.redact(describeRewriting(rewritten)))
	}
}

// describeRewriting returns the remark about the definitions in which holdfast has replaced the clock.
func describeRewriting(definitions []string) string {
	const maxNamed = 3
	named := strings.Join(definitions[:min(len(definitions), maxNamed)], "; ")
	if more := len(definitions) - maxNamed; more > 0 {
		named += fmt.Sprintf("; and %d more", more)
	}
	return fmt.Sprintf("the schema as it was written: holdfast has changed definitions in your database to read "+
		"the parameter holdfast.clock in place of the clock (%s). They give the real time outside a run. "+
		"To restore them, put that database and its user into the URL of --real", named)
}

// stopDatabaseClock keeps a delay from ending a lease in the database, if that is the run's experiment.
func (r *run) stopDatabaseClock(delay time.Duration) {
	if r.Experiment.StopsDatabaseClock {
		r.realServers().StopClock(delay)
		r.record(note(0, trace.Intervene, "holdfast stops the database's clock meanwhile, so that no lease ends"))
	}
}

// remarkRealClock records why a comparison has used the real time. The caller holds the mutex.
func (r *run) remarkRealClock(obstacle error) {
	const remark = "what depends on the database's clock: a query compares a time with it, and it does not advance " +
		"with virtual time, because %v"
	r.remark(r.app.redact(fmt.Sprintf(remark, obstacle)))
}
