package runner

import (
	"bytes"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A probe is a fresh worker that starts long after the others have ended.

// probe runs a probe from a start time for at most a duration. It gets the request command of a worker.
func (r *run) probe(start, duration time.Duration, like int) {
	c := r.addWorker()
	if !r.isService() {
		exit := r.work(c, start, start+duration)
		r.locked(func() { r.Exits = append(r.Exits, exit) })
		return
	}
	time.Sleep(start - r.now())
	alone := plan.Plan{Starts: []time.Duration{0}, Stop: duration, Commands: []int{r.plan.Command(like - 1)}}
	_ = r.serve([]*Client{c}, alone) // the trace shows that a replica did not get to its request
}

// probeRecovery runs the probes of [plan.Plan.Probe]. Each has the time to wait for a lease, and then for as long as
// a program may watch a lock before it takes it for abandoned.
func (r *run) probeRecovery() {
	duration := r.setting.Duration + min(r.setting.Locks.Lease(), plan.MaxDelay) + plan.MaxDelay
	starts := []time.Duration{r.plan.Probe, r.plan.Probe + duration + plan.ProbeInterval}
	if r.Experiment.BriefProbe {
		starts, duration = starts[:1], r.setting.Duration
	}
	for _, start := range starts {
		if r.setting.Workload == trace.Endless {
			r.refill(start - commandTimeout)
		}
		r.probe(start, duration, 1)
	}
}

// refill repeats the setup at a time, because the earlier workers may have emptied a queue. If the setup fails, it
// does so in the run that sets the goal too.
func (r *run) refill(at time.Duration) {
	if r.app.Setup == nil {
		return
	}
	time.Sleep(at - r.now())
	r.record(note(0, 0, "the setup runs again"))
	r.refills.Store(true)
	defer r.refills.Store(false)
	r.command(r.app.Setup)
}

// sparePools returns the bytes of a command's request for the server. A repeated setup fills decoys in place of the
// pools, because it would otherwise replace a permit that a fault has lost.
func (r *run) sparePools(request []byte) []byte {
	if !r.refills.Load() {
		return request
	}
	for _, name := range r.setting.Pools {
		request = bytes.ReplaceAll(request, bulkString(name), bulkString(decoyOf(name)))
	}
	return request
}

// probeLeftBehind runs a probe an hour later if a lock without a TTL was left held. Some locks store their
// expiry in the value, so a lock is proven stuck only if it refuses the probe.
func (r *run) probeLeftBehind() {
	if holder, needed := r.planProbe(); needed {
		r.probe(r.now()+time.Hour, r.setting.Duration+10*time.Second, holder)
	}
}

// planProbe sets [trace.Trace.Probe] if a probe is needed, and returns the worker that left the lock behind.
func (r *run) planProbe() (holder int, needed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Unknown != "" {
		return 0, false
	}
	acquire, ok := r.setting.Locks.LeftBehind(&r.Trace)
	if !ok {
		return 0, false
	}
	r.Probe = trace.Probe{Worker: len(r.clients) + 1, Acquire: acquire}
	return r.Events[acquire].Worker, true
}
