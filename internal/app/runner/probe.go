package runner

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A probe is a fresh worker that starts long after the others have ended.

// probeTimes returns when the probes of [plan.Plan.Probe] start, and how long they run. Each has the time to wait for
// a lease, and then for as long as a program may watch a lock before it takes it for abandoned.
func probeTimes(p plan.Plan, s *Setting) (starts []time.Duration, duration time.Duration) {
	switch {
	case p.Probe == 0:
		return nil, 0
	case s.Experiment.BriefProbe:
		return []time.Duration{p.Probe}, s.Duration
	}
	duration = s.Duration + min(s.Locks.Lease(), plan.MaxDelay) + plan.MaxDelay
	return []time.Duration{p.Probe, p.Probe + duration + plan.ProbeInterval}, duration
}

func (r *run) probeRecovery() {
	starts, duration := probeTimes(r.plan, r.setting)
	for _, start := range starts {
		r.refill(start - commandTimeout)
		r.workload().runProbe(r.addWorker(), start, duration, 1)
	}
}

// probeLeftBehind runs a probe an hour later if a lock without a TTL was left held. Some locks store their
// expiry in the value, so a lock is proven stuck only if it refuses the probe.
func (r *run) probeLeftBehind() {
	if acquire, needed := r.planProbe(); needed {
		start := r.now() + time.Hour
		r.refill(start-commandTimeout, acquire.Objects...)
		r.workload().runProbe(r.addWorker(), start, r.setting.Duration+10*time.Second, acquire.Worker)
	}
}

// planProbe sets [trace.Trace.Probe] if a probe is needed, and returns the request that has taken the lock.
func (r *run) planProbe() (_ trace.Event, needed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Unknown != "" {
		return trace.Event{}, false
	}
	acquire, ok := r.setting.Locks.LeftBehind(&r.Trace)
	if !ok {
		return trace.Event{}, false
	}
	r.Probe = trace.Probe{Worker: len(r.clients) + 1, Acquire: acquire}
	return r.Events[acquire], true
}
