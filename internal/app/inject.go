package app

import (
	"cmp"
	"fmt"
	"time"
)

// DefaultGrace is how long a worker has after SIGTERM, as in Kubernetes.
const DefaultGrace = 30 * time.Second

// faultPrefix begins the text of a fault's note.
const faultPrefix = "FAULT: "

func (r *run) fault(worker int, format string, args ...any) {
	r.record(Event{Worker: worker, Kind: Note, Text: faultPrefix + fmt.Sprintf(format, args...)})
}

// strike returns the plan's next fault if it is due, and notes the event at which it strikes: -1
// stands for the note that follows. Otherwise it returns no fault.
func (r *run) strike(event int, isDue func(Injection) bool) Injection {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.pending) == 0 || r.starting.Load() || !isDue(r.pending[0]) {
		return Injection{}
	}
	if event < 0 {
		event = len(r.Events)
	}
	f := r.pending[0]
	r.pending = r.pending[1:]
	if len(r.pending) == 0 {
		r.Struck = event
	}
	return f
}

// isTarget reports whether a fault is planned for this request.
func (e *Event) isTarget(f Injection) bool { return f.Worker == e.Worker && f.Request == e.Request }

// startFaults arms what does not wait for a request. The run's time must have been set.
func (r *run) startFaults() {
	r.startScheduler()
	if f := r.strike(-1, func(f Injection) bool { return f.Fault == ClockAhead }); f.Fault != NoFault {
		r.mu.Lock()
		r.Events = append(r.Events, Event{Worker: f.Worker, Kind: Note, Text: faultPrefix + "has a clock that is " + seconds(f.For) + " ahead"})
		r.mu.Unlock()
	}
	for _, f := range r.Plan.injections() {
		if f.Fault != Terminate || f.Request != 0 {
			continue
		}
		go func() { // ends with the worker
			c := r.clients[f.Worker-1]
			c.sleep(time.Until(c.instant(f.At - r.now())))
			if !c.Ended() && c.running() != nil {
				c.inject(r.strike(-1, func(next Injection) bool { return next == f }), "")
			}
		}()
	}
}

// ClockOffset returns how far the actor's time of day is ahead. A replica's is right during its startup.
func (c *Client) ClockOffset() time.Duration {
	if f := c.run.Plan.Earlier; f.Fault == ClockAhead && f.Worker == c.Worker && c.isWorker() && !c.run.starting.Load() {
		return f.For
	}
	return 0
}

// pauseIfDue pauses the worker and waits, if that is the plan's next fault and it is due.
func (c *Client) pauseIfDue(isDue func(Injection) bool) (paused bool) {
	f := c.run.strike(-1, func(f Injection) bool { return f.Fault.pauses() && isDue(f) })
	if f.Fault == NoFault {
		return false
	}
	c.pause(f.For)
	c.sleep(c.pausedFor())
	return true
}

// pausePrefix comes before the length of a pause in its note.
const pausePrefix = "is paused for "

func (c *Client) pause(d time.Duration) {
	c.resume.Store(c.instant(d).UnixNano())
	c.run.fault(c.Worker, pausePrefix+"%s", seconds(d))
}

func (c *Client) pausedFor() time.Duration {
	return time.Duration(c.resume.Load() - time.Now().UnixNano())
}

// inject applies the faults that do not concern a connection. server is the Redis server that
// gets the request, or "".
func (c *Client) inject(f Injection, server string) {
	switch r := c.run; f.Fault {
	case PauseAfter:
		c.pause(f.For)
	case Crash:
		r.fault(c.Worker, "crashes")
		c.end(Exit{Killed: true})
	case Terminate:
		c.terminate(cmp.Or(f.For, DefaultGrace))
	case Failover:
		time.AfterFunc(time.Until(c.instant(2*time.Millisecond)), func() { r.failover(server) })
	case Outage:
		time.AfterFunc(time.Until(c.instant(0)), func() { r.beginOutage(server) })
	case Election: // before the request arrives
		time.AfterFunc(time.Until(c.instant(0)), func() { r.failover(server) })
	}
}

func (c *Client) terminate(grace time.Duration) {
	c.run.fault(c.Worker, "receives SIGTERM")
	c.running().Terminate()
	go func() { // ends with the worker
		c.sleep(time.Until(c.instant(grace)))
		if !c.Ended() {
			c.run.fault(c.Worker, "is killed, %s after SIGTERM", seconds(grace))
			c.end(Exit{Killed: true})
		}
	}()
}
