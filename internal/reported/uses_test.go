package reported

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/internal/system/wait"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// uses are locks with a mistake that only one plan or scenario shows, and their twins.
var uses = []Case{
	{Name: "waits", Config: leased(func(k *lock) { k.ask = k.again })},
	{Name: "waits past its deadline", Config: leased(pastItsDeadline), Want: `deadline: `},
	{Name: "waits on a second connection", Config: leased(signalled)},
	{Name: "waits on the only connection", Config: leased(oneConnection), Want: `renewal: stopped`},
	{Name: "a renewer for each entry", Config: nested(reentrant(false))},
	{Name: "one renewer for all entries", Config: nested(innerReleaseEndsRenewal), Want: `renewal: stopped`},
	{Name: "permits that are swept", Config: semaphore(true)},
	{Name: "permits that stay", Config: semaphore(false), Want: `liveness: no-grant`},
	{Name: "a quorum renews", Config: onFive(quorum)},
	{Name: "a quorum sets what is missing", Config: onFive(refills), Want: `continuity: owner-between`},
	{Name: "a quorum takes back the votes that it heard of", Config: onFive(heardOnly), Want: `orphans: orphan`},
	{Name: "a renewer that ends when it is idle", Config: leased(idleRenewer(true))},
	{Name: "a renewer that is thought to be there", Config: leased(idleRenewer(false)), Want: `renewal: stopped`},
	{Name: "a session", Config: leased(session(false))},
	{Name: "a session whose end is ignored", Config: leased(session(true)), Want: `continuity: `},
	{Name: "taken over in one script", Config: leased(record)},
	{Name: "taken over by a DEL", Config: leased(takenOverByDel), Want: anotherIsIn},
	{Name: "the token is the lease's", Config: leased(plain)},
	{Name: "the token is the object's", Config: leased(lastToken), Want: anotherIsIn},
	{Name: "the lease is the object's", Config: leased(lastLease), Want: `ownership: stale-release`},
	{Name: "a renewal counted from its reply", Config: leased(fromReply), Want: `validity: too-late`},
	{Name: "calls that are joined", Config: leased(joined), Want: `exclusion: broken`},
}

var headline = regexp.MustCompile(`VIOLATION .*`)

// TestUses plays the search, and the scenario whose threads ask at once.
func TestUses(t *testing.T) {
	needs.Slow(t, "a thousand runs")
	race.Never(t, "a thousand runs")
	for _, c := range uses {
		t.Run(c.Name, func(t *testing.T) {
			found, output := played(t, c, "-test.short", "-test.run=^TestCase$/^(search|threads-at-once)$")
			if verdict := judged(c, found); verdict != right {
				t.Errorf("%s: %s\n%s", verdict, strings.Join(found, ", "), output)
			}
			if first := headline.Find(output); !regexp.MustCompile(c.Want).Match(first) {
				t.Errorf("%q is told first", first)
			}
		})
	}
}

func pastItsDeadline(k *lock) {
	k.ask = func(_ context.Context, l *lease) (bool, error) { return k.again(k.ctx, l) }
}

// heardOnly: an acquire that fails leaves the nodes alone that have not answered it.
func heardOnly(k *lock) {
	quorum(k)
	type vote struct {
		node  *redis.Client
		lease *lease
	}
	var heard, failed sync.Map
	k.undo = func(ctx context.Context, l *lease) error {
		failed.Store(l, true)
		return k.free(ctx, l)
	}
	take, drop := k.take, k.drop
	k.take = func(ctx context.Context, c *redis.Client, l *lease) (int64, error) {
		n, err := take(ctx, c, l)
		heard.Store(vote{c, l}, err == nil)
		return n, err
	}
	k.drop = func(ctx context.Context, c *redis.Client, l *lease) (int64, error) {
		_, undoes := failed.Load(l)
		if answered, _ := heard.Load(vote{c, l}); undoes && answered == false {
			return 0, nil
		}
		return drop(ctx, c, l)
	}
}

// session keeps the lease in a key of its own, beside the lock's, and its waiters ask often. The
// mistake: a renewal that finds neither counts as done.
func session(ignoresItsEnd bool) func(*lock) {
	return func(k *lock) {
		const own = `local own = KEYS[1] .. ":session:" .. ARGV[1] `
		refusal := "0"
		if ignoresItsEnd {
			refusal = "1"
		}
		owns := own + `if redis.call("HGET", KEYS[1], "owner") ~= ARGV[1] then return %s end `
		k.take = k.script(own + `if redis.call("EXISTS", KEYS[1]) == 1 then return 0 end redis.call("SET", own, ARGV[1], "PX", ARGV[2])
			redis.call("HSET", KEYS[1], "owner", ARGV[1], "behavior", "delete") return redis.call("PEXPIRE", KEYS[1], ARGV[2])`)
		k.keep = k.script(fmt.Sprintf(owns, refusal) + `redis.call("PEXPIRE", own, ARGV[2]) return redis.call("PEXPIRE", KEYS[1], ARGV[2])`)
		k.drop = k.script(fmt.Sprintf(owns, "0") + `redis.call("DEL", own) return redis.call("DEL", KEYS[1])`)
		k.ask = k.again
	}
}

// idleRenewer ends a third of a TTL after the last hold. The mistake: it is started again only
// when it has been silent for twice as long.
func idleRenewer(startsAgain bool) func(*lock) {
	return func(k *lock) {
		var last atomic.Int64
		k.renewal = func(l *lease) {
			if idle := time.Since(time.Unix(0, last.Load())); startsAgain || idle < k.ttl/3 || idle > 2*k.ttl/3 {
				k.renewing(l)
				last.Store(time.Now().UnixNano())
			}
		}
	}
}

// innerReleaseEndsRenewal: a release ends the renewals of every lease that its goroutine has.
func innerReleaseEndsRenewal(k *lock) {
	reentrant(false)(k)
	var mu sync.Mutex
	renewed := map[string][]*lease{}
	k.renewal = func(l *lease) {
		mu.Lock()
		renewed[l.who] = append(renewed[l.who], l)
		mu.Unlock()
		k.renewing(l)
	}
	k.release = func(ctx context.Context, l *lease) error {
		mu.Lock()
		for _, each := range renewed[l.who] {
			each.stop()
		}
		mu.Unlock()
		return k.properly(ctx, l)
	}
}

// semaphore has two permits in a sorted set, which lives as long as the newest. The
// mistake: nobody takes out a permit that is over.
func semaphore(sweeps bool) holdfast.Config {
	sweep := ""
	if sweeps {
		sweep = `redis.call("ZREMRANGEBYSCORE", KEYS[1], "-inf", now) `
	}
	const grant = `redis.call("ZADD", KEYS[1], now + ARGV[2], ARGV[1]) return redis.call("PEXPIRE", KEYS[1], ARGV[2])`
	return holdfast.Config{Suite: holdfast.SuiteLease, New: func(env holdfast.Env) (holdfast.Lock, error) {
		k := open(env)
		unrenewed(k)
		k.take = k.script(now + sweep + `if redis.call("ZCARD", KEYS[1]) >= 2 then return 0 end ` + grant)
		k.drop = k.script(now + sweep + `return redis.call("ZREM", KEYS[1], ARGV[1])`)
		return twoPermits{k}, nil
	}}
}

type twoPermits struct{ *lock }

func (twoPermits) Permits() int { return 2 }

// refills renews a key that is gone by setting it.
func refills(k *lock) {
	quorum(k)
	k.keep = k.script(`if redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 1 end ` + mine + `return redis.call("PEXPIRE", KEYS[1], ARGV[2])`)
}

// takenOverByDel finds that a record is over, deletes it, and then asks for the free lock.
func takenOverByDel(k *lock) {
	record(k)
	take := k.script(now + `if redis.call("EXISTS", KEYS[1]) == 0 then ` + write + `return 1 end ` + unlessFree + `return -1`)
	k.drop = k.script(now + owned + `return redis.call("DEL", KEYS[1])`)
	k.take = func(ctx context.Context, c *redis.Client, l *lease) (int64, error) {
		if n, err := take(ctx, c, l); n >= 0 {
			return n, err
		}
		if err := c.Del(ctx, k.key).Err(); err != nil {
			return 0, err
		}
		return take(ctx, c, l)
	}
}

// lastToken gives back what the lock object was granted last.
func lastToken(k *lock) {
	var last atomic.Pointer[lease]
	k.show = func(l *lease) holdfast.Lease { last.Store(l); return l }
	drop := k.drop
	k.drop = func(ctx context.Context, c *redis.Client, l *lease) (int64, error) {
		if !l.Until().IsZero() { // and not the clean-up of an acquire
			l = last.Load()
		}
		return drop(ctx, c, l)
	}
}

// lastLease looks once, as a release begins, what the lock object was granted last: that is
// another thread's only when a lease was lost.
func lastLease(k *lock) {
	var last atomic.Pointer[lease]
	k.show = func(l *lease) holdfast.Lease { last.Store(l); return l }
	k.release = func(ctx context.Context, l *lease) error {
		newest := last.Load()
		l.quit()
		return k.free(ctx, newest)
	}
}

// fromReply counts the first lease rightly, and each further one from the reply to its renewal.
func fromReply(k *lock) {
	k.renewal = func(l *lease) {
		for next := k.ttl / 3; wait.For(l.ctx, next) == nil; {
			next = k.ttl / 20
			switch v, _ := k.poll(l.ctx, k.keep, l); {
			case v == granted && l.confirm(time.Now()):
				next = k.ttl / 3
			case v != unknown:
				l.end()
			}
		}
	}
}

// joined gives the answer to a request that is under way to all who ask meanwhile.
func joined(k *lock) {
	var mu sync.Mutex
	var flying *flight
	k.ask = func(ctx context.Context, l *lease) (bool, error) {
		mu.Lock()
		f, first := flying, flying == nil
		if first {
			f = &flight{done: make(chan struct{})}
			flying = f
		}
		mu.Unlock()
		if first {
			f.yes, f.err = k.once(ctx, l)
			f.by = l
			mu.Lock()
			flying = nil
			mu.Unlock()
			close(f.done)
			return f.yes, f.err
		}
		<-f.done
		l.token, l.asked = f.by.token, f.by.asked
		return f.yes, f.err
	}
}

type flight struct {
	done chan struct{}
	by   *lease
	yes  bool
	err  error
}
