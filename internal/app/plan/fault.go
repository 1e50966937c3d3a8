package plan

import "time"

// Kind is a kind of fault. Its value is its name in the syntax of plans.
type Kind string

// The kinds of faults.
const (
	// PauseBefore suspends the worker just before it sends the request.
	PauseBefore Kind = "pause-before"
	// PauseAfter suspends the worker before it sees the reply.
	PauseAfter Kind = "pause-after"
	// LoseRequest breaks the connection before the request arrives.
	LoseRequest Kind = "lose-request"
	// LoseReply breaks the connection after the request has arrived.
	LoseReply Kind = "lose-reply"
	// SlowCall delays the reply while the worker keeps running.
	SlowCall Kind = "slow-call"
	// Crash kills the worker after it has sent the request.
	Crash Kind = "crash"
	// Terminate sends SIGTERM to the worker after it has sent the request.
	Terminate Kind = "sigterm"
	// Failover promotes a replica that lacks the last writes.
	Failover Kind = "failover"
	// Election crashes the primary before the request arrives. The next primary has all writes.
	Election Kind = "election"
	// Outage stops one of several servers before the request arrives. The server comes back with its data.
	Outage Kind = "outage"
	// Restart restarts Redis when it has answered the request. It keeps its data, but no connection and no script.
	Restart Kind = "restart"
	// ClockAhead sets the worker's time of day ahead from its start.
	ClockAhead Kind = "clock-ahead"
)

// traits are the properties that several kinds of faults share.
type traits struct {
	// onWorker is true if the fault strikes a worker's request and leaves the servers alone.
	onWorker bool
	// pauses is true if the whole worker is suspended, and delays if the fault only costs time.
	pauses, delays bool
	// disconnects is true if the worker loses a connection.
	disconnects bool
	// timed is true if a plan may give a time instead of a request.
	timed bool
}

var kinds = map[Kind]traits{
	PauseBefore: {onWorker: true, pauses: true, delays: true, timed: true},
	PauseAfter:  {onWorker: true, pauses: true, delays: true},
	LoseRequest: {onWorker: true, disconnects: true},
	LoseReply:   {onWorker: true, disconnects: true},
	SlowCall:    {onWorker: true, delays: true},
	Crash:       {onWorker: true, timed: true},
	Terminate:   {onWorker: true, timed: true},
	Failover:    {},
	Election:    {},
	Outage:      {},
	Restart:     {disconnects: true},
	ClockAhead:  {timed: true},
}

// HitsWorker reports whether the fault strikes a worker's request and leaves the servers alone.
func (k Kind) HitsWorker() bool { return kinds[k].onWorker }

// Pauses reports whether the fault suspends the whole worker.
func (k Kind) Pauses() bool { return kinds[k].pauses }

// Delays reports whether the fault only costs time.
func (k Kind) Delays() bool { return kinds[k].delays }

// Fault is a fault to inject, with the request or the time at which to inject it.
type Fault struct {
	Kind Kind
	// Worker and Request, both counted from 1, identify the request at which the fault is injected.
	Worker, Request int
	// At is used if Request is 0. A pause then begins as soon as the worker runs at or after this
	// time, and SIGTERM or a crash comes at this time.
	At time.Duration
	// For is the length of a pause, a slow call or an outage, a clock's offset, or a grace period.
	For time.Duration
}
