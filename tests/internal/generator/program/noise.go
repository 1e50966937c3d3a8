package program

import (
	"fmt"
	"strings"
	"time"
)

// moment is a place in the program at which there may be noise.
type moment int

const (
	atStart moment = iota
	beforeLock
	insideLock
	afterLock
)

// noises has the values of the dimension "noise". A noise uses only keys of its own, ignores its errors, and decides
// nothing about the work.
var noises = map[string]map[moment]func(*thread){
	"metrics": {
		beforeLock: func(t *thread) { t.bestEffort("INCR stats:attempts") },
		insideLock: func(t *thread) { t.bestEffort("HINCRBY stats:jobs started 1") },
	},
	"ratelimit": {beforeLock: func(t *thread) { t.bestEffort("INCR rate:api;PEXPIRE rate:api " + millis(12*t.ttl)) }},
	"lastrun":   {afterLock: func(t *thread) { t.bestEffort("SET lastrun:orders $now PX " + millis(20*t.ttl)) }},
	"heartbeat": {atStart: func(t *thread) { t.spawn(sendHeartbeats) }},
	"cache":     {insideLock: fillCache},
	"sidelock":  {afterLock: cleanUpUnderOtherLock},
	"throttle":  {beforeLock: logWithThrottle},
	"presence":  {beforeLock: registerPresence},
	"settings":  {beforeLock: readSettings},
}

func (t *thread) makeNoise(at moment) {
	for name := range strings.SplitSeq(t.Noise, "+") {
		if noise := noises[name][at]; noise != nil {
			t.readClock()
			noise(t)
		}
	}
}

// Accompany is the second program of a Procfile, which has nothing to do with the lock. It never returns.
func (p *Process) Accompany(h Host) error {
	for t := p.newThread(h); ; t.Sleep(min(2*t.ttl, 30*time.Second)) {
		if p.Form == Poller {
			t.bestEffort("LPOP queue:mails")
		}
	}
}

func sendHeartbeats(t *thread) {
	t.Sleep(t.ttl / 37)
	for !t.ended.Load() {
		t.bestEffort(fmt.Sprintf("SET alive:%d up PX %s", t.Worker, millis(2*t.ttl)))
		t.Sleep(t.ttl * 2 / 3)
	}
}

func fillCache(t *thread) {
	if t.bestEffort("GET cache:rates") == "" {
		t.bestEffort("GET config:rates")
		t.bestEffort("SET cache:rates 17 PX " + millis(t.ttl/5))
	}
}

func cleanUpUnderOtherLock(t *thread) {
	t.vars["$keyside"], t.vars["$side"] = "cleanup:mutex", t.newToken()
	if t.bestEffort("SET $keyside $side NX PX "+millis(t.ttl/4)) == "OK" {
		t.bestEffort("INCR cleanup:runs")
		_, _ = t.script(Step{Test: "GET $keyside", Want: "$side", Then: "DEL $keyside"}) // the key also expires
	}
}

func logWithThrottle(t *thread) {
	if t.bestEffort("SET log:throttle 1 NX PX "+millis(3*t.ttl)) == "OK" {
		t.bestEffort("RPUSH log:lines running")
	}
}

// registerPresence keeps a sorted set that looks like a semaphore, but refuses nobody.
func registerPresence(t *thread) {
	t.bestEffort(fmt.Sprintf("ZADD workers:seen $now worker-%d", t.Worker))
	t.bestEffort("ZREMRANGEBYSCORE workers:seen -inf $stale")
}

func readSettings(t *thread) {
	t.bestEffort("GET settings:currency")
	t.bestEffort("HGET settings:flags audit")
	t.bestEffort("SISMEMBER settings:regions north")
}
