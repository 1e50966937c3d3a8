package app

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Role is what a key is used for.
type Role string

// The roles of keys that are set like a lock. Any other key is data.
const (
	Lease     Role = "lease"        // its holder releases or renews it
	Marker    Role = "marker"       // it is left to expire
	Throttle  Role = "throttle"     // it is left to expire, and then set again
	Cache     Role = "cache entry"  // it is set after a miss and a read of something else
	Heartbeat Role = "heartbeat"    // one worker keeps it alive, and no other asks for it
	Idle      Role = "housekeeping" // it is released at once, and guards no work
	Status    Role = "status"       // it is set without a condition and deleted, beside a real lock
	Data      Role = "data"         // it is created with NX and without a TTL, and then changed but never deleted
)

// keyUsage counts how the runs without faults use the keys of one pattern.
type keyUsage struct {
	holds, released, quick, idle, filled int
	// exclusive is true if one was set with NX, and wanted if a second worker tried to set one.
	exclusive, wanted bool
	// conditional is true if one was set with NX or in a script.
	conditional bool
	// changed is true if a plain command has changed one that had no TTL, and removed if one has ceased to exist.
	changed, removed bool
	// example is one of them, without secrets.
	example string
}

// classifier finds the roles of keys from their use, and never from their names.
type classifier struct {
	// candidates takes every key that is set like a lock for one.
	candidates Profile
	usage      map[string]*keyUsage
	// inDatabase is true if the program takes a lock of a database.
	inDatabase bool
	runs       []*Trace
}

// learn adds a run without faults to a profile.
func (c *classifier) learn(p *Profile, t *Trace) {
	known := len(c.candidates.Locks)
	p.learn(t)
	if t.Unattributed {
		return
	}
	c.runs = append(c.runs, t)
	c.candidates.Endless = p.Endless
	c.candidates.learnLocks(t)
	c.count(examine(t, &c.candidates))
	runs, others := c.runs[len(c.runs)-1:], c.others()
	sameRole := func(a, b Other) bool { return a.Role == b.Role }
	if !maps.EqualFunc(others, p.Others, sameRole) || known != len(c.candidates.Locks) {
		runs, p.Guarded, p.Unguarded = c.runs, map[string]bool{}, map[string]bool{}
	}
	p.Others, p.Locks = others, maps.Clone(c.candidates.Locks)
	maps.DeleteFunc(p.Locks, func(key string, _ Lock) bool { return others[key].Role != "" })
	for _, t := range runs {
		p.learnGuarded(t)
	}
}

func (c *classifier) count(v evidence) {
	c.inDatabase = c.inDatabase || len(v.databaseHolds()) > 0
	exclusive := map[int][]string{} // by event, the keys that it sets with NX
	for _, a := range v.Accesses {
		if a.Exclusive {
			exclusive[a.Event] = append(exclusive[a.Event], a.Key)
		}
	}
	for _, h := range v.holds {
		u := cmp.Or(c.usage[keyPattern(h.key)], &keyUsage{example: v.shown(h.key)})
		c.usage[keyPattern(h.key)] = u
		u.holds++
		if h.how == released {
			u.released++
		}
		if h.isQuick() {
			u.quick++
		}
		if v.guardsNothing(h) {
			u.idle++
		}
		if v.fillsCache(h) {
			u.filled++
		}
		u.exclusive = u.exclusive || slices.Contains(exclusive[h.acquire], h.key)
		u.conditional = u.conditional || u.exclusive || strings.Contains(v.Events[h.acquire].Text, "EVAL")
	}
	for _, i := range v.refused {
		if u := c.usage[keyPattern(v.requests[i])]; u != nil && v.Events[i].Write {
			u.wanted = true
		}
	}
	c.countChanges(v)
}

func (c *classifier) countChanges(v evidence) {
	exists := map[keyID]bool{}
	for _, a := range v.Accesses {
		existed := exists[a.id()]
		exists[a.id()] = a.PTTL != -2
		if u := c.usage[keyPattern(a.Key)]; u != nil && existed {
			isPlainWrite := !a.Exclusive && !readOnly.MatchString(a.Cmd) && !strings.HasPrefix(a.Cmd, "EVAL")
			u.changed = u.changed || a.Event >= 0 && a.PTTL == -1 && isPlainWrite
			u.removed = u.removed || a.PTTL == -2
		}
	}
}

func (h *hold) isQuick() bool { return h.how == released && h.to-h.from <= noticeableDelay }

// guardsNothing reports whether a holder releases at once, and meanwhile at most reads from Redis.
func (v evidence) guardsNothing(h *hold) bool {
	if !h.isQuick() {
		return false
	}
	for i := h.acquire + 1; i < h.end; i++ {
		e := &v.Events[i]
		if e.Worker == h.worker && v.requests[i] != h.key && (e.Write || e.Kind != "redis") {
			return false
		}
	}
	return true
}

// fillsCache reports whether a worker has missed the key, and has since only read other data.
func (v evidence) fillsCache(h *hold) bool {
	reads := 0
	for i := h.acquire - 1; i >= max(0, h.acquire-maxPipeline); i-- {
		switch e := &v.Events[i]; {
		case e.Worker != h.worker, e.Kind == Note:
		case e.Write || e.Kind == Output:
			return false
		case v.requests[i] == h.key:
			return reads > 0 && strings.HasPrefix(e.Text, "GET ")
		default:
			reads++
		}
	}
	return false
}

func (c *classifier) role(key string) Role {
	role := c.ownRole(key)
	for other, u := range c.usage {
		if role == Lease && len(c.candidates.Declared) == 0 && !c.usage[key].conditional && u.conditional && c.ownRole(other) == Lease {
			return Status
		}
	}
	return role
}

// ownRole does not look at the other keys.
func (c *classifier) ownRole(key string) Role {
	lock, u := c.candidates.Locks[key], c.usage[key]
	switch {
	case len(c.candidates.Declared) > 0:
		return Lease
	case u.exclusive && u.changed && !u.removed && lock.TTL == 0:
		return Data
	case u.filled > 0 && u.filled == u.holds && (u.released < u.holds || !u.exclusive):
		return Cache
	// In a program that ends, it is usual that all holders but the first find nothing to do.
	case u.idle == u.holds, u.idle*2 > u.holds && c.candidates.Endless, u.idle > 0 && u.quick == u.holds && !u.exclusive && !u.wanted:
		return Idle
	case lock.Renewed && !u.wanted && !u.exclusive && u.released == 0:
		return Heartbeat
	case lock.isLease():
		return Lease
	case lock.isThrottle():
		return Throttle
	}
	return Marker
}

// others returns the keys that are not taken for locks. A program that has no better lock is
// tested with what it has.
func (c *classifier) others() map[string]Other {
	hasLease, hasMarker := c.inDatabase, false
	for key := range c.usage {
		hasLease = hasLease || c.role(key) == Lease
		hasMarker = hasMarker || c.role(key) == Marker || c.role(key) == Throttle
	}
	others := map[string]Other{}
	for key, u := range c.usage {
		role := c.role(key)
		isMinor := role == Throttle || role == Heartbeat || role == Status || role == Marker && !u.exclusive
		if isMinor && hasLease || (role == Idle || role == Cache || role == Data) && (hasLease || hasMarker) {
			others[key] = Other{role, u.exclusive}
		}
	}
	return others
}

// hasExpiringKeys reports whether a key that is set like a lock is meant to expire.
func (c *classifier) hasExpiringKeys() bool {
	for key := range c.usage {
		if role := c.role(key); role != Lease && role != Idle && role != Data {
			return true
		}
	}
	return false
}

// describe lists the keys that a profile takes for locks, and the others, each with its role.
func (c *classifier) describe(p *Profile) (locks, others []string) {
	for _, key := range slices.Sorted(maps.Keys(c.usage)) {
		name, role := shorten(c.usage[key].example, maxRequest), c.role(key)
		_, isLock := p.Locks[key]
		if role != Lease && (!isLock || role == Marker || role == Throttle) {
			name = fmt.Sprintf("%s (%s)", name, role)
		}
		if isLock {
			locks = append(locks, name)
		} else {
			others = append(others, name)
		}
	}
	if c.inDatabase {
		locks = append(locks, "a lock in the database")
	}
	return locks, others
}

// lockKeys returns the keys that are set like locks: those that a worker creates with NX, or with
// a TTL in a script, or as a string that it deletes again, and those that match a known pattern.
func lockKeys(t *Trace, p *Profile) map[keyID]bool {
	if len(p.Declared) > 0 {
		return declaredKeys(t, p.Declared)
	}
	keys, exists, creator := map[keyID]bool{}, map[keyID]bool{}, map[keyID]int{}
	isKnown := func(a Access) bool {
		lock, ok := p.Locks[keyPattern(a.Key)]
		return ok && (lock.Servers == nil || slices.Contains(lock.Servers, a.Server)) // a cache may use the same names
	}
	for _, a := range t.Accesses {
		created, removed := !exists[a.id()] && a.PTTL != -2, exists[a.id()] && a.PTTL == -2
		exists[a.id()] = a.PTTL != -2
		if a.Event < 0 || keys[a.id()] {
			continue
		}
		switch worker := t.Events[a.Event].Worker; {
		case created && (a.Exclusive || isKnown(a) || strings.HasPrefix(a.Cmd, "EVAL") && a.PTTL > 0 && len(a.Tokens) > 0):
			keys[a.id()] = true
		case created && slices.Contains([]string{"SET", "SETEX", "PSETEX", "GETSET", "INCR", "INCRBY"}, a.Cmd):
			creator[a.id()] = worker
		case removed && creator[a.id()] == worker:
			keys[a.id()] = true
		}
	}
	addScriptedLocks(t, keys)
	return keys
}

// declaredKeys returns the keys that match a pattern, in which * stands for any text and ? for one character.
func declaredKeys(t *Trace, patterns []string) map[keyID]bool {
	var quoted []string
	for _, p := range patterns {
		quoted = append(quoted, strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(strings.ToValidUTF8(p, "?"))))
	}
	keys, declared := map[keyID]bool{}, regexp.MustCompile("(?s)^(?:"+strings.Join(quoted, "|")+")$")
	for _, a := range t.Accesses {
		keys[a.id()] = declared.MatchString(databaseSuffix.ReplaceAllString(a.Key, ""))
	}
	return keys
}

// addScriptedLocks adds the keys that a script creates without a TTL. Queues do that too, so the script
// must answer yes to one worker and no to another, and the first must delete the key.
func addScriptedLocks(t *Trace, keys map[keyID]bool) {
	exists, granted, refused := map[keyID]bool{}, map[keyID]*Event{}, map[keyID]bool{}
	for _, a := range t.Accesses {
		id, existed := a.id(), exists[a.id()]
		exists[id] = a.PTTL != -2
		if a.Event < 0 {
			continue
		}
		switch e, grant := &t.Events[a.Event], granted[id]; {
		case !existed && a.PTTL == -1 && len(a.Tokens) == 1 && strings.HasPrefix(a.Cmd, "EVAL") && (e.Reply == "OK" || e.Reply == "1"):
			granted[id], refused[id] = e, false
		case grant == nil:
		case !exists[id]:
			keys[id], granted[id] = keys[id] || refused[id] && e.Worker == grant.Worker, nil
		case e.Worker != grant.Worker && (e.Reply == "0" || e.Reply == "nil") && pattern(requestText(e)) == pattern(requestText(grant)):
			refused[id] = true
		}
	}
}
