package app

import (
	"slices"
	"time"
)

// Profile is what runs without faults have shown about an application.
type Profile struct {
	// Locks are by the pattern of their key.
	Locks map[string]Lock
	// Files are the data files that are written outside the run's directory.
	Files []string
	// Began is the time from [Epoch] to the start of the first worker.
	Began time.Duration
	// Duration is how long one worker alone is active.
	Duration time.Duration
	// Endless is true if a worker runs until it is stopped.
	Endless bool
	// Guarded are the sites of the writes that are made while a lock is held.
	Guarded map[string]bool
	// Work is the number of writes and lines of one worker alone.
	Work int
	// Needed is the number of workers that must do their work for the invariant to hold, and
	// Undone its [Trace.Verbatim] if none does.
	Needed int
	Undone string
	// Commands is the number of a service's request commands.
	Commands int `json:",omitempty"`
	// WorksAfterResponse is true if a handler does. Silence, if not 0, is how long a run waits for such work.
	WorksAfterResponse bool          `json:",omitempty"`
	Silence            time.Duration `json:",omitempty"`
}

// Lock describes how a lock is used.
type Lock struct {
	// TTL is 0 without an expiry.
	TTL time.Duration
	// Released is false for a key that is left to expire, such as the marker of a job that has run.
	Released bool
	Renewed  bool
	// HandedOver is true if one worker releases what another has acquired.
	HandedOver bool
	// Invalidated is true if other workers delete it without a fault, as they would a cache entry.
	Invalidated bool
	// Servers are those that have granted it, as in [Event].
	Servers []string `json:",omitempty"`
	Quorum  Quorum
}

// learn adds what a run without faults shows.
func (p *Profile) learn(t *Trace) {
	p.Began = t.Began
	if t.Served {
		p.WorksAfterResponse = p.WorksAfterResponse || t.worksAfterResponse()
	}
	if t.Unattributed {
		return
	}
	if slices.ContainsFunc(t.Accesses, func(a Access) bool { return a.Server != "" }) {
		p.learnServers(t)
	}
	l := findLocks(t, p.Locks)
	for _, h := range l.holds {
		lock := p.Locks[keyPattern(h.key)]
		triesToRelease := l.afterLoss(t, h, func(i int) bool { return l.requests[i] == h.key && !sameSite(t, i, h.acquire) }) >= 0
		lock.TTL = max(lock.TTL, h.ttl)
		lock.Released = lock.Released || h.how == released || h.how == expired && triesToRelease
		lock.Renewed = lock.Renewed || len(h.leases) > 1 && h.how != expired && h.leases[1].from-h.from > h.ttl/10
		lock.HandedOver = lock.HandedOver || h.how == deleted && t.Broken == "" && t.Exits[h.worker-1].At < h.to
		lock.Invalidated = lock.Invalidated || h.how == deleted
		p.Locks[keyPattern(h.key)] = lock
	}
	for i := range t.Events {
		if t.Events[i].Write && l.isWork(t, i) && len(l.heldAt(t, i)) > 0 {
			p.Guarded[t.Events[i].site()] = true
		}
	}
	for _, file := range t.Files {
		if !slices.Contains(p.Files, file) {
			p.Files = append(p.Files, file)
		}
	}
}

func sameSite(t *Trace, a, b int) bool { return pattern(t.Events[a].Text) == pattern(t.Events[b].Text) }

// work counts a worker's writes, or its lines if it writes nothing.
func (l *locks) work(t *Trace, worker int) int {
	var writes, lines int
	for i, e := range t.Events {
		switch {
		case e.Worker != worker || e.At < 0:
		case e.Kind == Output:
			lines++
		case l.isWork(t, i):
			writes++
		}
	}
	if writes == 0 && !slices.ContainsFunc(t.Events, func(e Event) bool { return e.Write && e.Kind != "redis" }) && t.Exits[worker-1].Status == 0 {
		return min(lines, len(slices.DeleteFunc(slices.Clone(l.holds), func(h *hold) bool { return h.worker != worker })))
	}
	return writes
}

// defaultTTL is assumed of a lock that has no expiry on the server.
const defaultTTL = 10 * time.Second

// ttl returns the longest lease of the locks that are released, or else of any lock.
func (p *Profile) ttl() time.Duration {
	var released, longest time.Duration
	for _, l := range p.Locks {
		longest = max(longest, l.TTL)
		if l.Released {
			released = max(released, l.TTL)
		}
	}
	switch {
	case released > 0:
		return released
	case longest > 0:
		return longest
	}
	return defaultTTL
}
