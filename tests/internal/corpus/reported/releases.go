package reported

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// nearTheEnd has bugs in the last steps of a hold, which only the fault search shows, and their twins.
var nearTheEnd = []known.Entry{
	{Name: "rare renewals on one connection", Config: leased(rareRenewals(false))},
	{Name: "a renewal sent again after the release", Config: leased(rareRenewals(true)),
		Twin: "rare renewals on one connection", Want: finds(`loss-notice: false-notice`),
		Source: "https://github.com/swarthy/redis-semaphore/issues/205"},
	{Name: "only a release", Config: leased(onlyARelease)},
	{Name: "watched without a transaction", Config: leased(watchedInVain), Twin: "only a release",
		Want: finds(`ownership: foreign-delete`), Source: "https://github.com/redis/redis-py/pull/1031"},
	{Name: "deleted while there is time", Config: leased(deletedInTime), Twin: "only a release",
		Want: finds(`ownership: foreign-delete`), Source: "https://github.com/errorception/redis-lock/issues/38"},
	{Name: "a key beside the lock", Config: leased(besideTheLock(false))},
	{Name: "the key beside the lock is trusted", Config: leased(besideTheLock(true)), Twin: "a key beside the lock",
		Want:   finds(`ownership: foreign-extend|continuity: `),
		Source: "https://github.com/jefferyjob/go-redislock/pull/161"},
}

// rareRenewals renews after four fifths of the TTL, on the connection that the release uses too. So a renewal follows
// the release only if the server has to ask for its script. The bug: its refusal is then reported as a loss.
func rareRenewals(reportsEachRefusal bool) func(*lock) {
	return func(k *lock) {
		k.nodes[0] = k.connect(0, func(o *redis.Options) { o.PoolSize = 1 })
		usual := k.ttl * 4 / 5
		k.renewal = func(l *lease) {
			for next := usual; wait.For(l.ctx, next) == nil; {
				next = k.ttl / 20
				start := time.Now()
				switch v, _ := k.poll(k.ctx, k.keep, l); {
				case v == granted && l.confirm(start):
					next = usual - time.Since(start)
				case v == refused && reportsEachRefusal:
					l.end()
					l.lose()
				case v != unknown:
					l.end()
				}
			}
		}
	}
}

// onlyARelease does not renew its lease, and does not say when it ends.
func onlyARelease(k *lock) {
	k.renewal = nil
	k.show = func(l *lease) holdfast.Lease { return struct{ holdfast.Lease }{l} }
}

// watchedInVain watches the key before it compares the token, but deletes it outside a transaction.
func watchedInVain(k *lock) {
	onlyARelease(k)
	k.drop = func(ctx context.Context, c *redis.Client, l *lease) (deleted int64, err error) {
		err = c.Watch(ctx, func(tx *redis.Tx) error {
			owner, err := tx.Get(ctx, k.key).Result()
			if owner == l.token {
				deleted, err = tx.Del(ctx, k.key).Result()
			}
			return err
		}, k.key)
		if errors.Is(err, redis.Nil) {
			return 0, nil
		}
		return deleted, err
	}
}

// deletedInTime does not check the owner, because its clock says that the lease has not ended.
func deletedInTime(k *lock) {
	onlyARelease(k)
	k.release = func(ctx context.Context, l *lease) error {
		l.quit()
		if time.Now().After(l.Until()) {
			return holdfast.ErrNotHeld
		}
		return k.nodes[0].Del(ctx, k.key).Err()
	}
}

// besideTheLock gives each holder a second key, as for a count of its holds. The bug: a renewal that finds
// that key does not check who has the lock.
func besideTheLock(isTrusted bool) func(*lock) {
	return func(k *lock) {
		const beside = `local beside = KEYS[1] .. ":holds:" .. ARGV[1] `
		owns := mine
		if isTrusted {
			owns = `if redis.call("EXISTS", beside) == 0 then ` + mine + `end `
		}
		k.take = k.script(beside + `if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end
			redis.call("SET", beside, 1, "PX", ARGV[2]) return 1`)
		k.keep = k.script(beside + owns + `redis.call("PEXPIRE", KEYS[1], ARGV[2])
			redis.call("PEXPIRE", beside, ARGV[2]) return 1`)
		k.drop = k.script(beside + `redis.call("DEL", beside) ` + mine + `return redis.call("DEL", KEYS[1])`)
	}
}
