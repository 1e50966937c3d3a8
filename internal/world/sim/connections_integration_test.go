//go:build integration

package sim

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

var (
	aList    = one("list", "queue", "list", "queue", "text")
	aText    = one("text", "text", "num", "list")
	anything = one("list", "queue", "text", "num", "hash", "zset")
	seconds1 = one("0", "0.01", "0.1", "1", "5")
	aChannel = one("a", "b", "a1")
)

// together lists the commands through which connections interact.
var together = []command{
	{"WATCH", []part{many(anything)}}, {"WATCH", []part{anything}}, {"UNWATCH", nil}, {"MULTI", nil}, {"MULTI", nil}, {"MULTI", nil},
	{"EXEC", nil}, {"EXEC", nil}, {"EXEC", nil}, {"EXEC", nil}, {"DISCARD", nil},
	{"SET", []part{aText, value}}, {"SET", []part{aText, value, one("NX"), one("PX"), millis}}, {"SET", []part{aText, value, words("KEEPTTL", "GET", "XX")}},
	{"SETNX", []part{aText, value}}, {"GETSET", []part{aText, value}}, {"GETDEL", []part{aText}}, {"GETEX", []part{aText, words("PERSIST")}},
	{"MSET", []part{one("text"), value, one("num"), value}}, {"APPEND", []part{aText, value}}, {"GET", []part{aText}}, {"INCR", []part{one("num")}},
	{"DEL", []part{many(anything)}}, {"UNLINK", []part{anything}}, {"PEXPIRE", []part{anything, millis}}, {"PEXPIRE", []part{anything, one("0", "-1")}},
	{"PERSIST", []part{anything}}, {"RENAME", []part{one("text"), one("num", "other")}}, {"COPY", []part{aText, one("num", "other"), words("REPLACE")}}, {"EXISTS", []part{anything}},
	{"HSET", []part{one("hash"), one("f", "g"), one("1", "2")}}, {"HDEL", []part{one("hash"), one("f", "g")}}, {"HINCRBY", []part{one("hash"), one("f"), one("1")}},
	{"ZADD", []part{one("zset"), one("1", "2", "1.5"), one("m", "n")}}, {"ZREM", []part{one("zset"), one("m", "n")}}, {"ZPOPMIN", []part{one("zset")}},
	{"ZINCRBY", []part{one("zset"), one("0", "1"), one("m", "n")}}, {"ZREMRANGEBYSCORE", []part{one("zset"), one("0"), one("1", "9")}},
	{"LPUSH", []part{aList, many(value)}}, {"RPUSH", []part{aList, value}}, {"LPOP", []part{aList}}, {"RPOP", []part{aList}}, {"LREM", []part{aList, one("0"), value}},
	{"LTRIM", []part{one("list"), one("0", "1"), one("0", "-1")}}, {"RPOPLPUSH", []part{one("list"), one("queue", "list")}}, {"LPUSHX", []part{aList, value}},
	{"LMOVE", []part{one("list"), one("queue"), one("LEFT", "RIGHT"), one("left", "right")}},
	{"BLPOP", []part{many(aList), seconds1}}, {"BRPOP", []part{aList, seconds1}}, {"BLPOP", []part{aList, one("x", "-1", "inf")}},
	{"BLMOVE", []part{one("list"), one("queue", "text"), one("LEFT", "RIGHT", "UP"), one("left", "right"), seconds1}},
	{"BRPOPLPUSH", []part{one("list"), one("queue"), seconds1}},
	{"BZPOPMIN", []part{one("zset"), seconds1}}, {"BZPOPMAX", []part{one("zset", "text"), seconds1}},
	{"EVAL", []part{one(callScript), one("0"), one("BLPOP", "BZPOPMIN"), anything, seconds1}},
	{"EVAL", []part{one(callScript), one("0"), one("BRPOPLPUSH"), aList, aList, seconds1}},
	{"EVAL", []part{one(callScript), one("0"), one("WAIT"), one("0", "1"), one("0")}},
	{"SET", []part{aText, value, one("PXAT"), one("1")}},
	{"SUBSCRIBE", []part{many(aChannel)}}, {"SUBSCRIBE", []part{one("__keyevent@0__:expired", "__keyevent@0__:del", "__keyspace@0__:text")}},
	{"PSUBSCRIBE", []part{one("a*", "?", "[ab]", "__key*", "__keyspace@0__:*")}}, {"UNSUBSCRIBE", []part{aChannel}}, {"PUNSUBSCRIBE", []part{one("a*", "?")}},
	{"PUBLISH", []part{aChannel, value}}, {"PUBLISH", []part{aChannel, value}}, {"SSUBSCRIBE", []part{aChannel}}, {"SPUBLISH", []part{aChannel, value}},
	{"PUBSUB", []part{one("NUMPAT")}}, {"PUBSUB", []part{one("NUMSUB"), many(aChannel)}}, {"PING", []part{words("x")}},
	{"CONFIG", []part{one("SET"), one("notify-keyspace-events"), one("AKE", "Ex", "Kg$", "", "EAlx", "KEgx")}}, {"CONFIG", []part{one("GET"), one("notify-keyspace-events")}},
	{"EVAL", []part{one("redis.call('publish', 'a', 'x') return redis.call('del', KEYS[1])"), one("1"), anything}},
	{"EVAL", []part{one("redis.call('rpush', 'list', 1, 2) redis.call('rpush', 'queue', 3) return 1"), one("0")}},
	{"CLIENT", []part{one("TRACKING"), one("ON"), words("NOLOOP", "OPTIN", "OPTOUT", "WHAT")}}, {"CLIENT", []part{one("TRACKING"), one("ON", "ON", "OFF", "x")}},
	{"CLIENT", []part{one("CACHING"), one("YES", "NO", "x")}}, {"GET", []part{aText}}, {"MGET", []part{many(aText)}}, {"LRANGE", []part{aList, one("0"), one("-1")}},
	{"EVAL", []part{one("redis.call('set', KEYS[1], 1, 'NX') return redis.call('get', KEYS[1])", "return redis.call('exists', 'num')"), one("1"), aText}},
	{"SELECT", []part{one("0", "1", "1", "16", "x", "-1")}}, {"SELECT", []part{one("1")}}, {"MOVE", []part{anything, one("0", "1")}}, {"FLUSHDB", []part{words("ASYNC")}},
	{"COPY", []part{aText, one("num", "text"), one("DB"), one("0", "1"), words("REPLACE")}}, {"PSUBSCRIBE", []part{one("__keyspace@1__:*")}},
	{"EVAL", []part{one("redis.call('select', 1) return redis.call('set', KEYS[1], 1)"), one("1"), aText}},
	{"FLUSHALL", nil}, {"WAIT", []part{one("0"), one("0", "x", "-1")}}, {"NOSUCH", nil}, {"GET", nil}, {"EXEC", []part{one("x")}}, {"WATCH", nil},
}

func turns(t *rapid.T) turn {
	on := rapid.IntRange(0, members-1).Draw(t, "connection")
	if rapid.IntRange(0, 9).Draw(t, "kind") == 0 {
		move := rapid.SampledFrom([]time.Duration{0, 1, 10, 100, 1000, 5001}).Draw(t, "move")
		return turn{On: on, step: step{Move: move * time.Millisecond}}
	}
	c := rapid.SampledFrom(together).Draw(t, "command")
	args := []string{c.name}
	for _, p := range c.args {
		args = append(args, p(t)...)
	}
	return turn{On: on, step: step{Args: args}}
}

// TestConnectionsMeetAsInRealRedis compares transactions, pub/sub and blocking commands with a
// redis-server, using random commands on several connections.
func TestConnectionsMeetAsInRealRedis(t *testing.T) {
	needs.FixedSeed(t)
	for _, protocol := range []string{"2", "3"} {
		t.Run("RESP"+protocol, func(t *testing.T) {
			p := newPair(t)
			rapid.Check(t, func(rt *rapid.T) {
				all := rapid.SliceOfN(rapid.Custom(turns), 30, 60).Draw(rt, "turns")
				p.setClock(epoch)
				c := p.gather(protocol)
				defer c.scatter()
				if d := c.execute(all); d != "" {
					rt.Fatal(d)
				}
			})
			t.Logf("%d commands compared", p.compared)
		})
	}
}
