package program

// lock is one way to store the same lease. [thread.readClock] describes the variables for times.
type lock struct {
	// parts is the zero value if the lock is not made of parts.
	parts Parts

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

// The keys of a lock begin with its name.
const (
	ownerSuffix = ":by"
	timeSuffix  = ":at"
	holderInfix = ":holder:"
)

// locks has the names in the dimension "lock". Its other values are combinations of [Parts].
var locks = withNamedCombinations(map[string]lock{
	"setget": setGetLock(),
	"signal": signalLock(),
	"fence":  fencedLock(),
	"incr":   counterLock(),

	"row":      rowLock(),
	"rowstamp": stampedRowLock(),
	"upsert":   insertedRowLock(),
	"advisory": {
		acquire: Step{Test: TryAdvisoryLock, Want: "t"}, release: Step{Test: AdvisoryUnlock, Want: "t"},
		endsWithSession: true,
	},
})

func withNamedCombinations(table map[string]lock) map[string]lock {
	for name, parts := range named {
		table[name] = parts.compose()
	}
	return table
}

// lockOf returns the lock of a spec that [Parse] would accept.
func lockOf(s Spec) lock {
	if parts, ok := s.Parts(); ok {
		return parts.compose()
	}
	return locks[s.Lock]
}

// Parts returns the parts of the lock, and reports whether the spec has them in place of a name.
func (s Spec) Parts() (Parts, bool) {
	if _, isName := locks[s.Lock]; isName {
		return Parts{}, false
	}
	parts, err := parseParts(s.Lock)
	return parts, err == nil
}

// IsReserved reports whether the lock is a reserved combination.
func (s Spec) IsReserved() bool {
	parts, ok := s.Parts()
	return ok && parts.IsReserved()
}

// LockKeys returns patterns for the keys of a lock in Redis, also with a worker's number as for the bug own-key.
func (s Spec) LockKeys() (patterns []string) {
	suffixes := []string{""}
	switch p := lockOf(s).parts; {
	case p.Owner == inKeyName:
		suffixes = []string{holderInfix + "*"}
	case p.Owner == inSecondKey:
		suffixes = append(suffixes, ownerSuffix)
	case p.Time == inSecondKey:
		suffixes = append(suffixes, timeSuffix)
	}
	for _, suffix := range suffixes {
		patterns = append(patterns, s.Name+suffix, s.Name+":?"+suffix)
	}
	return patterns
}

// setGetLock learns from the old value whether it has got the lock.
func setGetLock() lock {
	l := named["setnx"].compose()
	l.acquire.Test, l.acquire.Want = l.acquire.Test+" GET", ""
	return l
}

// signalLock leaves a signal for waiters in a second key, as python-redis-lock does.
func signalLock() lock {
	const release = "DEL $key2;RPUSH $key2 1;PEXPIRE $key2 1000;" + deleteKey
	l := named["setnx"].compose()
	l.release.Then, l.remove, l.undo = release, release, release
	return l
}

// fencedLock draws a fencing token from a second key at each attempt. The data does not check the token.
func fencedLock() lock {
	l := named["lua"].compose()
	l.acquire.First = "INCR $key2"
	return l
}

// counterLock belongs to the first worker that counts, which leaves its token in a second key.
func counterLock() lock {
	const remove = "DEL $key $key2"
	isFirst, owns := succeeds("INCR $key"), owners[inSecondKey].owns
	acquire := isFirst.then("SET $key2 $token PX $ttl;" + expire)
	return lock{
		acquire: acquire, owns: owns, renew: owns.then("PEXPIRE $key2 $ttl;" + expire), release: owns.then(remove),
		split: acquire, forever: isFirst, undo: deleteKey, remove: remove,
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
