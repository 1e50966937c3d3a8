package runner

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// stopInterval is how often the run asks whether a worker can be stopped.
const stopInterval = 10 * time.Millisecond

// runWorkers runs the plan's workers from the next full second that is at least half a second away.
func (r *run) runWorkers() error {
	zero := time.Now().Add(time.Second / 2).Truncate(time.Second).Add(time.Second)
	r.setZero(zero)
	r.locked(func() { r.Began = zero.Sub(trace.Epoch) })
	for range r.plan.Workers() {
		r.addWorker()
	}
	defer r.startRenewer()()
	err := (&stage{run: r, script: r.plan, first: 1}).execute()
	r.forgetEarlyCalls()
	r.scheduler.Load().stop()
	time.Sleep(time.Second) // lets messages in flight arrive
	r.servers.awaitElection()
	r.endOutage(", as the workers have ended")
	return err
}

// work runs a worker from its start to its end.
func (r *run) work(c *Client, start, stop time.Duration) trace.Exit {
	if r.Experiment.IsSerial {
		stop -= r.plan.LastStart() - start
	}
	r.expect(start, stop)
	c.sleepToSlot(start - r.now())
	instance := c.running() // a server starts before the preparation
	if instance == nil {
		if r.isUnknown() || c.Ended() {
			return trace.Exit{Killed: true}
		}
		if start > 0 {
			r.record(note(c.Worker, trace.Start, "starts"))
		}
		instance = c.start(r.app.Worker)
	}
	c.sleepToSlot(stop - r.now())
	if late := c.pausedFor(); late > 0 {
		c.sleepToSlot(late + time.Second)
	}
	c.stopping.Store(true)
	for due := r.now(); !c.Ended() && !r.canStop(c.Worker) && r.now() < due+r.stopGrace(); {
		c.sleepToSlot(stopInterval)
	}
	c.stop()
	exit := c.wait()
	r.locked(func() { exit.Listened = len(c.ports) > 0 })
	c.kill(instance)
	c.noteExit(exit)
	return exit
}

// stopGrace returns how long the run waits for a worker that cannot be stopped.
func (r *run) stopGrace() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.setting.Locks.StopGraceIn(&r.Trace)
}

// canStop reports whether a worker neither waits for its turn nor is in a critical section.
func (r *run) canStop(worker int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.scheduler.Load().isHolding(worker) && r.setting.Locks.CanStop(&r.Trace, worker, r.now())
}
