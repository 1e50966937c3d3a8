package app

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// refinement describes some findings of a kind more closely. Their kind stays the same, so that
// baselines keep accepting them.
type refinement struct {
	applies    rule
	title, fix string
}

// like returns a refinement with the description of a kind.
func like(kind string, applies rule) refinement {
	return refinement{applies, descriptions[kind].title, descriptions[kind].fix}
}

// refinements are by kind, and are tried in order.
var refinements = map[string][]refinement{
	"race": {
		{evidence.overwritten, "a worker takes a lock that another worker holds", "Take the lock in one atomic step that fails if it is held, such as SET with NX."},
		{evidence.endsWithStatement, "a lock of the database ends with the statement that takes it", "Take the lock and do the work in one transaction, on one connection."},
		like("deadlock", evidence.databaseDeadlock),
		{evidence.waitsForItself, "a worker waits for a lock that it holds", "Take the lock once, or use a reentrant one."},
		like("work-outlasts-lease", evidence.sharedLeaseRow),
		like("write-after-release", evidence.writeAfterRelease),
		like("write-after-release", evidence.lateWrite),
		like("write-without-lock", evidence.writeWithoutLock),
		like("write-without-lock", evidence.workWithoutLock),
		{evidence.sharedHold, "two threads of a worker are inside the lock at once", "Let each thread or request acquire the lock, with an owner ID of its own."},
		{evidence.disjointLocks, "workers change the same data under different locks", "Derive the lock's key from the data that it protects, and from nothing else."},
		{evidence.staleRead, "a worker acts on data that it read before it had the lock", "Read the data, or check the condition again, after acquiring the lock."},
		{evidence.oldSnapshot, "a worker reads from a snapshot that is older than its lock", "Begin the transaction after acquiring the lock."},
		{evidence.rerun, "a job runs again after its lock was released", "A lock does not remember that the job has run. Record that under the lock and check it there, or keep the key until it expires."},
		{evidence.rerunAfterExpiry, "a job runs again after its key has expired", "Make the key outlast the time in which the job must run once, or record in the data that it has run."},
		{evidence.neverReleased, "a lock that is not released keeps the other workers out", "Release the lock on every path, also after an error."},
		{evidence.unlockedUpdate, "workers change the same data without a common lock", "Make sure that this path takes the lock, and that the lock is in Redis. One in memory keeps out only the threads of its own process."},
	},
	"waits-forever": {like("deadlock", evidence.deadlock)},
	"loss-ignored":  {like("foreign-extension", evidence.foreignExtension)},
	"interrupted": {
		like("never-expires", evidence.leftWithoutTTL),
		like("foreign-extension", evidence.foreignExtension),
		like("write-without-lock", evidence.workWithoutLock),
		like("write-after-release", evidence.workAfterRelease),
		{evidence.retryMeetsOwnLock, "an acquire that is sent again finds its own lock taken", "After an error, compare the lock's token with your own before giving up."},
		{evidence.resent, "a write is sent again after its reply was lost", "The first attempt had succeeded. Give the write a unique key, or turn off the client's retries for it."},
		{evidence.workInterrupted, "the invariant breaks when the work is interrupted or repeated", "A lock does not undo or deduplicate work: make the change atomic, and safe to repeat."},
	},
	"work-outlasts-lease": {
		{evidence.leaseShortened, "a holder shortens its own lease", "Check the time that this request sets, and its unit."},
		{evidence.renewalEnded, descriptions["renewal-stops"].title, "The lock has a renewal, but it did not run for as long as the lock was held. Find out what stops or blocks it."},
		like("work-outlasts-lease", evidence.writeUnderLaterLease),
	},
}

// diagnosis is a cause as it is reported.
type diagnosis struct {
	cause
	description
	// related are further events that a schedule must show.
	related []int
}

// diagnose describes a cause as closely as the trace proves it.
func (v evidence) diagnose(c *cause) diagnosis {
	d := diagnosis{cause: *c, description: descriptions[c.kind]}
	for _, r := range refinements[c.kind] {
		if closer := r.applies(v); closer != nil {
			d.culprit, d.facts, d.description = closer.culprit, closer.facts, description{checks.Bug, r.title, r.fix}
			d.related = v.overwrittenBy(d.culprit)
			return d
		}
	}
	if d.fix != "" {
		return d
	}
	var steps []string
	for _, u := range v.conflict() {
		verb := "wrote"
		if u.reads {
			verb = "read"
		}
		steps = append(steps, fmt.Sprintf("%s %s it at %.3fs%s", v.who(&v.Events[u.event]), verb, v.Events[u.event].At.Seconds(), v.place(u.event)))
		d.related = append(d.related, u.event)
	}
	if len(steps) > 0 {
		d.facts = strings.TrimSpace(d.facts + " These requests use the same data: " + strings.Join(steps, ", ") + ".")
	}
	return d
}

// place returns an event's source line in parentheses, or "".
func (v evidence) place(event int) string {
	if line := v.Events[event].Line; line != "" {
		return " (" + line + ")"
	}
	return ""
}

// lineOf returns the source line of a request. One that a library makes by itself, to renew or
// release a lock or to commit, has the line of the call that it completes.
func (v evidence) lineOf(event int) string {
	e := &v.Events[event]
	if e.Line != "" || v.requests[event] == "" && !e.Commits || slices.Contains(v.refused, event) {
		return e.Line
	}
	for _, h := range slices.Backward(v.holds) {
		if h.worker == e.Worker && h.key == v.requests[event] && h.acquire <= event {
			return v.Events[h.acquire].Line
		}
	}
	for i := event - 1; i >= 0 && e.Commits; i-- {
		if o := &v.Events[i]; o.Worker == e.Worker && o.Connection == e.Connection && o.Kind == e.Kind && o.Write {
			return o.Line
		}
	}
	return ""
}

// culpritLine returns the line of a culprit, or else of its worker's latest acquire.
func (v evidence) culpritLine(event int) string {
	for _, h := range slices.Backward(v.holds) {
		if h.worker == v.Events[event].Worker && h.acquire < event {
			return cmp.Or(v.lineOf(event), v.Events[h.acquire].Line)
		}
	}
	return v.lineOf(event)
}
