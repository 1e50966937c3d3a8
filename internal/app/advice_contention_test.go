package app_test

import (
	"math/rand"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"
)

// tryBoth counts under two locks, and reports whether it has got both.
func (n node) tryBoth(keys []string) bool {
	if !n.tryLock(keys[0]) {
		return false
	}
	defer n.unlock(keys[0])
	time.Sleep(10 * time.Millisecond)
	if !n.tryLock(keys[1]) {
		time.Sleep(10 * time.Millisecond)
		return false
	}
	defer n.unlock(keys[1])
	n.store(n.readFor(0))
	return true
}

func triesInOwnOrder(n node) {
	keys := n.accounts()
	if n.fixed {
		slices.Sort(keys)
	}
	n.tryBoth(keys)
}

func triesOnlyOnce(n node) {
	if !n.fixed {
		n.tryBoth(n.accounts())
	} else {
		for !n.tryBoth(n.accounts()) {
			time.Sleep(time.Duration(rand.Intn(1000)) * time.Millisecond)
		}
	}
}

func (n node) createGroupIfMissing() {
	if n.do("EXISTS", "jobs") == "0" {
		n.do("XGROUP", "CREATE", "jobs", "workers", "$", "MKSTREAM")
	}
}

func createsGroupBeforeLock(n node) {
	if !n.fixed {
		n.createGroupIfMissing()
	}
	n.acquire("lock")
	defer n.unlock("lock")
	if n.fixed {
		n.createGroupIfMissing()
	}
	n.store(n.readFor(0))
}

func failsAtExistingGroup(n node) {
	if n.do("EXISTS", "jobs") == "0" {
		_, err := n.try("XGROUP", "CREATE", "jobs", "workers", "$", "MKSTREAM")
		if n.fixed && redis.HasErrorPrefix(err, "BUSYGROUP") {
			err = nil
		}
		if err != nil {
			panic(err)
		}
	}
	n.acquire("lock")
	defer n.unlock("lock")
	n.store(n.readFor(0))
}
