//go:build realtime

package process

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/world/redis/redisadmin"
)

// renew and release are the scripts of every lock on one Redis.
var (
	renew = redis.NewScript(`if redis.call('get', KEYS[1]) == ARGV[1] then
		return redis.call('pexpire', KEYS[1], ARGV[2]) else return 0 end`)
	release = redis.NewScript(`if redis.call('get', KEYS[1]) == ARGV[1] then
		return redis.call('del', KEYS[1]) else return 0 end`)
)

func TestTraceFollowsALock(t *testing.T) {
	r := new(record)
	w := start(t, cluster.Single, 1, 2, func(cfg *Config) { cfg.OnServer = r.add })
	ctx := t.Context()
	c1, c2 := dial(t, w, "c1", "n1"), dial(t, w, "c2", "n1")
	began := Monotonic()
	c1.SetNX(ctx, "lock:x", "token \"one\"\n", 5*time.Second)
	c2.SetNX(ctx, "lock:x", "token two", 5*time.Second)
	renew.Eval(ctx, c1, []string{"lock:x"}, "token \"one\"\n", 9000)
	release.Eval(ctx, c2, []string{"lock:x"}, "token two")
	release.Eval(ctx, c1, []string{"lock:x"}, "token \"one\"\n")
	c1.SetNX(ctx, "lock:x", "token three", 30*time.Millisecond)
	c1.Incr(ctx, "lock:x:fence")
	time.Sleep(60 * time.Millisecond)
	c2.SetNX(ctx, "lock:x", "token four", time.Second)
	must(t, w.SyncTrace(ctx))
	ended := Monotonic()
	want := []string{
		"c1 SET lock:x owner=c1#1 reply=OK value=",
		"c2 SET lock:x owner=c1#1 reply=nil value=",
		"c1 EVAL lock:x owner=c1#1 reply= value=",
		"c2 EVAL lock:x owner=c1#1 reply= value=",
		"c1 EVAL lock:x owner= reply= value=",
		"c1 SET lock:x owner=c1#2 reply=OK value=",
		"c1 INCR lock:x:fence owner= reply=1 value=1",
		"expired lock:x owner= reply= value=",
		"c2 SET lock:x owner=c2#1 reply=OK value=",
	}
	if got := r.lines("n1"); !reflect.DeepEqual(got, want) {
		t.Errorf("the trace is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for i, pttl := range []int64{5000, 5000, 9000, 9000, -2, 30, -1, -2, 1000} {
		ev, at := r.events[i], r.at[i]
		passed := (at - r.at[max(i-1, 0)]) / 1e6 // in ms; the previous TTL has run down by this much
		if d := pttl - ev.PTTL; d < 0 || d > 20+passed || pttl < 0 && d != 0 {
			t.Errorf("after event %d the PTTL is %d, want about %d", i+1, ev.PTTL, pttl)
		}
		if at < began || at > ended || i > 0 && at < r.at[i-1] {
			t.Errorf("event %d is at %d, outside of %d to %d or before the one before", i+1, at, began, ended)
		}
		if d := time.Duration(at - ev.Clock).Abs(); d > 2*time.Millisecond {
			t.Errorf("event %d: the clock of a right node is off by %s", i+1, d)
		}
	}
}

// TestTraceIsStampedInsideItsCall: the time of an event is when the node ran
// the command, not when the trace was read.
func TestTraceIsStampedInsideItsCall(t *testing.T) {
	r := new(record)
	w := start(t, cluster.Single, 1, 1, func(cfg *Config) { cfg.OnServer = r.add })
	client := dial(t, w, "c1", "n1")
	var before, after []int64
	for i := range 100 {
		if i == 50 {
			must(t, w.JumpClock(t.Context(), "n1", 3*time.Second))
		}
		before = append(before, Monotonic())
		must(t, client.Set(t.Context(), "lock", i, 0).Err())
		after = append(after, Monotonic())
	}
	must(t, w.SyncTrace(t.Context()))
	if len(r.at) != len(before) {
		t.Fatalf("%d events for %d calls", len(r.at), len(before))
	}
	outside := 0
	for i, at := range r.at {
		if at < before[i]-50_000 || at > after[i] {
			outside++
		}
		if ahead := time.Duration(r.events[i].Clock - at); (ahead > time.Second) != (i >= 50) {
			t.Errorf("event %d: the node's clock is %s ahead", i, ahead)
		}
	}
	if outside > 2 {
		t.Errorf("%d of 100 events are stamped outside of their calls", outside)
	}
}

func TestTraceOfHashesAndSortedSets(t *testing.T) {
	r := new(record)
	w := start(t, cluster.Single, 1, 2, func(cfg *Config) { cfg.OnServer = r.add })
	ctx := t.Context()
	c1, c2 := dial(t, w, "c1", "n1"), dial(t, w, "c2", "n1")
	c1.HIncrBy(ctx, "lock:h", "me", 1)
	c1.HIncrBy(ctx, "lock:h", "me", 1)
	c1.HIncrBy(ctx, "lock:h", "me", -3)
	c1.HIncrBy(ctx, "lock:h", "me", -1)
	c1.HDel(ctx, "lock:h", "me")
	c1.ZAdd(ctx, "lock:z", redis.Z{Score: 1, Member: "a"})
	c2.ZAdd(ctx, "lock:z", redis.Z{Score: 5, Member: "b"})
	c2.ZRemRangeByScore(ctx, "lock:z", "-inf", "(5")
	c2.ZRem(ctx, "lock:z", "b")
	must(t, w.SyncTrace(ctx))
	want := []string{
		"c1 HINCRBY lock:h owner=c1#1 reply=1 value=1",
		"c1 HINCRBY lock:h owner=c1#1 reply=2 value=2",
		"c1 HINCRBY lock:h owner=c1#1 reply=-1 value=-1",
		"c1 HINCRBY lock:h owner=c1#1 reply=-2 value=-2",
		"c1 HDEL lock:h owner= reply= value=",
		"c1 ZADD lock:z owner=c1#2 reply= value=",
		"c2 ZADD lock:z owner=c1#2,c2#1 reply= value=",
		"c2 ZREMRANGEBYSCORE lock:z owner=c2#1 reply= value=",
		"c2 ZREM lock:z owner= reply= value=",
	}
	if got := r.lines("n1"); !reflect.DeepEqual(got, want) {
		t.Errorf("the trace is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// The trace names the holder of locks that are not taken with SET NX PX, or are in another database.
func TestTraceNamesTheHolder(t *testing.T) { onEveryVersion(t, traceNamesTheHolder) }

func traceNamesTheHolder(t *testing.T, on func(*Config)) {
	r := new(record)
	w := start(t, cluster.Single, 1, 1, on, func(cfg *Config) { cfg.OnServer = r.add })
	ctx := t.Context()
	c1 := dial(t, w, "c1", "n1").Conn()
	defer func() { _ = c1.Close() }() // nothing depends on it
	c1.Do(ctx, "PSETEX", "lock:p", 5000, "token 1")
	c1.Do(ctx, "MSETNX", "lock:m", "token 2", "lock:n", "token 3")
	c1.Do(ctx, "SET", "mine", "token 4")
	c1.Do(ctx, "RENAMENX", "mine", "lock:r")
	c1.Do(ctx, "RENAMENX", "lock:r", "lock:p")
	c1.Select(ctx, 3)
	c1.Do(ctx, "SET", "lock:d", "token 5", "NX", "PX", 5000)
	c1.Do(ctx, "SET", "lock:p", "token 6")
	must(t, w.SyncTrace(ctx))
	want := []string{
		"c1 PSETEX lock:p owner=c1#1 reply=OK value=",
		"c1 MSETNX lock:m owner=c1#2 reply=1 value=",
		"c1 MSETNX lock:n owner=c1#3 reply=1 value=",
		"c1 SET mine owner=c1#4 reply=OK value=",
		"c1 RENAMENX mine owner= reply=1 value=",
		"c1 RENAMENX lock:r owner=c1#4 reply=1 value=",
		"c1 RENAMENX lock:r owner=c1#4 reply=0 value=",
		"c1 RENAMENX lock:p owner=c1#1 reply=0 value=",
		"c1 SET lock:d owner=c1#5 reply=OK value=",
		"c1 SET lock:p (database 3) owner=c1#6 reply=OK value=",
	}
	if got := r.lines("n1"); !reflect.DeepEqual(got, want) {
		t.Errorf("the trace is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if pttl := r.events[0].PTTL; pttl < 4900 || pttl > 5000 {
		t.Errorf("after PSETEX with 5000 the PTTL is %d", pttl)
	}
}

// TestTraceOfAnyBytes: keys and values may hold whatever they like.
func TestTraceOfAnyBytes(t *testing.T) {
	r := new(record)
	w := start(t, cluster.Single, 1, 1, func(cfg *Config) { cfg.OnServer = r.add })
	c1 := as(t, w, "c1", "n1")
	rng := rand.New(rand.NewPCG(1, 0))
	const bytes = "\x00\x01\t\n\r\a\b\x7f\x80\xff\\\"'] [x1n"
	odd := func() string {
		b := make([]byte, rng.IntN(12))
		for i := range b {
			b[i] = bytes[rng.IntN(len(bytes))]
		}
		return string(b)
	}
	for range 500 {
		must(t, c1.Set(t.Context(), "lock"+odd(), odd(), 0).Err())
	}
	must(t, w.SyncTrace(t.Context()))
	if len(r.events) < 500 {
		t.Errorf("%d of 500 commands were traced", len(r.events))
	}
	for _, difference := range traceDiffs(t, w, false) {
		t.Error(difference)
	}
}

// The trace reports the expiry of a key that a command names but does not access. The server itself
// reports it only on access.
func TestTraceEndsADeadKey(t *testing.T) { onEveryVersion(t, traceEndsADeadKey) }

func traceEndsADeadKey(t *testing.T, on func(*Config)) {
	r := new(record)
	w := start(t, cluster.Single, 1, 2, on, func(cfg *Config) { cfg.OnServer = r.add })
	ctx := t.Context()
	c1, c2 := dial(t, w, "c1", "n1"), dial(t, w, "c2", "n1")
	const tries = 20 // any one try may coincide with active expiry, which runs ten times a second
	for range tries {
		must(t, c1.Do(ctx, "SET", "lock", "token", "PX", 5).Err())
		time.Sleep(10 * time.Millisecond)
		c2.EvalSha(ctx, strings.Repeat("0", 40), []string{"lock"}) // there is no such script
		c2.Get(ctx, "lock")
	}
	must(t, w.SyncTrace(ctx))
	got := r.lines("n1")
	if len(got) != 4*tries {
		t.Fatalf("%d events, want %d: %q", len(got), 4*tries, got)
	}
	for i, line := range got {
		want := []string{
			"c1 SET lock owner=c1#1 reply=OK value=", "expired lock owner= reply= value=",
			"c2 EVALSHA lock owner= reply= value=", "c2 GET lock owner= reply= value=",
		}[i%4]
		if line != want {
			t.Errorf("event %d is %q, want %q", i+1, line, want)
		}
	}
}

// A blocked client is served after the command that pushes an element, which MONITOR does not show.
func TestTraceOfWaitingClients(t *testing.T) { onEveryVersion(t, traceOfWaitingClients) }

func traceOfWaitingClients(t *testing.T, on func(*Config)) {
	r := new(record)
	w := start(t, cluster.Single, 1, 2, on, func(cfg *Config) { cfg.OnServer = r.add })
	ctx := t.Context()
	c1, c2 := dial(t, w, "c1", "n1"), dial(t, w, "c2", "n1")
	for _, scenario := range []struct{ waits, brings []any }{
		{waits: []any{"BLPOP", "lock:q", 1}, brings: []any{"RPUSH", "lock:q", "x"}},
		{waits: []any{"BLMOVE", "lock:q", "lock:p", "LEFT", "RIGHT", 1}, brings: []any{"RPUSH", "lock:q", "x", "y"}},
		{waits: []any{"BZPOPMIN", "lock:z", 1}, brings: []any{"ZADD", "lock:z", 1, "a", 2, "b"}},
	} {
		served := make(chan error, 1)
		go func() { served <- c2.Do(ctx, scenario.waits...).Err() }()
		eventually(t, "c2 waits", func() bool {
			info, err := w.nodes["n1"].direct.Info(ctx, "clients").Result()
			return err == nil && redisadmin.Field(info, "blocked_clients") == "1"
		})
		must(t, c1.Do(ctx, scenario.brings...).Err())
		must(t, <-served)
		must(t, w.SyncTrace(ctx))
		for _, difference := range traceDiffs(t, w, true) {
			t.Errorf("%v: %s", scenario.waits, difference)
		}
	}
	if got, want := r.lines("n1"), "c2 BZPOPMIN lock:z owner=c1#2 reply= value="; got[len(got)-1] != want {
		t.Errorf("the last event is %q, want %q", got[len(got)-1], want)
	}
}

func TestTraceOverCrashesAndFlushes(t *testing.T) {
	r := new(record)
	w := start(t, cluster.Independent, 2, 1, func(cfg *Config) { cfg.OnServer = r.add })
	ctx := t.Context()
	for _, node := range w.Nodes() {
		must(t, dial(t, w, "c1", node).Set(ctx, "lock", "token", 0).Err())
	}
	must(t, w.Kill(ctx, "n1"))
	must(t, w.Restart(ctx, "n1", cluster.Keep))
	dial(t, w, "c1", "n1").Get(ctx, "lock")
	must(t, w.Restart(ctx, "n1", cluster.Lose))
	must(t, w.Flush(ctx, "n2", false))
	must(t, w.SyncTrace(ctx)) // a stalled node's trace cannot be read to its end
	must(t, w.Stall(ctx, "n2"))
	must(t, w.EndTrace(ctx))
	got := r.lines("n1")
	if want := []string{
		"c1 SET lock owner=c1#1 reply=OK value=",
		"c1 GET lock owner=c1#1 reply= value=",
		"lost lock owner= reply= value=",
	}; !reflect.DeepEqual(got, want) {
		t.Errorf("the trace of n1 is %q, want %q", got, want)
	}
	got = r.lines("n2")
	if want := []string{
		"c1 SET lock owner=c1#1 reply=OK value=", "lost lock owner= reply= value=",
	}; !reflect.DeepEqual(got, want) {
		t.Errorf("the trace of n2 is %q, want %q", got, want)
	}
}

func TestTraceOfReplicas(t *testing.T) {
	r := new(record)
	w := start(t, cluster.Replicated, 2, 1, func(cfg *Config) { cfg.OnServer = r.add })
	ctx := t.Context()
	client := dial(t, w, "c1", cluster.Primary)
	must(t, client.SetNX(ctx, "lock", "token", time.Minute).Err())
	eventually(t, "the replica reports the key", func() bool { return len(r.lines("n2")) > 0 })
	must(t, w.Promote(ctx, "n2"))
	must(t, w.EndTrace(ctx))
	want := []string{
		"SET lock owner=c1#1 reply=OK value=",
		"promoted lock owner=c1#1 reply= value=",
		"left lock owner=c1#1 reply= value=",
	}
	if got := r.lines("n2"); !reflect.DeepEqual(got, want) {
		t.Errorf("the trace of the replica is %q, want %q", got, want)
	}
	for _, ev := range r.events {
		if ev.PTTL < 59_000 || ev.PTTL > 60_000 {
			t.Errorf("%s on %s: PTTL %d", ev.Cmd, ev.Node, ev.PTTL)
		}
	}
	if !slices.ContainsFunc(r.events, func(ev history.Server) bool { return ev.Node == "n1" && ev.Cmd == history.Left }) {
		t.Error("the key on the old primary is not reported as left")
	}
}
