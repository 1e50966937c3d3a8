package runner

import (
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A probe is a fresh worker that starts long after the others have ended.

// maxProbes bounds the probes of a run.
const maxProbes = 10

// probeTimes returns when the probes of [plan.Plan.Probe] start, and how long they run. Each has the time to wait for
// a lease, and then for as long as a program may watch a lock before it takes it for abandoned.
func probeTimes(p plan.Plan, s *Setting) (starts []time.Duration, duration time.Duration) {
	duration = s.Duration
	if s.Workload.IsPipeline() { // the work may have to wait for the round of a scheduler
		duration = p.Stop
	}
	switch {
	case p.Probe == 0:
		return nil, 0
	case s.Experiment.BriefProbe:
		return []time.Duration{p.Probe}, duration
	}
	duration += min(s.Locks.Lease(), plan.MaxDelay) + plan.MaxDelay
	return []time.Duration{p.Probe, p.Probe + duration + plan.ProbeInterval}, duration
}

// fitsProbe reports whether a further probe has worker numbers. The caller holds the mutex.
func (r *run) fitsProbe() bool { return r.NextProbe(len(r.clients)+1) <= commandNumber }

// runProbe runs one replica of each program from a start time for at most a duration, with the request of a worker.
func (r *run) runProbe(start, duration time.Duration, like int) {
	var fits bool
	r.locked(func() { fits = r.fitsProbe() })
	if !fits {
		if r.Probed {
			r.setUnknown("the run has too many replicas for its probes")
		}
		return
	}
	s := &stage{run: r, begin: start, first: len(r.workers()) + 1}
	s.script = plan.Plan{
		Starts: []time.Duration{0}, Stop: duration, Programs: r.plan.Programs.Minimal(), Commands: r.plan.Commands,
		ColdStart: r.plan.ColdStart || r.Probed, // what the fault has left may keep a replica from starting
	}
	for _, replica := range s.script.Programs.Replicas() {
		r.addReplica(replica)
	}
	if len(s.members()) == 0 {
		r.addWorker()
		s.script.Commands = []int{r.plan.Command(like - 1)}
	}
	_ = s.execute() // the trace shows that a replica did not get to its request
}

func (r *run) probeRecovery() {
	starts, duration := probeTimes(r.plan, r.setting)
	for i, start := range starts {
		r.refill(start - commandTimeout)
		if r.Experiment.LogsIn {
			_, lock := r.leftBehind()
			start = r.logIn(start, lock.Objects...)
		}
		if i == 0 {
			r.runProbe(start, duration, 1)
		} else {
			r.probeWhileDataChanges(start, duration, 1, func() bool { return true })
		}
	}
}

// probeLeftBehind runs a probe an hour later if a lock without a TTL was left held. Some locks store their
// expiry in the value, so a lock is proven stuck only if it refuses the probe.
func (r *run) probeLeftBehind() {
	acquire, lock := r.leftBehind()
	if acquire < 0 {
		return
	}
	probe := len(r.workers()) + 1
	r.locked(func() { r.Probe = trace.Probe{Worker: probe, Acquire: acquire} })
	isStillHeld := func() bool {
		held, _ := r.leftBehind()
		return held == acquire
	}
	start, duration := r.now()+trace.ProbeDelay, r.setting.Duration+10*time.Second
	r.refill(start-commandTimeout, lock.Objects...)
	r.probeWhileDataChanges(start, duration, lock.Worker, isStillHeld)
	if r.app.Prepare != nil && !r.hasAsked(probe, lock) && isStillHeld() {
		r.probeWhileDataChanges(r.logIn(r.now(), lock.Objects...), duration, lock.Worker, isStillHeld)
	}
}

// probeWhileDataChanges runs a probe that gets the request command of a worker. A program may count its refusals, and
// take a lock for abandoned after some of them. So if the probe asks for a lock that was left behind and changes any
// data, another probe follows, provided that it is needed. The gaps double, to suit both a counter that expires and
// a program that watches the lock for some time.
//
//	w1  acquires, crashes
//	w2  an hour later      refused, counts 1
//	w3  a minute later     refused, counts 2
//	w4  two minutes later  takes the lock over
func (r *run) probeWhileDataChanges(start, duration time.Duration, like int, isNeeded func() bool) {
	for gap := time.Minute; ; gap *= 2 {
		_, lock := r.leftBehind()
		before, probe := r.contents(), len(r.workers())+1
		r.runProbe(start, duration, like)
		if !r.mayMakeProgress(probe, lock, before) || !isNeeded() {
			return
		}
		start = r.now() + gap
		r.refill(start-commandTimeout, lock.Objects...)
	}
}

// mayMakeProgress reports whether a probe has asked for a lock and has changed data, and the run has room for
// another probe.
func (r *run) mayMakeProgress(probe int, lock trace.Event, before map[keyID]string) bool {
	after, asks := r.contents(), r.hasAsked(probe, lock)
	r.mu.Lock()
	defer r.mu.Unlock()
	hasRoom := probe < r.Workers+maxProbes && r.fitsProbe() && len(r.Events) < trace.MaxEvents/2
	isLock := func(name string) bool { return slices.Contains(lock.Objects, name) }
	writesElsewhere := r.Any(func(e *trace.Event) bool { return e.Worker >= probe && e.Write && e.Kind != trace.Redis })
	// A key that has only expired is no change.
	maps.DeleteFunc(before, func(id keyID, _ string) bool { return after[id] == "" && !isLock(id.name) })
	return hasRoom && asks && (writesElsewhere || !maps.Equal(before, after))
}

// contents returns what the keys of the simulated servers hold.
func (r *run) contents() map[keyID]string {
	all := map[keyID]string{}
	for _, m := range r.models {
		contents, _ := m.Contents() // a stream counts only by its existence
		for name, content := range contents {
			all[keyID{m.address, name}] = content
		}
	}
	return all
}

// leftBehind returns the request that has acquired a lock which may stay held for ever, with its index. The index is
// -1 if there is none, or if the run proves nothing.
func (r *run) leftBehind() (int, trace.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Unknown != "" {
		return -1, trace.Event{}
	}
	acquire, ok := r.setting.Locks.LeftBehind(&r.Trace)
	if !ok {
		return -1, trace.Event{}
	}
	return acquire, r.Events[acquire]
}
