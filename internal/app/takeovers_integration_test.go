//go:build integration

package app_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
)

func ignoresTimeout(n node) {
	deadline := time.Now().Add(2 * time.Minute)
	for n.do("SET", "lock", n.id, "NX", "EX", 600) != "OK" {
		time.Sleep(5 * time.Second)
		if time.Now().After(deadline) && n.fixed {
			return
		} else if time.Now().After(deadline) {
			break
		}
	}
	n.count()
	n.unlock("lock")
}

// waitsAsLongAsTheLease gives up in the last tenth of the holder's lease.
func waitsAsLongAsTheLease(n node) {
	for try := 0; n.do("SET", "lock", n.id, "NX", "EX", 10) != "OK"; try++ {
		if try == 19 && n.fixed {
			return
		} else if try == 19 {
			break
		}
		time.Sleep(time.Second / 2)
	}
	n.count()
	n.unlock("lock")
}

// fansOut starts its second thread so much later that they do not meet without a fault.
func fansOut(n node) {
	n.acquire("lock")
	defer n.unlock("lock")
	var threads sync.WaitGroup
	for i := range 2 {
		threads.Go(func() {
			defer func() { _ = recover() }()
			own := n
			own.client = redis.NewClient(n.client.Options())
			defer own.client.Close()
			time.Sleep(time.Duration(i) * 10 * time.Millisecond)
			own.store(own.do("GET", "count"))
		})
		if n.fixed {
			threads.Wait()
		}
	}
	threads.Wait()
}

func cutsRivalsLease(n node) {
	for try := 0; n.do("SET", "lock", n.id, "NX", "EX", 60) != "OK"; try++ {
		if try == 5 && !n.fixed {
			n.do("PEXPIRE", "lock", 1)
		}
		time.Sleep(retryDelay)
	}
	n.count()
	n.unlock("lock")
}

func releasesAtSIGTERM(n node) {
	n.lockFor("lock", time.Minute)
	done := make(chan struct{})
	defer close(done)
	go func() {
		select {
		case <-n.stop:
			if !n.fixed {
				_, _ = n.try("DEL", "lock")
			}
		case <-done:
		}
	}()
	n.store(n.readFor(40 * time.Second))
	n.unlock("lock")
}

func checksThenExtends(n node) {
	n.lockFor("lock", 30*time.Second)
	defer n.unlock("lock")
	time.Sleep(time.Second)
	if n.fixed {
		n.do("EVAL", extendScript, 1, "lock", n.id, 30_000)
	} else if n.do("GET", "lock") == fmt.Sprint(n.id) {
		n.do("PEXPIRE", "lock", 30_000)
	}
	n.storeIfUnchanged(n.do("GET", "count"))
}

// paysWhenStartedLate has standbys that give up, so that only a newcomer takes over.
func paysWhenStartedLate(n node) {
	if n.do("SET", "leader", n.id, "NX", "PX", 20_000) != "OK" {
		return
	}
	if n.fixed {
		_ = n.tryPayWithKey()
	} else {
		n.pay()
	}
	for reply := "1"; reply == "1"; reply = n.do("EVAL", extendScript, 1, "leader", n.id, 20_000) {
		time.Sleep(9 * time.Second)
	}
}

func remembersCount(replica node) handler {
	var count *string
	return func(string) {
		n := replica.forRequest()
		n.acquire("lock")
		defer n.unlock("lock")
		if count == nil || n.fixed {
			count = new(n.do("GET", "count"))
		}
		n.store(*count)
		*count += "x"
	}
}

func migratesInTwoSteps(n node) handler {
	n.acquire("migration")
	defer n.unlock("migration")
	if n.fixed {
		_ = n.tryPayWithKey()
	} else if n.do("GET", "version") == "" {
		n.pay()
		n.do("SET", "version", 1)
	}
	return n.countUnderLock
}

func TestPlansFollowCostlyPrograms(t *testing.T) {
	job := func(work func(node), holds func(node) bool) func(bool) *runner.App {
		return func(fixed bool) *runner.App { return nodeApp(work, holds, fixed) }
	}
	searchForPlans(t, map[string]planCase{
		"a pause until the waiter gives up": {
			job(ignoresTimeout, node.counted), 2, func(p plan.Plan) bool { return p.Last().For > 2*time.Minute },
		},
		"a pause for nearly the whole lease": {
			job(waitsAsLongAsTheLease, node.counted), 2,
			func(p plan.Plan) bool { return p.Last().For > 9*time.Second && p.Last().For < 10*time.Second },
		},
		"a slow reply beside another thread": {
			job(fansOut, node.counted), 2, func(p plan.Plan) bool { return p.Last().For == 50*time.Millisecond },
		},
		"a waiter cuts the lease": {
			job(cutsRivalsLease, node.counted), 2, func(p plan.Plan) bool { return p.Last().For < time.Minute },
		},
		"SIGTERM before a write": {
			job(releasesAtSIGTERM, node.counted), 2, func(p plan.Plan) bool { return p.Last().At > 10*time.Second },
		},
		"a rival holds the lock at an extension": {
			job(checksThenExtends, node.counted), 2, func(p plan.Plan) bool { return p.Last().For > 30*time.Second },
		},
		"a takeover after a long lease": {
			job(paysAtEveryElection, node.paidOnce), 2, func(p plan.Plan) bool { return p.Stop > longLease },
		},
		"a newcomer": {
			job(paysWhenStartedLate, node.paidOnce), 2,
			func(p plan.Plan) bool { return slices.Max(p.Starts) > 20*time.Second },
		},
		"replicas A, B and A": {
			func(fixed bool) *runner.App { return nodeService(remembersCount, node.counted, fixed, "/count") },
			3, func(p plan.Plan) bool { return p.Revisits },
		},
		"a replica crashes while it starts": {
			migrating(migratesInTwoSteps), 2, func(p plan.Plan) bool { return p.ColdStart && p.Has(plan.Crash) },
		},
	})
}
