package runner

import (
	"cmp"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// moment is the point in the life of a request at which a fault takes effect.
type moment int

const (
	// outsideRequest is for the faults that take effect before a request is recorded, or without one.
	outsideRequest moment = iota
	beforeSending
	afterSending
	beforeReply
)

// faultKinds has the effect of each kind of fault, and its moment. [Client.inject] has its action.
var faultKinds = map[plan.Kind]struct {
	effect trace.Effect
	moment moment
}{
	plan.ClockAhead:  {trace.ClockAhead, outsideRequest},
	plan.PauseBefore: {trace.Paused, outsideRequest},
	plan.LoseRequest: {trace.LostRequest, beforeSending},
	plan.PauseAfter:  {trace.Paused, afterSending},
	plan.Crash:       {trace.Crashed, afterSending},
	plan.Terminate:   {trace.Terminated, afterSending},
	plan.Failover:    {trace.LostWrites, afterSending},
	plan.Election:    {trace.NoPrimary, afterSending},
	plan.Outage:      {trace.ServerDown, afterSending},
	plan.LoseReply:   {trace.LostReply, beforeReply},
	plan.SlowCall:    {trace.SlowReply, beforeReply},
	plan.Restart:     {trace.Restarted, beforeReply},
}

// target is the request at which a fault is injected. It is the zero value for a file access, and for a
// fault that is not tied to a request.
type target struct {
	tap           *tap
	worker, event int
	// inTransaction is true if the reply has left a transaction open.
	inTransaction bool
}

// server returns the Redis server that gets the request, or "".
func (t target) server() string {
	if t.tap == nil {
		return ""
	}
	return t.tap.server
}

// injectAt injects f if its kind takes effect at this moment of a request. f may be the zero value.
func (c *Client) injectAt(now moment, f plan.Fault, at target) (broken bool) {
	return faultKinds[f.Kind].moment == now && c.inject(f, at)
}

// inject applies a fault to the worker or its servers. It reports whether the caller must break the connection.
func (c *Client) inject(f plan.Fault, at target) (broken bool) {
	switch r := c.run; f.Kind {
	case plan.ClockAhead: // the note has the time 0, and [Client.ClockOffset] does the rest
		o := faultNote(c.Worker, "has a clock that is "+format.Seconds(f.For)+" ahead")
		r.locked(func() { r.appendEvent(o) })
	case plan.PauseBefore, plan.PauseAfter:
		c.resume.Store(instant(c.slot(), f.For).UnixNano())
		o := faultNote(c.Worker, "is paused for "+format.Seconds(f.For))
		o.Pause = f.For
		r.record(o)
		r.stopDatabaseClock(f.For)
	case plan.LoseRequest:
		r.noteFault(c.Worker, "loses its connection before this request arrives")
		r.update(at.event, func(e *trace.Event, raw *rawEvent) {
			e.Write, e.MayWrite = false, false
			raw.commands = nil
		})
		return true
	case plan.LoseReply:
		r.noteFault(c.Worker, "loses its connection before the reply arrives")
		r.update(at.event, func(e *trace.Event, raw *rawEvent) {
			e.InTransaction = at.inTransaction
			raw.commands = nil // what Redis executes next is a retry
		})
		return true
	case plan.SlowCall:
		r.noteFault(at.worker, "waits %s for this reply", format.Seconds(f.For))
		r.stopDatabaseClock(f.For)
		at.tap.wasSlow.Store(true)
		at.tap.stalled.Store(true)
		c.sleepToSlot(f.For)
		at.tap.stalled.Store(false)
	case plan.Crash:
		r.noteFault(c.Worker, "crashes")
		c.end(trace.Exit{Killed: true})
	case plan.Terminate:
		c.terminate(cmp.Or(f.For, plan.DefaultGrace))
	case plan.Failover: // after the request has arrived
		c.inBackgroundAfter(2*time.Millisecond, func() { r.failover(at.server()) })
	case plan.Election: // before the request arrives
		c.inBackgroundAfter(0, func() { r.failover(at.server()) })
	case plan.Outage:
		c.inBackgroundAfter(0, func() { r.outage(at.server(), f.For) })
	case plan.Restart: // the reply has already left the server
		r.restartRedis(at.tap)
	}
	return false
}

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
	struck := trace.Fault{Effect: faultKinds[f.Kind].effect, Worker: f.Worker, Event: event, For: f.For}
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
	workers := r.workers()
	if f := r.strike(nextNote, func(f plan.Fault) bool { return f.Kind == plan.ClockAhead }); f.Kind != "" {
		workers[f.Worker-1].inject(f, target{})
	}
	for _, f := range r.plan.Faults {
		if endsWorker := f.Kind == plan.Terminate || f.Kind == plan.Crash; endsWorker && f.Request == 0 {
			r.background.Go(func() { workers[f.Worker-1].injectOnTime(f) })
		}
	}
}

// injectOnTime injects a fault at its time, if the worker is running then.
func (c *Client) injectOnTime(f plan.Fault) {
	if c.survives(f.At-c.run.now()) && c.running() != nil {
		c.inject(c.run.strike(nextNote, func(next plan.Fault) bool { return next == f }), target{})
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
	c.inject(f, target{})
	c.sleep(c.pausedFor())
	return true
}

// pausedFor returns how long the worker's pause still lasts. The result is not positive without a pause.
func (c *Client) pausedFor() time.Duration {
	return time.Duration(c.resume.Load() - time.Now().UnixNano())
}

// terminate sends SIGTERM to the worker, and kills the worker if it outlives the grace period.
func (c *Client) terminate(grace time.Duration) {
	c.run.noteFault(c.Worker, "receives SIGTERM")
	c.running().Terminate()
	c.run.background.Go(func() {
		if c.survives(grace) {
			c.run.noteFault(c.Worker, "is killed, %s after SIGTERM", format.Seconds(grace))
			c.end(trace.Exit{Killed: true})
		}
	})
}
