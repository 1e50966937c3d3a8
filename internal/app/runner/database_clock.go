package runner

import (
	"errors"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

var errRealClock = errors.New("the database is not PostgreSQL. Let the setup make the work due, or the lease old")

// noteClockComparison notes that a worker's query compares a time with the clock of a database.
func (r *run) noteClockComparison(database trace.Kind) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if database.HasVirtualClock() {
		r.comparesClock = true
	} else {
		r.remarkRealClock(errRealClock)
	}
}

// reviewClock repeats a finished run if PostgreSQL should have had another clock.
func (r *run) reviewClock(servers Servers) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var obstacle error
	r.VirtualDatabaseClock, r.changedClock, obstacle = servers.ReviewClock(r.comparesClock)
	if r.changedClock {
		r.restart.Store(true)
	} else if obstacle != nil {
		r.remarkRealClock(obstacle)
	}
}

// stopDatabaseClock keeps a delay from ending a lease in PostgreSQL, if that is the run's experiment.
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
