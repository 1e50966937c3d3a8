package saferegion

import "time"

// Design is what the model knows of a lock.
type Design struct {
	// IsQuorum reports whether the lock uses several nodes. AsksAtOnce reports whether their requests
	// share one timeout; otherwise each node is asked in turn.
	IsQuorum, AsksAtOnce bool
	// Timeout is how long the client waits for a node's reply.
	Timeout time.Duration
	// Validity is how long the holder trusts its lease, from the start of its attempt. With 0, it never checks.
	// The model does not extend it at a renewal.
	Validity time.Duration
	// RenewsEvery is the time from the grant, or from the reply to a renewal, until the next renewal.
	// The first renewal that fails is the last. With 0, there are none.
	RenewsEvery time.Duration
	// RetriesFor is how long the client library retries a renewal while the node is unreachable.
	RetriesFor time.Duration
	// ReusesValueAfter is the least time from an unanswered release until the client sets a key with the
	// same value again. It is 0 if every attempt has a new value.
	ReusesValueAfter time.Duration
	// IsFenced reports whether each node counts its votes, the largest count of a majority is the token, and
	// the resource refuses reads and writes with a token below the largest that it has seen.
	IsFenced bool
}

// Designs returns the designs of built-in locks by name. The figures come from their source code.
func Designs(ttl time.Duration) map[string]Design {
	const (
		readTimeout       = 5 * time.Second // of go-redis
		redsyncRetryDelay = 50 * time.Millisecond
	)
	basic := Design{Timeout: readTimeout, ReusesValueAfter: readTimeout}

	watchdog := basic
	watchdog.RenewsEvery = ttl / 3
	watchdog.RetriesFor = 2 * time.Second // at most: four tries, each of which dials five times in 400 ms

	nodeTimeout := min(ttl/20, 50*time.Millisecond)
	redlock := Design{IsQuorum: true, Timeout: nodeTimeout, ReusesValueAfter: nodeTimeout}
	withDeadline := redlock
	withDeadline.Validity = ttl - ttl/10

	redsyncSingle := Design{
		Timeout: readTimeout, Validity: ttl - ttl/100, ReusesValueAfter: readTimeout + redsyncRetryDelay,
	}
	redsync := redsyncSingle
	redsync.IsQuorum, redsync.AsksAtOnce = true, true

	return map[string]Design{
		"basic": basic, "basic+fence": fenced(basic), "watchdog": watchdog,
		"redlock": redlock, "redlock+fence": fenced(redlock), "redlock-telling": withDeadline,
		"redislock": {Timeout: readTimeout}, "redsync": redsync, "redsync-single": redsyncSingle,
	}
}

func fenced(d Design) Design {
	d.IsFenced = true
	return d
}
