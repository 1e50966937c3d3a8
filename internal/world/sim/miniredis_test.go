//go:build integration

package sim

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// syntax is the grammar of the commands on keys. K is a key, S a string, I an integer, F a float, P a
// pattern and L a lexicographic bound; ? is optional, * repeats up to three times, and a word that
// is not in [samples] is literal.
var syntax = []string{
	"BITFIELD K ?OVERFLOW,SAT|OVERFLOW,x GET,BITS,AT|SET,BITS,AT,N|INCRBY,BITS,AT,N|GET*", "BITFIELD_RO K ?GET,BITS,AT* ?SET,u8,0,1",
	"APPEND K S", "COPY K K ?DB,I ?REPLACE", "DBSIZE", "DECR K", "DECRBY K I", "DEL K*", "ECHO S", "EXISTS K*", "EXPIRE K I ?NX|XX|GT|LT", "EXPIREAT K I ?NX|XX|GT|LT",
	"EXPIRETIME K", "FLUSHALL ?ASYNC|SYNC|x", "FLUSHDB ?ASYNC|SYNC|x", "GET K", "GETBIT K I", "GETDEL K", "GETEX K ?EX,I|PX,I|PERSIST", "GETRANGE K I I", "GETSET K S",
	"HDEL K S*", "HEXISTS K S", "HGET K S", "HGETALL K", "HINCRBY K S I", "HINCRBYFLOAT K S F", "HKEYS K", "HLEN K", "HMGET K S*", "HMSET K S,S*", "HRANDFIELD K ?I ?WITHVALUES",
	"HSCAN K I ?MATCH,P ?COUNT,I", "HSET K S,S*", "HSETNX K S S", "HSTRLEN K S", "HVALS K", "INCR K", "INCRBY K I", "INCRBYFLOAT K F", "KEYS P",
	"LINDEX K I", "LINSERT K BEFORE|AFTER|x S S", "LLEN K", "LMOVE K K LEFT|RIGHT LEFT|RIGHT|x", "LMPOP I K* LEFT|RIGHT ?COUNT,I", "LPOP K ?I", "LPOS K S ?RANK,I ?COUNT,I ?MAXLEN,I",
	"LPUSH K S*", "LPUSHX K S*", "LRANGE K I I", "LREM K I S", "LSET K I S", "LTRIM K I I", "MGET K*", "MOVE K I", "MSET K,S*", "MSETNX K,S*", "PERSIST K", "PEXPIRE K I ?NX|XX|GT|LT ?GT",
	"PEXPIREAT K I", "PEXPIRETIME K", "PSETEX K I S", "PTTL K", "RENAME K K", "RENAMENX K K", "RPOP K ?I", "RPOPLPUSH K K", "RPUSH K S*", "RPUSHX K S*",
	"SADD K S*", "SCARD K", "SDIFF K*", "SDIFFSTORE K K*", "SET K S ?NX|XX ?GET ?EX,I|PX,I|KEEPTTL", "SETBIT K I I", "SETEX K I S", "SETNX K S", "SETRANGE K I S", "SINTER K*",
	"SINTERCARD I K* ?LIMIT,I", "SINTERSTORE K K*", "SISMEMBER K S", "SMEMBERS K", "SMISMEMBER K S*", "SMOVE K K S", "SPOP K ?I", "SRANDMEMBER K ?I", "SREM K S*", "SSCAN K 0 ?MATCH,P",
	"STRLEN K", "SUNION K*", "SUNIONSTORE K K*", "TOUCH K*", "TTL K", "TYPE K", "UNLINK K*",
	"ZADD K ?NX|XX ?GT|LT ?CH ?INCR F,S*", "ZCARD K", "ZCOUNT K F F", "ZDIFF I K* ?WITHSCORES", "ZDIFFSTORE K I K*", "ZINCRBY K F S", "ZINTER I K* ?WEIGHTS,F ?AGGREGATE,MIN|AGGREGATE,MAX ?WITHSCORES",
	"ZINTERCARD I K* ?LIMIT,I", "ZINTERSTORE K I K* ?WEIGHTS,F,F ?AGGREGATE,SUM|AGGREGATE,x", "ZLEXCOUNT K L L", "ZMPOP I K* MIN|MAX ?COUNT,I", "ZMSCORE K S*", "ZPOPMAX K ?I", "ZPOPMIN K ?I",
	"ZRANGE K I I ?BYSCORE ?REV ?LIMIT,I,I ?WITHSCORES", "ZRANGE K L L BYLEX ?REV ?LIMIT,I,I ?WITHSCORES", "ZRANGEBYLEX K L L ?LIMIT,I,I", "ZRANGEBYSCORE K F F ?WITHSCORES ?LIMIT,I,I",
	"ZRANK K S ?WITHSCORE|x ?x",
	"ZREM K S*", "ZREMRANGEBYLEX K L L", "ZREMRANGEBYRANK K I I", "ZREMRANGEBYSCORE K F F", "ZREVRANGE K I I ?WITHSCORES", "ZREVRANGEBYLEX K L L ?LIMIT,I,I",
	"ZREVRANGEBYSCORE K F F ?WITHSCORES ?LIMIT,I,I", "ZREVRANK K S ?WITHSCORE",
	"ZSCAN K I ?MATCH,P ?COUNT,I", "ZSCORE K S", "ZUNION I K* ?WEIGHTS,F,F ?WITHSCORES", "ZUNIONSTORE K I K* ?AGGREGATE,MAX",
}

// drawn lists commands whose reply is random or depends on the order of a hash table.
var drawn = []string{"RANDOMKEY", "SCAN", "QUIT", "ZRANDMEMBER"}

var store = [][]string{
	{"FLUSHALL"}, {"SET", "str", "hello"}, {"SET", "num", "10"}, {"RPUSH", "list", "a", "b", "c", "a"}, {"SADD", "set", "a"}, {"SADD", "set2", "b"}, {"HSET", "hash", "f", "1"}, {"HSET", "hash2", "m", "x"},
	{"ZADD", "zset", "1", "a", "2", "b", "3", "m"}, {"ZADD", "zset2", "1", "a", "5", "x"}, {"SET", "ttl", "v", "PX", "100000"}, {"XADD", "stream", "1", "f", "v"},
}

// TestEveryCommandOnKeys compares each simulated command with a real server, with all options, with
// invalid arguments, and on keys of every type. It also compares what other connections are notified of.
func TestEveryCommandOnKeys(t *testing.T) {
	elsewhere := slices.Concat(commonCommands, ownCommands[needs.NewestRedis], ownCommands[needs.NewestValkey])
	for name := range commandSpecs {
		simulated := miniredisCommands[name] || ownDataHandler(name) != nil
		tried := slices.ContainsFunc(slices.Concat(syntax, streamSyntax), func(s string) bool { return strings.HasPrefix(s+" ", name+" ") })
		tried = tried || slices.ContainsFunc(elsewhere, func(c command) bool { return c.name == name })
		if simulated && !tried && !slices.Contains(drawn, name) {
			t.Errorf("%s is not tried", name)
		}
	}
	for _, protocol := range []string{"2", "3"} {
		t.Run("RESP"+protocol, func(t *testing.T) {
			p, r := newPair(t), rand.New(rand.NewPCG(1, 2))
			if d := p.do("HELLO", protocol); d != "" {
				t.Fatal(d)
			}
			c := p.gather("3")
			defer c.scatter()
			if d := c.do(0, "HELLO", protocol) + c.do(0, "CONFIG", "SET", noticeSetting, "EA") +
				c.do(1, "PSUBSCRIBE", "*") + c.do(2, "CLIENT", "TRACKING", "ON"); d != "" {
				t.Fatal(d)
			}
			for _, form := range syntax {
				wrong := 0
				for i := range 40 {
					if i%8 == 0 {
						for _, args := range store {
							if d := p.do(args...); d != "" {
								t.Fatal(d)
							}
						}
						c.forget()
					}
					key := []string{"str", "num", "list", "set", "hash", "zset", "zset2", "ttl", "stream", "none"}[r.IntN(10)]
					args := ask(r, form, key)
					d := c.do(2, "TYPE", key) + c.do(0, args...)
					if d == "" {
						d = p.do("TYPE", key)
					}
					if d == "" {
						d = p.do("PTTL", key)
					}
					if d != "" && wrong < 3 {
						t.Errorf("%s\nafter %q", d, args)
						wrong++
					}
				}
			}
		})
	}
}
