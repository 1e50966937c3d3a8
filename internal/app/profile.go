package app

import (
	"slices"
	"time"
)

// Profile is what runs without faults have shown about an application.
type Profile struct {
	// Locks are by the pattern of their key.
	Locks map[string]Lock
	// Others are the keys that are set like locks, but are none. Declared, if not empty, has the user's patterns of all locks.
	Others   map[string]Other `json:",omitempty"`
	Declared []string         `json:",omitempty"`
	// Files are the data files that are written outside the run's directory.
	Files []string
	// Constants are numbers that the program uses. They are left as they are if a worker's process ID equals one.
	Constants []int `json:",omitempty"`
	// Began is the time from [Epoch] to the start of the first worker.
	Began time.Duration
	// Duration is how long one worker alone is active.
	Duration time.Duration
	// Fenced is true if the data is meant to refuse the writes of a former holder.
	Fenced bool `json:",omitempty"`
	// Endless is true if a worker runs until it is stopped.
	Endless bool
	// Guarded are the sites of the writes and lines that come while a lock is held. Unguarded are
	// those that come without one in a run that passes, and Repeatable those of several workers there.
	Guarded, Unguarded, Repeatable map[string]bool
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
	// Releases counts the holds that were released. Recurrences counts those that were left to
	// expire, after which the key was set again by the same worker or without harm.
	Releases, Recurrences int
	// Exclusive is true if it has refused a worker, and Shared if it has had several holders at once.
	Exclusive, Shared bool
	// Proven is true if it has been used as only a lock is.
	Proven bool
	// Persists is true if it is left without a TTL.
	Persists bool
	// Servers are those that have granted it, as in [Event].
	Servers []string `json:",omitempty"`
	Quorum  Quorum
}

// isLease reports whether holders rely on the lock until they give it up.
func (l Lock) isLease() bool { return l.Renewed || l.Released && !l.isThrottle() }

func (l Lock) isThrottle() bool {
	return !l.Renewed && l.Recurrences > 0 && l.Releases <= 3*l.Recurrences
}

// Other describes a key that is no lock.
type Other struct {
	Role Role
	// Exclusive is true if it is set with NX.
	Exclusive bool
}

func newProfile(declared []string) Profile {
	return Profile{Locks: map[string]Lock{}, Declared: declared, Guarded: map[string]bool{}, Unguarded: map[string]bool{}, Repeatable: map[string]bool{}}
}

func (p *Profile) isOther(key string) bool {
	return len(p.Others) > 0 && p.Others[keyPattern(key)].Role != ""
}

// learn adds what a run without faults shows, apart from locks.
func (p *Profile) learn(t *Trace) {
	p.Began = t.Began
	if t.Served {
		p.WorksAfterResponse = p.WorksAfterResponse || t.worksAfterResponse()
	}
	for _, file := range t.Files {
		if !slices.Contains(p.Files, file) && !t.Unattributed {
			p.Files = append(p.Files, file)
		}
	}
}

func (p *Profile) learnLocks(t *Trace) {
	if slices.ContainsFunc(t.Accesses, func(a Access) bool { return a.Server != "" }) {
		p.learnServers(t)
	}
	l := findLocks(t, p)
	for _, h := range l.holds {
		lock := p.Locks[keyPattern(h.key)]
		overdue := (h.how == expired || h.how == deleted) && l.asksAfterLoss(t, h)
		recurs := h.how == expired && !overdue && slices.ContainsFunc(l.holds, func(o *hold) bool {
			return o.sameLock(h) && o.from >= h.to && (o.worker == h.worker || p.Endless && t.Broken == "")
		})
		lock.TTL = max(lock.TTL, h.ttl)
		lock.Released = lock.Released || h.how == released || overdue || len(p.Declared) > 0
		lock.Renewed = lock.Renewed || h.isRenewed() && h.how != expired
		if recurs && !h.isRenewed() && len(p.Declared) == 0 {
			lock.Recurrences++
		} else if h.how == released {
			lock.Releases++
		}
		lock.HandedOver = lock.HandedOver || h.how == deleted && t.Broken == "" && t.Exits[h.worker-1].At < h.to
		lock.Shared = lock.Shared || h.shared
		lock.Persists = lock.Persists || h.how == stillHeld && h.persists
		lock.Exclusive = lock.Exclusive || slices.ContainsFunc(l.refused, func(i int) bool { return l.requests[i] == h.key && t.Events[i].Write })
		lock.Proven = lock.Proven || h.isReleasedByScript(t) || l.keepsOut(t, h)
		p.Locks[keyPattern(h.key)] = lock
	}
}

func (p *Profile) learnGuarded(t *Trace) {
	v, workers := examine(t, p).withDatabaseLocks(), map[string]int{}
	for i := range t.Events {
		e := &t.Events[i]
		if !e.Write && e.Kind != Output || !v.isWork(t, i) {
			continue
		}
		held := len(v.heldAt(t, i)) > 0
		if held {
			p.Guarded[e.site()] = true
		} else if t.Broken == "" {
			p.Unguarded[e.site()] = true
		}
		if other := workers[e.site()]; e.Write && t.Broken == "" && other != 0 && other != e.Worker {
			p.Repeatable[e.site()] = true
		}
		workers[e.site()] = e.Worker
	}
}

func sameSite(t *Trace, a, b int) bool {
	return pattern(t.Events[a].textAsEval()) == pattern(t.Events[b].textAsEval())
}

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
