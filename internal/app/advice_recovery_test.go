package app_test

import (
	"time"

	"github.com/redis/go-redis/v9"
)

// These workers of adviceTable keep later workers out after a fault.

// popsPermit takes the only permit out of a list, which the first worker fills.
func popsPermit(n node) {
	if n.fixed {
		if n.do("SET", "permit", n.id, "NX", "PX", 2000) != "OK" {
			return
		}
		defer n.unlock("permit")
	} else {
		const fill = `if redis.call("setnx", KEYS[1], 1) == 1 then redis.call("rpush", KEYS[2], 1) end return 0`
		n.do("EVAL", fill, 2, "filled", "permits")
		if n.do("LPOP", "permits") == "" {
			return
		}
		defer n.do("RPUSH", "permits", 1)
	}
	n.store(n.readFor(shortWork))
}

// stopsAfterCleanup finds a dead holder's flag, removes it, and leaves the work to the next worker.
func stopsAfterCleanup(n node) {
	if !n.tryLock("lock") {
		return
	}
	defer n.unlock("lock")
	if wasInterrupted := n.do("SREM", "flags", "running") == "1"; wasInterrupted && !n.fixed {
		return
	}
	n.do("SADD", "flags", "running")
	n.store(n.readFor(time.Millisecond))
	n.do("SREM", "flags", "running")
}

// loadsScriptOnce logs an error, and goes on with its next round.
func loadsScriptOnce(n node) {
	n.do("SCRIPT", "LOAD", takeScript)
	for range 3 {
		reply, err := n.try("EVALSHA", redis.NewScript(takeScript).Hash(), 1, "lock", n.id)
		if n.fixed && redis.HasErrorPrefix(err, "NOSCRIPT") {
			reply, _ = n.try("EVAL", takeScript, 1, "lock", n.id)
		}
		if reply == "OK" {
			const release = ` if redis.call("get", KEYS[3]) == ARGV[2] then redis.call("del", KEYS[3]) end`
			_, _ = n.try("EVAL", storeScript+release, 3, "count", "log", "lock", n.readFor(shortWork), n.id)
		}
		time.Sleep(time.Second)
	}
}

const takeScript = `return redis.call("set", KEYS[1], ARGV[1], "NX", "PX", 2000)`

// consumes is a queue worker. It loses the only permit if it crashes during a job.
func consumes(n node) {
	for {
		if n.do("LPOP", "jobs") == "" {
			time.Sleep(20 * time.Second)
			continue
		}
		if n.fixed {
			n.lockFor("permit", 5*time.Second)
		}
		for !n.fixed && n.do("LPOP", "permits") == "" {
			time.Sleep(20 * time.Second)
		}
		n.store(n.readFor(shortWork))
		if n.fixed {
			n.unlock("permit")
		} else {
			n.do("RPUSH", "permits", 1)
		}
	}
}

// sharesExpiryOfPermits lets two workers in at a time.
func sharesExpiryOfPermits(n node) {
	const take = `if redis.call("zcard", KEYS[1]) >= 2 then return 0 end
		redis.call("zadd", KEYS[1], ARGV[2], ARGV[1]) redis.call("pexpire", KEYS[1], 2000) return 1`
	now := time.Now().UnixMilli()
	if n.fixed {
		n.do("ZREMRANGEBYSCORE", "permits", 0, now-2000)
	}
	if n.do("EVAL", take, 1, "permits", n.id, now) == "0" {
		return
	}
	time.Sleep(shortWork)
	n.do("SADD", "done", n.id)
	n.do("ZREM", "permits", n.id)
}

func (n node) onlyWorkersAreDone() bool { return n.do("SISMEMBER", "done", 0) == "0" }
