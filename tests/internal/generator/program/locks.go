package program

// lock is one way to store the same lease. [thread.readClock] describes the variables for times.
type lock struct {
	acquire, owns, renew, release Step
	// takeOver, if not nil, follows an acquire that was refused.
	takeOver func(*thread) (bool, error)

	// The next fields are for bugs. A lock cannot have a bug whose field is empty.

	// racy tests and takes the lock in separate requests, and split sets the TTL in a second request.
	racy, split Step
	// forever takes the lock without an expiry, and undo releases that. The setup runs seed for them.
	forever    Step
	undo, seed string
	// remove frees the lock and prolong extends it, whoever has it.
	remove, prolong string

	// watches is true if the lock uses WATCH in place of Lua.
	watches bool
	// usesClientClock is true if the worker computes when its lease ends.
	usesClientClock bool
	// lacksToken is true if two holders may store the same value.
	lacksToken      bool
	endsWithSession bool
}

const (
	expire    = "PEXPIRE $key $ttl"
	deleteKey = "DEL $key"
)

// succeeds returns a step of one request that answers 1.
func succeeds(request string) Step { return Step{Test: request, Want: "1"} }

func (s Step) then(commands string) Step {
	s.Then = commands
	return s
}

var (
	isFree     = Step{Test: "EXISTS $key", Want: "0"}
	hasToken   = Step{Test: "GET $key", Want: "$token"}
	hasOwner   = Step{Test: "HGET $key owner", Want: "$token"}
	setIfFree  = isFree.then("SET $key $token PX $ttl")
	setNX      = Step{Test: "SET $key $token NX PX $ttl", Want: "OK"}
	claimOwner = succeeds("HSETNX $key owner $token")
)

// locks has the values of the dimension "lock".
var locks = map[string]lock{
	"setnx":     nxLock(setNX),
	"setget":    nxLock(Step{Test: "SET $key $token NX PX $ttl GET", Want: ""}),
	"lua":       keyLock(setIfFree, hasToken, isFree.then("SET $key $token")),
	"watch":     watchLock(),
	"pxat":      absoluteLock(),
	"signal":    signalLock(),
	"fence":     fencedLock(),
	"hash":      hashLock(),
	"reentrant": reentrantLock(),
	"incr":      counterLock(),
	"list":      listLock(),
	"set":       setLock(),

	"field":      fieldLock("until", "$end", "$now"),
	"fieldstamp": fieldLock("since", "$now", "$stale"),
	"zset":       scoreLock("$end", "$now"),
	"zsetstamp":  scoreLock("$now", "$stale"),
	"zsettime":   serverTimeLock(),
	"getset":     getSetLock(),
	"joined":     joinedLock(),

	"row":      rowLock(),
	"rowstamp": stampedRowLock(),
	"upsert":   insertedRowLock(),
	"advisory": {
		acquire: Step{Test: TryAdvisoryLock, Want: "t"}, release: Step{Test: AdvisoryUnlock, Want: "t"},
		endsWithSession: true,
	},
}

// keyLock is a key of its own with a TTL.
func keyLock(acquire, owns, forever Step) lock {
	return lock{
		acquire: acquire, owns: owns, renew: owns.then(expire), release: owns.then(deleteKey),
		racy: acquire, forever: forever, undo: deleteKey, remove: deleteKey, prolong: expire,
	}
}

// nxLock is a string that one command takes.
func nxLock(acquire Step) lock {
	l := keyLock(acquire, hasToken, succeeds("SETNX $key $token"))
	l.racy, l.split = setIfFree, l.forever.then(expire)
	return l
}

func watchLock() lock {
	l := keyLock(setIfFree, hasToken, isFree.then("SET $key $token"))
	l.watches = true
	return l
}

// absoluteLock gives Redis the time at which the key expires.
func absoluteLock() lock {
	const expireAt = "PEXPIREAT $key $end"
	l := nxLock(Step{Test: "SET $key $token NX PXAT $end", Want: "OK"})
	l.racy.Then = "SET $key $token PXAT $end"
	l.renew.Then, l.split.Then, l.prolong = expireAt, expireAt, expireAt
	l.usesClientClock = true
	return l
}

// signalLock leaves a signal for waiters in a second key, as python-redis-lock does.
func signalLock() lock {
	const release = "DEL $key2;RPUSH $key2 1;PEXPIRE $key2 1000;" + deleteKey
	l := nxLock(setNX)
	l.release.Then, l.remove, l.undo = release, release, release
	return l
}

// fencedLock draws a fencing token from a second key at each attempt. The data does not check the token.
func fencedLock() lock {
	acquire := setIfFree
	acquire.First = "INCR $key2"
	l := keyLock(acquire, hasToken, isFree.then("SET $key $token"))
	l.racy = setIfFree
	return l
}

func hashLock() lock {
	l := keyLock(isFree.then("HSET $key owner $token;"+expire), hasOwner, claimOwner)
	l.split = claimOwner.then(expire)
	return l
}

// reentrantLock counts its holds in a field that is named after the holder, as Redisson does.
func reentrantLock() lock {
	const enter = "HINCRBY $key $token 1"
	l := keyLock(isFree.then(enter+";"+expire), succeeds("HEXISTS $key $token"), isFree.then(enter))
	l.release.Then = "HINCRBY $key $token -1;" + deleteKey
	return l
}

// counterLock belongs to the first worker that counts, which leaves its token in a second key.
func counterLock() lock {
	const remove = "DEL $key $key2"
	isFirst, owns := succeeds("INCR $key"), Step{Test: "GET $key2", Want: "$token"}
	acquire := isFirst.then("SET $key2 $token PX $ttl;" + expire)
	return lock{
		acquire: acquire, owns: owns, renew: owns.then("PEXPIRE $key2 $ttl;" + expire), release: owns.then(remove),
		split: acquire, forever: isFirst, undo: deleteKey, remove: remove,
	}
}

// listLock is a list with the holder's token. Without an expiry it is a permit that the holder pops.
func listLock() lock {
	acquire := Step{Test: "LLEN $key", Want: "0", Then: "RPUSH $key $token;" + expire}
	l := keyLock(acquire, Step{Test: "LINDEX $key 0", Want: "$token"}, Step{Test: "LPOP $key", Is: Present})
	l.release = succeeds("LREM $key 0 $token")
	l.undo, l.seed = "RPUSH $key permit", "RPUSH $key permit"
	return l
}

func setLock() lock {
	acquire := Step{Test: "SCARD $key", Want: "0", Then: "SADD $key $token;" + expire}
	l := keyLock(acquire, succeeds("SISMEMBER $key $token"), succeeds("SADD $key orders"))
	l.release, l.undo = succeeds("SREM $key $token"), "SREM $key orders"
	return l
}

// fieldLock is a hash with the owner and a time. The lock is free once that time is below a limit.
func fieldLock(field, stored, limit string) lock {
	store, remove := "HSET $key "+field+" "+stored, "HDEL $key "+field+" owner"
	acquire := Step{Test: "HGET $key " + field, Is: Below, Want: limit, Then: store + " owner $token"}
	return lock{
		acquire: acquire, owns: hasOwner, renew: hasOwner.then(store), release: hasOwner.then(remove),
		racy: acquire, forever: claimOwner, undo: "HDEL $key owner", remove: remove, usesClientClock: true,
	}
}

// scoreLock is a semaphore with one permit. Each acquire first removes the members with a score up to a limit.
func scoreLock(stored, limit string) lock {
	const leave = "ZREM $key $token"
	store := "ZADD $key " + stored + " $token"
	acquire := Step{First: "ZREMRANGEBYSCORE $key -inf " + limit, Test: "ZCARD $key", Want: "0", Then: store}
	owns := Step{Test: "ZSCORE $key $token", Is: Present}
	return lock{
		acquire: acquire, owns: owns, renew: owns.then(store), release: succeeds(leave),
		racy: acquire, forever: Step{Test: "ZCARD $key", Want: "0", Then: "ZADD $key $now $token"},
		undo: leave, remove: deleteKey, usesClientClock: true,
	}
}

// serverTimeLock is a semaphore whose scripts ask Redis for the time.
func serverTimeLock() lock {
	l := scoreLock("$clockend", "$clock")
	l.racy, l.usesClientClock = Step{}, false
	return l
}

// getSetLock is a string whose value is the deadline, as in the old recipe for SETNX.
func getSetLock() lock {
	const store = "SET $key $end"
	owns := Step{Test: "GET $key", Want: "$held"}
	return lock{
		acquire: succeeds("SETNX $key $end"), takeOver: takeOverWithGetSet,
		owns: owns, renew: owns.then(store), release: owns.then(deleteKey),
		racy: Step{Test: "GET $key", Is: Below, Want: "$now", Then: store}, remove: deleteKey,
		usesClientClock: true, lacksToken: true,
	}
}

func takeOverWithGetSet(t *thread) (bool, error) {
	seen, err := t.do("GET $key")
	hasExpired := seen != "" && Number(seen) < Number(t.vars["$now"])
	if !hasExpired {
		return false, err
	}
	old, err := t.do("GETSET $key $end")
	return err == nil && (old == seen || old == ""), err
}

// joinedLock is a string without a TTL whose value is "deadline:token".
func joinedLock() lock {
	const store = "SET $key $claim"
	acquire := Step{Test: "GET $key", Is: Below, Want: "$now", Then: store}
	owns := Step{Test: "GET $key", Is: Suffix, Want: "$token"}
	return lock{
		acquire: acquire, owns: owns, renew: owns.then(store), release: owns.then(deleteKey),
		racy: acquire, remove: deleteKey, usesClientClock: true,
	}
}

// rowLock is a permanent row with the owner and a deadline.
func rowLock() lock {
	return lock{
		acquire: succeeds(ClaimRow), owns: Step{Test: SelectOwner, Want: "$token"},
		renew: succeeds(RenewRow), release: succeeds(ReleaseRow),
		racy: succeeds(CountFreeRows).then(OverwriteRow), forever: succeeds(FlagRow),
		undo: ClearRow, remove: ClearRow, prolong: ProlongRow,
	}
}

// stampedRowLock stores when the row was claimed, as Delayed::Job does.
func stampedRowLock() lock {
	return lock{
		acquire: succeeds(StampRow), owns: Step{Test: SelectOwner, Want: "$token"},
		renew: succeeds(RenewStamp), release: succeeds(ReleaseStamp), remove: ClearStamp,
	}
}

// insertedRowLock is a row that exists only while the lock is taken.
func insertedRowLock() lock {
	return lock{
		acquire: succeeds(UpsertLease), owns: Step{Test: SelectLease, Want: "$token"},
		renew: succeeds(RenewLease), release: succeeds(ReleaseLease),
		forever: succeeds(InsertLease), undo: DeleteLease, remove: DeleteLease,
	}
}
