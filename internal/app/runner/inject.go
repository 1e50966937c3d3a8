package runner

import (
	"cmp"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// moment is the point in the life of a request at which a fault takes effect.
type moment int

const (
	atStart         moment = iota + 1 // before any request
	beforeRecording                   // the request gets its time and its place in the trace after the fault
	beforeSending
	atService // the connection stays open
	afterSending
	beforeReply
)

// injection is how a kind of fault is injected.
type injection struct {
	// effect is what the trace records of the fault.
	effect trace.Effect
	moment moment
	// action applies the fault to the worker or its servers, and adds a note to the trace.
	action func(*Client, plan.Fault, target)
}

// injections has a row for each kind of fault.
var injections = map[plan.Kind]injection{
	plan.ClockAhead:    {trace.ClockAhead, atStart, (*Client).noteClock},
	plan.PauseBefore:   {trace.Paused, beforeRecording, (*Client).pause},
	plan.Partition:     {trace.CutOff, beforeRecording, (*Client).cutOff},
	plan.PartitionLock: {trace.CutOff, beforeRecording, (*Client).cutOff},
	plan.LoseRequest:   {trace.LostRequest, beforeSending, (*Client).loseRequest},
	plan.ErrorBefore:   {trace.LostRequest, atService, (*Client).failBeforeEffect},
	plan.ErrorAfter:    {trace.LostReply, atService, (*Client).failAfterEffect},
	plan.PauseAfter:    {trace.Paused, afterSending, (*Client).pause},
	plan.Crash:         {trace.Crashed, afterSending, (*Client).crash},
	plan.Terminate:     {trace.Terminated, afterSending, (*Client).terminate},
	plan.Failover:      {trace.LostWrites, afterSending, (*Client).failOver},
	plan.Election:      {trace.NoPrimary, afterSending, (*Client).forceElection},
	plan.Outage:        {trace.ServerDown, afterSending, (*Client).stopRedis},
	plan.LongOutage:    {trace.ServerDown | trace.LockDown, afterSending, (*Client).stopRedis},
	plan.DropIdle:      {trace.LostSession, beforeReply, (*Client).dropConnection},
	plan.LoseReply:     {trace.LostReply, beforeReply, (*Client).loseReply},
	plan.SlowCall:      {trace.SlowReply, beforeReply, (*Client).delayReply},
	plan.Restart:       {trace.Restarted, beforeReply, (*Client).restartRedis},
}

// noteClock adds a note with the time 0. [Client.ClockOffset] does the rest.
func (c *Client) noteClock(f plan.Fault, _ target) {
	o := faultNote(c.Worker, "has a clock that is "+format.Seconds(f.For)+" ahead")
	c.run.locked(func() { c.run.appendEvent(o) })
}

func (c *Client) pause(f plan.Fault, _ target) {
	c.sleepers.Store(0)
	c.resume.Store(instant(c.slot(), f.For).UnixNano())
	o := faultNote(c.Worker, "is paused for "+format.Seconds(f.For))
	o.Pause = f.For
	c.run.record(o)
	c.run.stopDatabaseClock(f.For)
}

func (c *Client) loseRequest(_ plan.Fault, at target) {
	c.run.noteFault(c.Worker, "loses its connection before this request arrives")
	c.run.markLost(at.event)
}

// markLost notes that a request never reaches its server.
func (r *run) markLost(event int) {
	r.update(event, func(e *trace.Event, raw *rawEvent) {
		e.Write, e.MayWrite = false, false
		raw.commands = nil
	})
}

func (c *Client) loseReply(_ plan.Fault, at target) {
	c.run.noteFault(c.Worker, "loses its connection before the reply arrives")
	c.run.update(at.event, func(e *trace.Event, raw *rawEvent) {
		e.InTransaction = at.inTransaction
		raw.commands = nil // what Redis executes next is a retry
	})
}

// dropConnection closes the connection, whose reply has already arrived.
func (c *Client) dropConnection(_ plan.Fault, at target) {
	if !at.tap.kind.IsSQL() {
		c.run.rejectFault(plan.DropIdle, "a database")
		return
	}
	c.run.noteFault(c.Worker, "loses this connection after the reply, while it is idle")
	_ = at.tap.Conn.Close() // the worker notices that when it next uses the connection
}

func (c *Client) delayReply(f plan.Fault, at target) {
	c.run.noteFault(at.worker, "waits %s for this reply", format.Seconds(f.For))
	c.run.stopDatabaseClock(f.For)
	at.tap.wasSlow.Store(true)
	at.tap.stalled.Store(true)
	c.sleepToSlot(f.For)
	at.tap.stalled.Store(false)
}

func (c *Client) crash(plan.Fault, target) {
	c.run.noteFault(c.Worker, "crashes")
	c.end(trace.Exit{Killed: true})
}

// terminate sends SIGTERM to the worker, and kills the worker if it outlives the grace period.
func (c *Client) terminate(f plan.Fault, _ target) {
	grace := cmp.Or(f.For, plan.DefaultGrace)
	c.run.noteFault(c.Worker, "receives SIGTERM")
	c.running().Terminate()
	c.run.background.Go(func() {
		if c.survives(grace) {
			c.run.noteFault(c.Worker, "is killed, %s after SIGTERM", format.Seconds(grace))
			c.end(trace.Exit{Killed: true})
		}
	})
}

// failOver replaces the primary after the request has arrived.
func (c *Client) failOver(_ plan.Fault, at target) {
	c.inBackgroundAfter(2*time.Millisecond, func() { c.run.failover(at.server()) })
}

// forceElection replaces the primary before the request arrives.
func (c *Client) forceElection(_ plan.Fault, at target) {
	c.inBackgroundAfter(0, func() { c.run.failover(at.server()) })
}

// stopRedis stops the server before the request arrives.
func (c *Client) stopRedis(f plan.Fault, at target) {
	if c.run.acceptsNodeFault(f.Kind, at) {
		c.inBackgroundAfter(0, func() { c.run.outage(at.tap.address, f.For) })
	}
}

// restartRedis restarts the server, which the reply has already left.
func (c *Client) restartRedis(f plan.Fault, at target) {
	if c.run.acceptsNodeFault(f.Kind, at) {
		c.run.restartServer(at.tap.address)
	}
}

// rejectFault makes the run unknown, because its plan has a fault at a request that does not go to this server.
func (r *run) rejectFault(kind plan.Kind, server string) {
	r.setUnknown(fmt.Sprintf("the plan's %s is not at a request to %s. "+
		"If the program has changed, search again without --plan", kind, server))
}

// target is the request at which a fault is injected. It is the zero value for a file access, and for a
// fault that is not tied to a request.
type target struct {
	tap           *tap
	worker, event int
	// inTransaction is true if the reply has left a transaction open.
	inTransaction bool
	// objects are the keys or tables of the request. They are set only for a partition.
	objects []string
}

// server returns the Redis server that gets the request, or "".
func (t target) server() string {
	if t.tap == nil {
		return ""
	}
	return t.tap.server
}

// injectAt injects f if its kind takes effect at this moment of a request. f may be the zero value. injectAt
// reports whether the request or its reply is lost, so that the caller must break the connection.
func (c *Client) injectAt(now moment, f plan.Fault, at target) (isLost bool) {
	row := injections[f.Kind]
	if row.moment != now {
		return false
	}
	row.action(c, f, at)
	return row.effect&(trace.LostRequest|trace.LostReply) != 0
}

// inject injects a fault that needs no connection. f may be the zero value.
func (c *Client) inject(f plan.Fault) {
	if row, ok := injections[f.Kind]; ok {
		row.action(c, f, target{})
	}
}

// strikesAt reports whether a fault takes effect at a moment.
func strikesAt(now moment, f plan.Fault) bool { return injections[f.Kind].moment == now }

// nextNote, as the event of [run.strike], means the note that the fault is about to add to the trace.
const nextNote = -1

// strike removes and returns the plan's next fault if it is due, and records in the trace that the fault is
// injected at the event. Otherwise it returns the zero value. The caller injects the fault.
func (r *run) strike(event int, isDue func(plan.Fault) bool) plan.Fault {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.pending) == 0 || r.starting.Load() || !isDue(r.pending[0]) {
		return plan.Fault{}
	}
	if event == nextNote {
		event = len(r.Events)
	}
	f := r.pending[0]
	r.pending = r.pending[1:]
	r.Missed = len(r.pending) > 0
	struck := trace.Fault{Effect: injections[f.Kind].effect, Worker: f.Worker, Event: event, For: f.For}
	r.Faults = append(r.Faults, struck)
	return f
}

// isTarget reports whether a fault is planned for this request.
func (o *observation) isTarget(f plan.Fault) bool {
	return f.Worker == o.Worker && f.Request == o.Request
}

// startFaults starts the scheduler, and the faults that are not tied to a request. [run.setZero] must have
// been called.
func (r *run) startFaults() {
	r.startScheduler()
	r.startFastForward()
	workers := r.workers()
	if f := r.strike(nextNote, func(f plan.Fault) bool { return strikesAt(atStart, f) }); f.Kind != "" {
		workers[f.Worker-1].inject(f)
	}
	for _, f := range r.plan.Faults {
		if f.Request == 0 && strikesAt(afterSending, f) { // a pause at a time begins in [Client.Step]
			r.background.Go(func() { workers[f.Worker-1].injectOnTime(f) })
		}
	}
}

// injectOnTime injects a fault at its time, if the worker is running then.
func (c *Client) injectOnTime(f plan.Fault) {
	if c.survives(f.At-c.run.now()) && c.running() != nil {
		c.inject(c.run.strike(nextNote, func(next plan.Fault) bool { return next == f }))
	}
}

// survives waits for the actor's first slot after a delay. It returns false as soon as the actor or the run ends.
func (c *Client) survives(delay time.Duration) bool {
	if d := untilSlot(c.slot(), delay); d > 0 {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-c.killed:
		case <-c.run.over:
			return false
		}
	}
	return !c.Ended()
}

// inBackgroundAfter calls f at the actor's first slot after a delay, even if the actor has ended by then.
func (c *Client) inBackgroundAfter(delay time.Duration, f func()) {
	c.run.background.Add(1)
	time.AfterFunc(untilSlot(c.slot(), delay), func() {
		defer c.run.background.Done()
		f()
	})
}

// ClockOffset returns how far the actor's time of day is ahead. A replica's clock is right during its startup.
func (c *Client) ClockOffset() time.Duration {
	if !c.isWorker() || c.run.starting.Load() {
		return 0
	}
	for _, f := range c.run.plan.Faults {
		if f.Kind == plan.ClockAhead && f.Worker == c.Worker {
			return f.For
		}
	}
	return 0
}

// pauseIfDue pauses the worker and waits, if the plan's next fault is a pause that is due.
func (c *Client) pauseIfDue(isDue func(plan.Fault) bool) (paused bool) {
	f := c.run.strike(nextNote, func(f plan.Fault) bool { return f.Kind.Pauses() && isDue(f) })
	if f.Kind == "" {
		return false
	}
	c.inject(f)
	c.sleepThroughPause()
	return true
}

// pausedFor returns how long the worker's pause still lasts. The result is not positive without a pause.
func (c *Client) pausedFor() time.Duration {
	return time.Duration(c.resume.Load() - time.Now().UnixNano())
}
