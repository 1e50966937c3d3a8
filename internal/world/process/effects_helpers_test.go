package process

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/world/redis/keyspace"
)

// written is a command that changes keys, with the setup that it needs.
type written struct {
	before []string
	does   string
	// nameless means that the trace cannot attribute the result to an owner.
	nameless bool
}

// dump is a placeholder for the reply to DUMP lock:a.
const dump = "{dump}"

var (
	token = []string{"set lock:a token px 60000"}
	both  = []string{"set lock:a one px 60000", "set lock:b two"}
	list  = []string{"rpush lock:a 1 2 3", "pexpire lock:a 60000"}
	plain = []string{"sadd lock:a 1 2 3", "sadd lock:b 3 4"}
	held  = []string{"hset lock:a me 1 you 2", "pexpire lock:a 60000"}
	queue = []string{"zadd lock:a 1 one 2 two 2 too 3 three", "zadd lock:b 5 one 7 seven"}
	array = []string{"arset lock:a 0 x y", "pexpire lock:a 60000"}
	flow  = []string{"xadd lock:a 1-1 f v", "xgroup create lock:a g 0"}
)

// allWritten returns every command that can write, expire, move or delete a key, with its variants.
// TestTraceKnowsEveryCommand checks that it is complete for each server.
func allWritten() []written {
	all := slices.Concat(writtenStrings, writtenKeys, writtenHashes, writtenSorted)
	for _, w := range writtenUnnamed {
		w.nameless = true
		all = append(all, w)
	}
	return all
}

var writtenStrings = []written{
	{does: "set lock:a token nx px 5000"}, {before: token, does: "set lock:a other nx px 5000"}, {before: token, does: "set lock:a other"},
	{before: token, does: "set lock:a other keepttl"}, {before: token, does: "set lock:a other xx get ex 7"},
	{does: "set lock:a token pxat 4102444800000"}, {does: "set lock:a token exat 4102444800"}, {does: "set lock:a token pxat 1000"},
	{does: "setnx lock:a token"}, {before: token, does: "setnx lock:a other"}, {before: token, does: "getset lock:a other"},
	{does: "setex lock:a 5 token"}, {does: "psetex lock:a 5000 token"}, {before: token, does: "psetex lock:a 5000 other"},
	{before: token, does: "mset lock:a other lock:b two"}, {does: "msetnx lock:a one lock:b two"}, {before: token, does: "msetnx lock:b two lock:a one"},
	{before: token, does: "append lock:a more"}, {does: "append lock:a more"}, {before: token, does: "setrange lock:a 7 s"},
	{does: "incr lock:a"}, {before: []string{"set lock:a 41"}, does: "incr lock:a"}, {before: []string{"set lock:a 41"}, does: "incrby lock:a 9"},
	{before: []string{"set lock:a 41"}, does: "decr lock:a"}, {before: []string{"set lock:a 41"}, does: "decrby lock:a -9"}, {before: token, does: "incr lock:a"},
	{before: []string{"set lock:a 0.1"}, does: "incrbyfloat lock:a 0.2"}, {before: []string{"incr lock:a"}, does: "incrbyfloat lock:a 2.5"},
	{before: token, does: "getdel lock:a"}, {before: token, does: "getex lock:a"}, {before: token, does: "getex lock:a ex 8"},
	{before: token, does: "getex lock:a persist"}, {before: token, does: "getex lock:a pxat 1000"},
	{before: token, does: "delex lock:a ifeq token"}, {before: token, does: "delex lock:a ifeq other"}, {before: token, does: "delex lock:a"},
	{before: token, does: "delifeq lock:a token"}, {before: token, does: "delifeq lock:a other"},
	{does: "msetex 2 lock:a one lock:b px nx ex 7"}, {before: token, does: "msetex 2 lock:b two lock:a one nx px 5000"},
	{before: token, does: "msetex 2 lock:a one lock:b two keepttl"}, {before: token, does: "msetex 1 lock:a one"},
}

var writtenKeys = []written{
	{before: both, does: "del lock:a lock:b lock:c"}, {before: both, does: "unlink lock:a lock:c"},
	{before: both, does: "expire lock:b 9"}, {before: both, does: "pexpire lock:b 9000"}, {before: both, does: "expireat lock:b 4102444800"},
	{before: both, does: "pexpireat lock:b 4102444800000"}, {before: both, does: "pexpire lock:b 0"}, {before: both, does: "pexpire lock:c 1000"},
	{before: both, does: "persist lock:a"}, {before: both, does: "persist lock:b"},
	{before: both, does: "rename lock:a lock:b"}, {before: both, does: "rename lock:a lock:c"}, {before: both, does: "rename lock:a lock:a"},
	{before: []string{"set mine token px 60000"}, does: "rename mine lock:a"}, {before: token, does: "rename lock:a mine"},
	{before: both, does: "renamenx lock:a lock:b"}, {before: both, does: "renamenx lock:a lock:c"},
	{before: both, does: "copy lock:a lock:b"}, {before: both, does: "copy lock:a lock:b replace"}, {before: both, does: "copy lock:a lock:b db 3"},
	{before: held, does: "copy lock:a lock:b"},
	{before: both, does: "move lock:a 2"}, {before: []string{"select 2", "set lock:a other", "select 0", "set lock:a token"}, does: "move lock:a 2"},
	{before: both, does: "swapdb 0 2"}, {before: []string{"set lock:a one", "select 2", "set lock:a two", "set lock:b three", "select 0"}, does: "swapdb 2 0"},
	{before: []string{"set lock:a one", "select 2", "set lock:a two", "select 0"}, does: "flushdb"},
	{before: []string{"set lock:a one", "select 2", "set lock:a two", "select 0"}, does: "flushdb async"},
	{before: []string{"set lock:a one", "select 2"}, does: "flushdb"}, {before: []string{"set lock:a one", "select 2"}, does: "flushall"},
	{before: []string{"select 2"}, does: "set lock:a token px 5000"}, {before: []string{"select 2", "set lock:a token"}, does: "del lock:a"},
	{before: token, does: "restore lock:b 0 " + dump}, {before: token, does: "restore lock:a 5000 " + dump + " replace"},
	{before: token, does: "restore lock:b 4102444800000 " + dump + " absttl"}, {before: token, does: "restore lock:a 0 " + dump},
	{before: held, does: "restore lock:b 0 " + dump}, {before: queue, does: "restore lock:c 0 " + dump}, {before: list, does: "restore lock:b 0 " + dump},
	{before: token, does: "restore-asking lock:b 0 " + dump},
}

var writtenHashes = []written{
	{does: "hset lock:a me 1 you 2"}, {before: held, does: "hset lock:a me 5"}, {before: held, does: "hmset lock:a me 5"},
	{before: held, does: "hsetnx lock:a me 5"}, {before: held, does: "hsetnx lock:a they 5"},
	{before: held, does: "hincrby lock:a me -3"}, {before: held, does: "hincrby lock:a they 3"}, {before: held, does: "hincrbyfloat lock:a me 0.5"},
	{before: held, does: "hdel lock:a me they"}, {before: held, does: "hdel lock:a me you"}, {before: held, does: "hgetdel lock:a fields 1 me"},
	{before: held, does: "hsetex lock:a ex 9 fields 2 me 8 they 9"}, {before: held, does: "hgetex lock:a ex 9 fields 1 me"},
	{before: held, does: "hexpire lock:a 9 fields 1 me"}, {before: held, does: "hpexpire lock:a 0 fields 1 me"},
	{before: held, does: "hexpireat lock:a 4102444800 nx fields 2 me you"}, {before: held, does: "hpexpireat lock:a 1000 fields 2 me you"},
	{before: slices.Concat(held, []string{"hexpire lock:a 9 fields 1 me"}), does: "hpersist lock:a fields 1 me"},
	{before: slices.Concat(held, []string{"hpexpire lock:a 1 fields 1 me", "wait 1 20"}), does: "hset lock:a you 4"},
}

var writtenSorted = []written{
	{does: "zadd lock:a 1 me"}, {before: queue, does: "zadd lock:a nx 9 one 9 nine"}, {before: queue, does: "zadd lock:a xx ch 9 one 9 nine"},
	{before: queue, does: "zadd lock:a gt 0 one 9 two"}, {before: queue, does: "zadd lock:a lt 0 one 9 two"}, {before: queue, does: "zadd lock:a incr 5 one"},
	{before: queue, does: "zincrby lock:a 5 one"}, {before: queue, does: "zrem lock:a one none"}, {before: queue, does: "zrem lock:b one seven"},
	{before: queue, does: "zremrangebyscore lock:a -inf (2"}, {before: queue, does: "zremrangebyscore lock:a 2 +inf"},
	{before: queue, does: "zremrangebyrank lock:a 1 -2"}, {before: []string{"zadd lock:a 0 a 0 b 0 c"}, does: "zremrangebylex lock:a [a (c"},
	{before: queue, does: "zpopmin lock:a"}, {before: queue, does: "zpopmin lock:a 2"}, {before: queue, does: "zpopmax lock:a 9"},
	{before: queue, does: "bzpopmin lock:c lock:a 1"}, {before: queue, does: "bzpopmax lock:a 1"},
	{before: queue, does: "zmpop 2 lock:c lock:a max count 2"}, {before: queue, does: "bzmpop 1 1 lock:a min"},
	{before: queue, does: "zunionstore lock:c 2 lock:a lock:b weights 2 1"}, {before: queue, does: "zinterstore lock:a 2 lock:a lock:b aggregate max"},
	{before: queue, does: "zdiffstore lock:c 2 lock:a lock:b"}, {before: queue, does: "zinterstore lock:a 2 lock:a lock:x"},
}

var writtenUnnamed = []written{
	{before: token, does: "setbit lock:a 3 1"}, {before: token, does: "bitfield lock:a set u8 0 65"}, {before: both, does: "bitop and lock:a lock:a lock:b"},
	{does: "pfadd lock:a x"}, {before: []string{"pfadd lock:a x"}, does: "pfmerge lock:b lock:a"}, {before: []string{"pfadd lock:a x"}, does: "pfdebug getreg lock:a"},
	{does: "rpush lock:a 1"}, {does: "lpush lock:a 1"}, {before: list, does: "rpushx lock:a 4"}, {before: list, does: "lpushx lock:b 4"},
	{before: list, does: "lpop lock:a"}, {before: list, does: "rpop lock:a 3"}, {before: list, does: "lset lock:a 0 9"},
	{before: list, does: "linsert lock:a before 2 9"}, {before: list, does: "lrem lock:a 0 1"}, {before: list, does: "ltrim lock:a 1 1"}, {before: list, does: "ltrim lock:a 5 6"},
	{before: list, does: "lmove lock:a lock:b left right"}, {before: list, does: "rpoplpush lock:a lock:b"}, {before: list, does: "lmpop 2 lock:b lock:a left count 3"},
	{before: list, does: "blpop lock:b lock:a 1"}, {before: list, does: "brpop lock:a 1"}, {before: list, does: "blmove lock:a lock:b left right 1"},
	{before: list, does: "brpoplpush lock:a lock:b 1"}, {before: list, does: "blmpop 1 1 lock:a left"}, {before: list, does: "sort lock:a store lock:b"},
	{does: "sadd lock:a 1"}, {before: plain, does: "srem lock:a 1 2 3"}, {before: plain, does: "spop lock:a"}, {before: plain, does: "smove lock:a lock:b 1"},
	{before: plain, does: "sinterstore lock:c lock:a lock:b"}, {before: plain, does: "sunionstore lock:a lock:a lock:b"}, {before: plain, does: "sdiffstore lock:a lock:c lock:b"},
	{before: queue, does: "zrangestore lock:c lock:a 0 1"}, {does: "geoadd lock:a 13.3 38.1 x"},
	{before: []string{"geoadd lock:a 13.3 38.1 x"}, does: "georadius lock:a 13 38 200 km store lock:b"},
	{before: []string{"geoadd lock:a 13.3 38.1 x"}, does: "georadiusbymember lock:a x 200 km store lock:b"},
	{before: []string{"geoadd lock:a 13.3 38.1 x"}, does: "geosearchstore lock:b lock:a fromlonlat 13 38 byradius 200 km"},
	{does: "xadd lock:a * f v"}, {before: flow, does: "xdel lock:a 1-1"}, {before: flow, does: "xtrim lock:a maxlen 0"}, {before: flow, does: "xsetid lock:a 5-1"},
	{before: flow, does: "xreadgroup group g me streams lock:a >"}, {before: flow, does: "xack lock:a g 1-1"}, {before: flow, does: "xclaim lock:a g me 0 1-1"},
	{before: flow, does: "xautoclaim lock:a g me 0 0"}, {before: flow, does: "xgroup destroy lock:a g"},
	{before: flow, does: "xdelex lock:a ids 1 1-1"}, {before: flow, does: "xackdel lock:a g ids 1 1-1"},
	{before: flow, does: "xnack lock:a g fail ids 1 1-1 force"}, {before: flow, does: "xidmprecord lock:a p i 1-1"},
	{before: flow, does: "xcfgset lock:a idmp-maxsize 9"},
	{does: "increx lock:a ex 9"}, {before: []string{"set lock:a 41 px 60000"}, does: "increx lock:a byint 2 ex 9 enx"},
	{before: []string{"set lock:a 41 px 60000"}, does: "increx lock:a persist"},
	{does: "arset lock:a 0 x"}, {does: "armset lock:a 0 x 2 y"}, {does: "arinsert lock:a x"}, {does: "arring lock:a 2 x y z"},
	{before: array, does: "arseek lock:a 1"}, {before: array, does: "ardel lock:a 0"}, {before: array, does: "ardelrange lock:a 0 9"},
}

func arguments(t *testing.T, conn *redis.Conn, line string) []any {
	t.Helper()
	var args []any
	for word := range strings.FieldsSeq(line) {
		if word == dump {
			text, err := conn.Dump(t.Context(), "lock:a").Result()
			must(t, err)
			word = text
		}
		args = append(args, word)
	}
	return args
}

// traceDiffs returns the differences between the traced and the actual state of n1.
func traceDiffs(t *testing.T, w *World, nameless bool) (differences []string) {
	t.Helper()
	tr := w.trace.tracers["n1"]
	holds, err := tr.snapshot(t.Context())
	must(t, err)
	tr.mu.Lock()
	defer tr.mu.Unlock()
	now := time.Now()
	for id := range tr.stream.Keys {
		if holds[id] == nil && !tr.stream.Keys[id].Over(now) {
			differences = append(differences, fmt.Sprintf("%v is not there", id))
		}
	}
	for id, is := range holds {
		k := tr.stream.Keys[id]
		if k != nil {
			k.Lapse(now)
		}
		switch {
		case k == nil && is.Over(now): // it expired just as it was read
		case k == nil:
			differences = append(differences, fmt.Sprintf("%v is there", id))
		case (k.Expire == 0) != (is.Expire == 0) || max(k.Expire-is.Expire, is.Expire-k.Expire) > 1000: // of 5 seconds or more, on a busy machine
			differences = append(differences, fmt.Sprintf("%v ends at %d, not at %d", id, is.Expire, k.Expire))
		case k.Kind == keyspace.Other && (nameless || is.Kind == keyspace.Other):
		case k.Kind == keyspace.Counter && k.Value == "" && nameless: // the counter's initial value is unknown
		case k.Value != is.Value || !reflect.DeepEqual(k.Fields, is.Fields):
			differences = append(differences, fmt.Sprintf("%v holds %q %v, not %q %v", id, is.Value, is.Fields, k.Value, k.Fields))
		}
	}
	return differences
}
