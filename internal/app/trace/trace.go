// Package trace is the record of one run of an application. It has only what happened: the runner
// writes it, and the later stages read it. It knows neither the run's plan nor what a lock is.
//
// Suppose that line 10 of app.py in worker 2 takes the lock of seat 17, and that this is the worker's first request:
//
//	SET lock:seat:17 9f86d081884c7d65 NX PX 5000 -> OK
//
// The runner decodes the request into this [Event]:
//
//	At, Answered  1ms, 1.6ms
//	Kind          Redis
//	Caller        Worker 2, Line "app.py:10"
//	Request       1
//	Op            Verb Set, Objects ["lock:seat:17"], Outcome OK, and Write once the server reports the change
//	Hashes        Content covers the whole text, and Shape the text without its token and its numbers.
//	              Site covers only the command and the key without its number.
//	Shown         the text for reports, without secrets
//
// A site is the class of the events that the same code causes for the same purpose. It stands in for a call site,
// which is often unknown. If worker 1 locks seat 18 with another token, its event has the same site.
//
// An event is what the worker saw. What the server did to each key is an [Access], which refers to its event.
package trace

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/orders"
)

const (
	// MaxEvents bounds the requests and lines of one run.
	MaxEvents = 50_000
	// MaxLookback bounds the number of events that are scanned to find a related event.
	MaxLookback = 1000
	// StopGrace is the least time that a worker gets after [Trace.Stop] to finish its critical section.
	StopGrace = 30 * time.Second
)

// MigrationErrors begins the remark on a migration that has printed SQL errors, and has succeeded all the same.
const MigrationErrors = "the migration went on after "

// IdleEvents begins the remark on the events of MySQL, which do not run. Package database has the same text.
const IdleEvents = "what the events of "

// Trace is the record of a run.
type Trace struct {
	Conditions
	Events []Event
	// Accesses are in the order in which the servers have executed them.
	Accesses []Access
	// Exits has one entry for each worker, including the probes.
	Exits []Exit
	// Senders has the exit of each request command that was sent to several programs.
	Senders []Exit `json:",omitempty"`
	Disturbances
	Invariant
	Program
	Copies
	State
	// Probe is the worker that was started after the others, to test a lock that they left behind.
	Probe Probe `json:",omitzero"`
	// Digest identifies everything that happened, with its times.
	Digest string
	// Unknown is why the run proves nothing, and Error is why it could not be run.
	Unknown string `json:",omitempty"`
	Error   string `json:",omitempty"`
	// Refusals are the workers' connections to servers that the user has not named.
	Refusals []Refusal `json:",omitempty"`
	// Remarks qualify the result.
	Remarks []string `json:",omitempty"`
	// WallTime is the real time that the run took. It is the only field that differs between equal runs.
	WallTime time.Duration `json:",omitempty"`
}

// Failure returns the trace of a run that could not be made.
func Failure(reason string) *Trace { return &Trace{Error: reason, Invariant: Invariant{Repeated: -1}} }

// Conditions are the circumstances of a run.
type Conditions struct {
	// Workers is the number of workers, without the probes.
	Workers int
	// Replicas has the name of each worker, such as "web.2", if the programs have names. A replica that is restarted
	// is a further worker with the same name.
	Replicas []string `json:",omitempty"`
	// Restarts has, for each worker that is a restart, the first worker that was the same replica.
	Restarts map[int]int `json:",omitempty"`
	// Stop is when the workers that were still running were stopped.
	Stop time.Duration
	// Began is the time from [Epoch] to the first worker's start. Startup is how long the replicas
	// of a service then took to get ready.
	Began   time.Duration
	Startup time.Duration `json:",omitempty"`
	// Preparation is the last part of Startup, in which the servers have worked for --prepare.
	Preparation time.Duration `json:",omitempty"`
	// SetupBegan is the time from [Epoch] to the setup's start.
	SetupBegan time.Duration `json:",omitempty"`
	// Calm is true if the run's plan has no fault and no forced order of requests. Any other run has start
	// times that were chosen to provoke a failure, even if its fault was never injected.
	Calm bool `json:",omitempty"`
	// Experiment is what was changed about the plan's run.
	Experiment Experiment `json:",omitzero"`
	// Commands has the request command of each worker, counted from 0, if a service has several. Among several
	// programs it has the index of each worker's program.
	Commands []int `json:",omitempty"`
	// Shared is true if all requests of a service went to one replica. Unattributed is true if that
	// replica's events could not be attributed to individual requests, and were all assigned to worker 1.
	Shared       bool `json:",omitempty"`
	Unattributed bool `json:",omitempty"`
	// Revisited is true if the last worker's request went to the first replica. The replica's events are all
	// assigned to worker 1.
	Revisited bool `json:",omitempty"`
	// VirtualDatabaseClock is true if the clock of the database that [Trace.Controls] names followed virtual time.
	VirtualDatabaseClock bool `json:",omitempty"`
	// RealClock is nil if the run has used no database that the user has named.
	RealClock *RealClock `json:",omitempty"`
	// ReportsRows is true if holdfast's own database has reported the rows that each request has changed. Supplied is
	// the kind of that database.
	ReportsRows bool `json:",omitempty"`
	Supplied    Kind `json:",omitempty"`
	// Probed is true if two fresh workers ran after the others, in place of the check.
	Probed bool `json:",omitempty"`
}

// Disturbances are what was done to a run on purpose.
type Disturbances struct {
	// Faults are the injected faults, in order. Missed is true if a planned fault was never injected.
	Faults []Fault `json:",omitempty"`
	Missed bool    `json:",omitempty"`
	// Restored is when the servers had a new primary or an outage was over, or 0.
	Restored time.Duration `json:",omitempty"`
	// HungUp is when a worker closed its connection while it waited for a slow reply, or 0.
	HungUp time.Duration `json:",omitempty"`
	// Ordered is true if the workers sent one request at a time. Each such request is a turn, and Turns has
	// their event indices. Delays are the waits that the order caused, and Record has the requests' effects.
	Ordered bool           `json:",omitempty"`
	Turns   []int          `json:",omitempty"`
	Delays  []Delay        `json:",omitempty"`
	Record  *orders.Record `json:",omitempty"`
	// FastForwards are the times for which idle workers were delayed to save their polls. A run without any is exact.
	FastForwards []Delay `json:",omitempty"`
}

// Program is what a run shows about the program as a whole.
type Program struct {
	// InProcess is true if the workers are Go functions.
	InProcess bool `json:",omitempty"`
	// HandlesSIGTERM is true if a worker had a handler for that signal.
	HandlesSIGTERM bool `json:",omitempty"`
	// Port is the first port on which a worker listened, or 0.
	Port int `json:",omitempty"`
	// Deaf is the replica of a service that has not listened, or 0.
	Deaf int `json:",omitempty"`
	// Blocked is true if a request waited for a lock of a database.
	Blocked bool `json:",omitempty"`
	Network
	// Files are the data files that were written outside the run's directory.
	Files []string `json:",omitempty"`
	// Constants are the numbers in requests, replies and output that could be mistaken for a process ID.
	// Only a calm run without copies has them, because a copied process's ID recurs in later runs.
	Constants []int `json:",omitempty"`
}

// Copies describes how a run has used copies. To save startup time, a program is started once and stopped
// partway. That process is the original, and a run continues a copy of it.
type Copies struct {
	// Copied is true if a program or a database was a copy.
	Copied bool `json:",omitempty"`
	// CopyPoint is the earliest checkpoint from which any worker was copied, or 0; see runner.Origin.
	CopyPoint int `json:",omitempty"`
	// StaleWorkers lists the workers that were stale copies, and StaleCheck is true if the check was one. A
	// stale copy starts later than its original did, so it may remember an outdated time of day.
	StaleWorkers []int `json:",omitempty"`
	StaleCheck   bool  `json:",omitempty"`
	// BusyWaits are those of the workers that have started afresh. Their copies can get through them faster.
	BusyWaits []BusyWait `json:",omitempty"`
	// Slow is why a worker repeats a part of its startup in every run, or "".
	Slow string `json:",omitempty"`
	// Fingerprint lists the run's observable effects, for comparison with another run. It is set on request.
	Fingerprint []string `json:",omitempty"`
	// Outline is the fingerprint without the opaque IDs that the workers and the setup send.
	Outline []string `json:",omitempty"`
}

// Probe is a worker that tries to get a lock which the other workers have left behind.
type Probe struct {
	// Worker is 0 if there was no probe.
	Worker int
	// Acquire is the index of the request that had acquired the lock.
	Acquire int
}

// Exit is how a worker ended.
type Exit struct {
	At time.Duration
	// Status is the exit status. A worker that was killed or stopped has none.
	Status  int  `json:",omitempty"`
	Killed  bool `json:",omitempty"`
	Stopped bool `json:",omitempty"`
	// OfServer is true if this is the exit of a replica, and not of its request command.
	OfServer bool `json:",omitempty"`
	// Listened is true if the worker has listened on a port. It is not set for a worker that is a request.
	Listened bool `json:",omitempty"`
}

// Exit returns how a worker ended. Workers are counted from 1.
func (t *Trace) Exit(worker int) Exit { return t.Exits[worker-1] }

// HasWorker reports whether the number of any worker matches. The probes are no workers.
func (t *Trace) HasWorker(match func(worker int) bool) bool {
	for worker := 1; worker <= t.Workers; worker++ {
		if match(worker) {
			return true
		}
	}
	return false
}

// StatusesOf returns the HTTP statuses of a worker's responses.
func (t *Trace) StatusesOf(worker int) (statuses []int) {
	for _, e := range t.EventsOf(worker) {
		if e.Kind == Response {
			statuses = append(statuses, e.Status)
		}
	}
	return statuses
}

// LastActive returns the time of a worker's last request, reply or output.
func (t *Trace) LastActive(worker int) time.Duration {
	for i := range slices.Backward(t.Events) {
		if e := &t.Events[i]; e.Worker == worker && e.Kind != Note {
			return e.End()
		}
	}
	return 0
}

// LastRequest returns when any worker last made a request or got a reply.
func (t *Trace) LastRequest() (last time.Duration) {
	for i := range t.Events {
		if e := &t.Events[i]; e.IsRequest() {
			last = max(last, e.End())
		}
	}
	return last
}

// LastLines returns the end of a worker's output, without its query log.
func (t *Trace) LastLines(worker int) string {
	var lines []string
	isLog := t.QueryLog()
	for i := range t.Events {
		if e := &t.Events[i]; e.Worker == worker && e.Kind == Output && !e.IsStartup() && !isLog[i] {
			lines = append(lines, e.Shown)
		}
	}
	return format.Excerpt(lines)
}

// Find returns the index of the first event that matches, or -1.
func (t *Trace) Find(match func(*Event) bool) int {
	for i := range t.Events {
		if match(&t.Events[i]) {
			return i
		}
	}
	return -1
}

// Any reports whether any event matches.
func (t *Trace) Any(match func(*Event) bool) bool { return t.Find(match) >= 0 }

// Controls reports whether a kind of database is the one whose clock can be virtual in the run.
func (t *Trace) Controls(k Kind) bool {
	return k == t.Supplied || t.Supplied == "" && k.CanRewriteClock()
}
