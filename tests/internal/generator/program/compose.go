package program

import (
	"cmp"
	"strings"
)

// compose returns the lock that valid parts describe.
func (p Parts) compose() lock {
	var l lock
	if p.Time == inTTL {
		l = p.expiringLock()
	} else {
		l = p.timedLock()
	}
	l.parts = p
	l.racy = l.acquire
	l.watches, l.lacksToken = p.Atomic == byWatch, p.Owner == nowhere
	l.usesClientClock = p.timeName() != "left" && p.Meaning != untilServer
	switch {
	case p.Meaning == untilServer:
		l.racy = Step{}
	case p.Atomic == byGetSet:
		l.acquire, l.takeOver = succeeds("SETNX $key $value"), takeOverWithGetSet
	case p.Atomic == byCommand && p.Time == inScore:
		l.acquire = Step{First: removeExpired + "$bound", Test: "ZADD $key NX $time orders", Want: "1"}
	case p.Atomic == byCommand:
		e := expiries[p.Meaning]
		l.acquire = Step{Test: "SET $key $value NX " + e.option, Want: "OK"}
		l.forever = succeeds("SETNX $key $value")
		l.split = l.forever.then(l.prolong)
	}
	return l
}

// takeOverWithGetSet replaces an expired value, as in the old recipe for SETNX.
func takeOverWithGetSet(t *thread) (bool, error) {
	seen, err := t.do("GET $key")
	hasExpired := seen != "" && t.lock.racy.Accepts(seen, t.vars)
	if !hasExpired {
		return false, err
	}
	old, err := t.do("GETSET $key $value")
	return err == nil && (old == seen || old == ""), err
}

// owner has the requests for one place of the owner.
type owner struct {
	// put stores the owner, and vacate replaces it with nobody.
	put, vacate  string
	isFree, owns Step
	// leave, if it has a test, is a single command that removes only the caller.
	leave Step
	// keys are the keys that the owner needs, if those are not just $key.
	keys string
	// forever, undo and seed, if set, take the place of the usual fields of a [lock].
	forever    Step
	undo, seed string
}

var (
	isFree     = Step{Test: "EXISTS $key", Want: "0"}
	claimOwner = succeeds("HSETNX $key owner $token")
)

var owners = map[string]owner{
	inValue: {
		put: "SET $key $value", vacate: "SET $key $left", isFree: isFree, owns: Step{Test: "GET $key", Want: "$token"},
	},
	inDocument: {
		put: "SET $key $value", vacate: "SET $key $left", isFree: isFree,
		owns: Step{Test: "GET $key", Member: "owner", Want: "$token"},
	},
	inField: {
		put: "HSET $key owner $token", vacate: "HSET $key owner $left", isFree: isFree,
		owns: Step{Test: "HGET $key owner", Want: "$token"}, forever: claimOwner,
	},
	// The field counts the holds, as with Redisson.
	inFieldName: {put: "HINCRBY $key $token 1", isFree: isFree, owns: succeeds("HEXISTS $key $token")},
	// Without an expiry, the list has a permit that the holder pops.
	inList: {
		put: "RPUSH $key $value", isFree: Step{Test: "LLEN $key", Want: "0"},
		owns: Step{Test: "LINDEX $key 0", Want: "$token"}, leave: succeeds("LREM $key 0 $token"),
		forever: Step{Test: "LPOP $key", Is: Present}, undo: "RPUSH $key permit", seed: "RPUSH $key permit",
	},
	inSet: {
		put: "SADD $key $token", isFree: Step{Test: "SCARD $key", Want: "0"},
		owns: succeeds("SISMEMBER $key $token"), leave: succeeds("SREM $key $token"),
		forever: succeeds("SADD $key orders"), undo: "SREM $key orders",
	},
	inSortedSet: {
		put: "ZADD $key $now $token", isFree: Step{Test: "ZCARD $key", Want: "0"},
		owns: Step{Test: "ZSCORE $key $token", Is: Present}, leave: succeeds("ZREM $key $token"),
	},
	inSecondKey: {
		put: "SET $key2 $token;SET $key 1", isFree: isFree, owns: Step{Test: "GET $key2", Want: "$token"},
		keys: "$key2 $key",
	},
	inKeyName: {
		put: "SET $keyown 1", isFree: Step{Test: "KEYS $holders", Is: Absent}, owns: succeeds("EXISTS $keyown"),
		leave: succeeds("DEL $keyown"), keys: "$keyown",
	},
}

// expiry is a way to set a TTL, as an option of SET and as a command for the key "@".
type expiry struct{ option, command string }

var expiries = map[string]expiry{
	leftMillis:   {"PX $ttl", "PEXPIRE @ $ttl"},
	leftSeconds:  {"EX $seconds", "EXPIRE @ $seconds"},
	untilMillis:  {"PXAT $end", "PEXPIREAT @ $end"},
	untilSeconds: {"EXAT $endsecond", "EXPIREAT @ $endsecond"},
}

// forEachKey repeats a command for keys that are separated by spaces.
func forEachKey(command, keys string) string {
	var commands []string
	for key := range strings.FieldsSeq(keys) {
		commands = append(commands, strings.Replace(command, "@", key, 1))
	}
	return strings.Join(commands, ";")
}

// expiringLock has keys of its own, which Redis deletes at the end of the lease.
func (p Parts) expiringLock() lock {
	o, e := owners[p.Owner], expiries[p.Meaning]
	keys := cmp.Or(o.keys, "$key")
	extend := forEachKey(e.command, keys)
	take := o.put + ";" + extend
	if strings.HasPrefix(o.put, "SET ") {
		take = strings.ReplaceAll(o.put, ";", " "+e.option+";") + " " + e.option
	}
	l := lock{owns: o.owns, renew: o.owns.then(extend), remove: "DEL " + keys, prolong: extend}
	switch {
	case p.Release == leavesZero:
		l.remove = forEachKey("PEXPIRE @ 0", keys)
	case p.vacates():
		l.remove = o.vacate
		o.isFree = Step{Test: o.owns.Test, Member: o.owns.Member, Is: Absent, Vacant: "$vacant"}
	}
	l.acquire, l.release = o.isFree.then(take), o.owns.then(l.remove)
	l.forever, l.undo = o.isFree.then(o.put), l.remove
	if p.Release == deletes {
		l.release = cmp.Or(o.leave, l.release)
		l.forever, l.undo, l.seed = cmp.Or(o.forever, l.forever), cmp.Or(o.undo, l.undo), o.seed
	}
	switch {
	case p.Owner == inField && !p.vacates():
		l.split = claimOwner.then(extend)
	case p.Owner == inFieldName:
		l.release.Then = "HINCRBY $key $token -1;" + l.remove
	case p.Owner == inKeyName: // no request can name the key of another holder
		l.remove, l.prolong = "", ""
	}
	return l
}

// layout has the requests for a stored time and its owner.
type layout struct {
	// read returns the time. store changes it, and take also stores the owner, if store does not.
	read, store, take string
	owns              Step
	// remove deletes both, and vacate replaces the owner with nobody.
	remove, vacate string
}

const removeExpired = "ZREMRANGEBYSCORE $key -inf "

func (p Parts) layout() layout {
	o := owners[p.Owner]
	y := layout{owns: o.owns, remove: deleteKey}
	switch p.Time {
	case inValue:
		y.read, y.store, y.vacate = "GET $key", "SET $key $value", "SET $key $left"
		switch p.Owner {
		case inSecondKey:
			y.store, y.take = "SET $key $time", "SET $key $time;SET $key2 $token"
			y.remove, y.vacate = "DEL $key $key2", "SET $key $zero;SET $key2 $vacant"
		case inList:
			y.read, y.store = o.owns.Test, deleteKey+";"+o.put
			y.owns.Is = Suffix
		case inValue:
			y.owns.Is = Suffix
		}
	case inField:
		field := " $key " + p.timeName()
		y.read, y.store, y.remove = "HGET"+field, "HSET"+field+" $time", "HDEL"+field
		switch p.Owner {
		case inField:
			y.take, y.vacate = y.store+" owner $token", "HSET"+field+" $zero owner $vacant"
			y.remove += " owner"
		case inFieldName:
			y.read, y.store, y.remove = "HVALS $key", "HSET $key $token $time", deleteKey
			y.take = deleteKey + ";" + y.store
		}
	case inScore:
		y.store = "ZADD $key $time $token"
		if p.Owner == nowhere {
			y.read, y.store, y.remove = "ZSCORE $key orders", "ZADD $key $time orders", "ZREM $key orders"
		}
	case inSecondKey:
		y.read, y.store = "GET $keytime", "SET $keytime $time"
		y.take, y.remove, y.vacate = o.put+";"+y.store, "DEL $key $keytime", o.vacate+";DEL $keytime"
		if o.leave.Test != "" { // a collection may still have the last holder
			y.take = deleteKey + ";" + y.take
		}
	}
	if p.Owner == nowhere {
		y.owns = Step{Test: y.read, Want: "$held"}
	}
	y.take = cmp.Or(y.take, y.store)
	return y
}

// timedLock stores a time, and has no TTL. It is free once that time is below a limit.
func (p Parts) timedLock() lock {
	y := p.layout()
	l := lock{owns: y.owns, remove: y.remove}
	switch {
	case p.Release == leavesZero:
		l.remove = strings.NewReplacer("$time", "$zero", "$value", "$left").Replace(y.store)
	case p.vacates():
		l.remove = y.vacate
	}
	limit, bound := "$limit", "$bound"
	if p.Meaning == untilServer {
		limit, bound = "$clock", "$clock"
		y.store = strings.Replace(y.store, "$time", "$clockend", 1)
		y.take = strings.Replace(y.take, "$time", "$clockend", 1)
	}
	l.acquire = p.hasExpired(y.read, limit).then(y.take)
	l.renew, l.release = y.owns.then(y.store), y.owns.then(l.remove)
	switch o := owners[p.Owner]; {
	case p.Owner == inSortedSet: // a semaphore with one permit
		l.acquire = o.isFree.then(y.take)
		l.acquire.First, l.remove = removeExpired+bound, deleteKey
		if p.Release == deletes {
			l.release, l.forever, l.undo = o.leave, o.isFree.then(o.put), o.leave.Test
		}
	case p.Owner == inField && p.Time == inField && p.Release == deletes:
		l.forever, l.undo = claimOwner, "HDEL $key owner"
	}
	return l
}

// hasExpired returns the test of a stored time.
func (p Parts) hasExpired(read, limit string) Step {
	s := Step{Test: read, Is: Below, Want: limit}
	if p.hasTextTime() {
		s.Is = SortsBefore
	}
	switch {
	case p.Time != inValue, p.Owner == inSecondKey:
	case p.Owner == inDocument:
		s.Member = p.timeName()
	case p.vacates():
		s.Vacant = "$vacant"
	}
	return s
}
