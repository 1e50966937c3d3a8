package app_test

import (
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// These workers of adviceTable lose their leases, or renew them wrongly.

// extendsWithoutToken starts its renewer before it has the lock.
func extendsWithoutToken(n node) {
	extend := []any{"PEXPIRE", "lock", 2000}
	if n.fixed {
		extend = []any{"EVAL", extendScript, 1, "lock", n.id, 2000}
	}
	_, stop := renewWhile(func() bool {
		_, _ = n.try(extend...) // the next renewal is the retry
		return true
	})
	defer stop()
	if n.lockWithin("lock", longWork) {
		n.store(n.readFor(time.Second))
		n.unlock("lock")
	}
}

func ignoresFailedExtension(n node) {
	n.acquire("lock")
	count := n.readFor(shortWork)
	if !n.renew() && n.fixed {
		return
	}
	n.store(count)
	n.unlock("lock")
}

// countWhileRenewing does long work under a lock that the worker has, and releases it.
func (n node) countWhileRenewing(renew func() bool) {
	_, stop := renewWhile(renew)
	defer stop()
	n.store(n.readFor(longWork))
	n.unlock("lock")
}

func stopsRenewingAtError(n node) {
	n.acquire("lock")
	if n.fixed {
		n.countWhileRenewing(n.renewDespiteErrors)
	} else {
		n.countWhileRenewing(n.renew)
	}
}

func stopsRenewingAtSIGTERM(n node) {
	n.acquire("lock")
	n.countWhileRenewing(func() bool {
		select {
		case <-n.stop:
			return n.fixed && n.renewDespiteErrors()
		default:
			return n.renewDespiteErrors()
		}
	})
}

func outlivesRenewal(n node) {
	n.acquire("lock")
	renewing, stop := renewWhile(n.renew)
	defer stop()
	count := n.readFor(longWork)
	if renewing.Err() == nil || !n.fixed {
		n.store(count)
	}
	n.unlock("lock")
}

func dependsOnFragileRenewal(n node) {
	lease := 2 * time.Second
	if n.fixed {
		lease = 2 * longWork
	}
	n.lockFor("lock", lease)
	n.countWhileRenewing(func() bool {
		reply, _ := n.try("EVAL", extendScript, 1, "lock", n.id, lease.Milliseconds())
		return reply == "1"
	})
}

func renewsMissingKey(n node) {
	const reviveScript = `if (redis.call("get", KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
		redis.call("psetex", KEYS[1], ARGV[2], ARGV[1]) return 1`
	script := reviveScript
	if n.fixed {
		script = extendScript
	}
	n.acquire("lock")
	count := n.readFor(shortWork)
	if n.do("EVAL", script, 1, "lock", n.id, 2000) == "0" {
		return
	}
	n.store(count)
	n.unlock("lock")
}

func renewsWithUnloadedScript(n node) {
	n.acquire("lock")
	renewing, stop := renewWhile(func() bool {
		reply, err := n.try("EVALSHA", redis.NewScript(extendScript).Hash(), 1, "lock", n.id, 2000)
		if n.fixed && err != nil && strings.HasPrefix(err.Error(), "NOSCRIPT") {
			reply, _ = n.try("EVAL", extendScript, 1, "lock", n.id, 2000)
		}
		return reply == "1"
	})
	defer stop()
	count := n.readFor(longWork)
	if renewing.Err() == nil || !n.fixed {
		n.store(count)
	}
	n.unlock("lock")
}

func locksInWrongUnit(n node) {
	lease := 30 * time.Millisecond
	if n.fixed {
		lease = 30 * time.Second
	}
	n.lockFor("lock", lease)
	n.store(n.readFor(0))
	n.unlock("lock")
}

func extendsInWrongUnit(n node) {
	milliseconds := 2
	if n.fixed {
		milliseconds = 2000
	}
	n.acquire("lock")
	if n.do("EVAL", extendScript, 1, "lock", n.id, milliseconds) == "0" {
		return
	}
	n.store(n.readFor(shortWork))
	n.unlock("lock")
}

// limitsRenewals has a renewer that gives up after its first renewal.
func limitsRenewals(n node) {
	n.acquire("lock")
	_, stop := renewWhile(func() bool { return n.renewDespiteErrors() && n.fixed })
	defer stop()
	n.store(n.readFor(longWork + retryDelay))
	n.unlock("lock")
}

func worksWithoutRenewal(n node) {
	n.acquire("lock")
	n.countWhileRenewing(func() bool { return n.fixed && n.renewDespiteErrors() })
}

func worksWithShortTTL(n node) {
	lease := 2 * time.Second
	if n.fixed {
		lease = 2 * longWork
	}
	n.lockFor("lock", lease)
	n.store(n.readFor(longWork))
	n.unlock("lock")
}

func writesUnconditionally(n node) {
	n.acquire("lock")
	if count := n.readFor(shortWork); n.fixed {
		n.storeIfUnchanged(count)
	} else {
		n.store(count)
	}
	n.unlock("lock")
}

func paysWithoutUniqueKey(n node) {
	n.acquire("lock")
	if !n.isPaid() {
		time.Sleep(shortWork)
		if n.fixed {
			_ = n.tryPayWithKey()
		} else {
			n.pay()
		}
	}
	n.unlock("lock")
}

// writesWithoutToken, once fixed, gets a token with the lock, and the data refuses a write with an older
// token than it has seen. The holder presents its token before it reads.
func writesWithoutToken(n node) {
	const acquire = `return redis.call("set", KEYS[1], ARGV[1], "nx", "px", 2000) and redis.call("incr", KEYS[2])`
	const ifNewest = `if tonumber(ARGV[2]) < tonumber(redis.call("get", KEYS[3]) or 0) then return end
		redis.call("set", KEYS[3], ARGV[2]) `
	if !n.fixed {
		writesUnconditionally(n)
		return
	}
	token := n.do("EVAL", acquire, 2, "lock", "tokens", n.id)
	for ; token == ""; token = n.do("EVAL", acquire, 2, "lock", "tokens", n.id) {
		time.Sleep(retryDelay)
	}
	n.do("EVAL", ifNewest, 3, "count", "log", "fence", "", token)
	n.do("EVAL", ifNewest+storeScript, 3, "count", "log", "fence", n.readFor(shortWork), token)
	n.unlock("lock")
}

// backsOffBeyondLease waits for longer than its lease before it repeats a read that has failed.
func backsOffBeyondLease(n node) {
	n.acquire("lock")
	count := n.readFor(shortWork)
	if _, err := n.try("GET", "price"); err != nil {
		time.Sleep(longWork)
		n.do("GET", "price")
	}
	if n.fixed {
		n.storeIfUnchanged(count)
	} else {
		n.store(count)
	}
	n.unlock("lock")
}
