//go:build integration

package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// streamSyntax is the grammar of the stream commands, in the notation of [syntax].
var streamSyntax = []string{
	"XADD K ?NOMKSTREAM ?MAXLEN,I|MAXLEN,~,I|MINID,=,ID|MINID,~,ID ?LIMIT,I|MAXLEN,I NEWID S,S*", "XTRIM K MAXLEN,I|MAXLEN,~,I|MINID,ID|MINID,~,ID|LIMIT,I ?LIMIT,I",
	"XDEL K ID*", "XLEN K", "XRANGE K BOUND BOUND ?COUNT,I", "XREVRANGE K BOUND BOUND ?COUNT,I", "XSETID K ID ?ENTRIESADDED,I ?MAXDELETEDID,ID",
	"XGROUP CREATE K G ID|$ ?MKSTREAM ?ENTRIESREAD,I", "XGROUP SETID K G BOUND|$ ?ENTRIESREAD,I|MKSTREAM", "XGROUP DESTROY K G",
	"XGROUP CREATECONSUMER|DELCONSUMER K G C", "XACK K G ID*", "XPENDING K G", "XPENDING K G ?IDLE,I BOUND|- BOUND|+ I ?C",
	"XCLAIM K G C I ID* ?IDLE,I|TIME,I ?RETRYCOUNT,I ?FORCE ?JUSTID ?LASTID,ID", "XAUTOCLAIM K G C I BOUND ?COUNT,I ?JUSTID",
	"XINFO STREAM K ?FULL|FULL,COUNT,I", "XINFO GROUPS K", "XINFO CONSUMERS K G",
	"XREAD ?COUNT,I|COUNT,I|NOACK|GROUP,G,C STREAMS K,ID|K,$|K,>|K,K,ID,ID",
	"XREADGROUP GROUP G C ?COUNT,I ?NOACK STREAMS K,>|K,>|K,0|K,ID|K,$|K,K,>,ID",
}

// streamWork makes valid requests more frequent, and adds the commands on keys of any type.
var streamWork = []string{
	"XADD K NEWID f S", "XADD K NEWID f S", "XGROUP CREATE K G 0 MKSTREAM", "XREADGROUP GROUP G C COUNT 1 STREAMS K >",
	"DEL,K|RENAME,K,stream2|COPY,K,stream2,REPLACE|RENAME,stream2,K|SET,K,v|EXPIRE,K,59|TYPE,K|LPUSH,K,v|SUNIONSTORE,K,none|FLUSHDB",
}

var streamStore = []string{
	"XADD stream 1-0 f a", "XADD stream 1-1 f b", "XADD stream 2-0 g c h d", "XADD stream 3-0 f e", "XADD stream 4-0 f f",
	"XGROUP CREATE stream g1 0", "XREADGROUP GROUP g1 c1 COUNT 2 STREAMS stream >", "COPY stream stream2", "SET str v",
}

// inBothProtocols runs f for a number of rounds with each protocol, until it returns a difference.
func inBothProtocols(t *testing.T, rounds int, f func(p *pair, r *rand.Rand, protocol string) string) {
	if needs.Long() {
		rounds *= 10
	}
	for seed, protocol := range []string{"2", "3"} {
		t.Run("RESP"+protocol, func(t *testing.T) {
			p, r := newPair(t), rand.New(rand.NewPCG(1, uint64(seed)))
			d := p.do("HELLO", protocol)
			for i := 0; i < rounds && d == ""; i++ {
				d = f(p, r, protocol)
			}
			if d != "" {
				t.Fatal(d)
			}
			t.Logf("%d commands compared", p.compared)
		})
	}
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// TestStreamsAsRealRedis compares the reply to each command, and the whole stream after it.
func TestStreamsAsRealRedis(t *testing.T) {
	forms := slices.Concat(streamSyntax, streamWork)
	inBothProtocols(t, 100, func(p *pair, r *rand.Rand, _ string) string {
		var steps []step
		for _, request := range streamStore {
			steps = append(steps, step{Args: strings.Fields(request)})
		}
		for range 30 {
			args := ask(r, pick(r, forms...), "stream")
			switch r.IntN(20) {
			case 0:
				args = args[:1+r.IntN(len(args))]
			case 1:
				args = append(args, "x")
			case 2, 3:
				args = append([]string{"EVAL", "return redis.call(unpack(ARGV))", "0"}, args...)
			case 4, 5, 6:
				steps = append(steps, step{Move: pick[time.Duration](r, 1, 2, 10, 100, 60_000, -3) * time.Millisecond})
			}
			steps = append(steps, step{Args: args}, step{Args: []string{"XINFO", "STREAM", "stream", "FULL"}})
		}
		return p.run(steps)
	})
}

// TestApproximateTrimmingAsRealRedis needs long streams, since only whole listpacks are removed.
func TestApproximateTrimmingAsRealRedis(t *testing.T) {
	inBothProtocols(t, 4, func(p *pair, r *rand.Rand, _ string) string {
		var steps []step
		longest := pick(r, 10, 70, 140, 5000)
		for i := 1; i < 800; i++ {
			value := pick(r, strings.Repeat("v", 1+r.IntN(longest)), fmt.Sprint(r.Int64()>>r.IntN(64)), fmt.Sprint(-r.IntN(5000)))
			request := fmt.Sprintf("XADD stream MAXLEN ~ 400 %d %s %s", i*50, pick(r, "f", "f", "event 1 g"), value)
			if r.IntN(10) == 0 {
				request = pick(r, "XINFO STREAM stream", "XTRIM stream MAXLEN 380", "XTRIM stream MAXLEN ~ 200 LIMIT 90",
					fmt.Sprint("XDEL stream ", (i-1)*50), fmt.Sprint("XTRIM stream MINID ~ ", i*20), fmt.Sprintf("XREVRANGE stream %d - COUNT 3", i*40))
			}
			steps = append(steps, step{Args: strings.Fields(request)})
		}
		return p.run(steps)
	})
}

// TestBlockedReadersAsRealRedis also compares what stream commands mean for WATCH, client tracking and
// keyspace notifications.
func TestBlockedReadersAsRealRedis(t *testing.T) {
	forms := slices.Concat(streamSyntax, streamWork, streamWork, []string{"MULTI", "EXEC", "EXEC", "WATCH K", "CLIENT TRACKING ON"})
	blocking := []string{
		"XREAD ?COUNT,1 BLOCK I STREAMS K,$|K,ID|K,stream2,$,$", "XREADGROUP GROUP g1 C ?COUNT,1 ?NOACK BLOCK I|0 STREAMS stream,>|stream,>|K,0|stream,stream2,>,>",
	}
	inBothProtocols(t, 80, func(p *pair, r *rand.Rand, protocol string) string {
		var turns []turn
		add := func(on int, args ...string) { turns = append(turns, turn{on, step{Args: args}}) }
		for _, request := range streamStore {
			add(0, strings.Fields(request)...)
		}
		add(0, "EVAL", "return redis.call('xread', 'block', 1, 'streams', 'stream', '$')", "0")
		if r.IntN(3) == 0 {
			add(2, "CONFIG", "SET", noticeSetting, pick(r, "Kt", "KA", "Kx"))
			add(2, "SUBSCRIBE", "__keyspace@0__:stream")
		}
		for range 50 {
			switch r.IntN(10) {
			case 0:
				// Reads time out before keys expire. Within one move, Redis could do either first.
				for _, ms := range []time.Duration{1, 5, 101, 60_000}[:1+r.IntN(4)] {
					turns = append(turns, turn{step: step{Move: ms * time.Millisecond}})
				}
			case 1, 2, 3:
				add(1+r.IntN(members-1), ask(r, pick(r, blocking...), "stream")...)
			default:
				add(pick(r, 0, 0, 0, 1), ask(r, pick(r, forms...), "stream")...)
			}
		}
		p.setClock(epoch)
		c := p.gather(protocol)
		defer c.scatter()
		return c.execute(turns)
	})
}

// TestBitfieldsAsRealRedis keeps changing one string, so that fields overlap and overflow.
func TestBitfieldsAsRealRedis(t *testing.T) {
	inBothProtocols(t, 1000, func(p *pair, r *rand.Rand, _ string) string {
		return p.do(ask(r, "BITFIELD bits OVERFLOW WRAP|SAT|FAIL SET|INCRBY BITS AT N GET BITS AT", "")...) + p.do("GET", "bits")
	})
}
