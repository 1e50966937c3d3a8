package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
)

func TestTraceNamesOwnersByClient(t *testing.T) {
	inTracedWorld(t, single(2), func(s testWorld) {
		a, b := s.redis("c1", "n1"), s.redis("c2", "n1")
		defer a.Close()
		defer b.Close()
		s.ok("SET", a.SetNX(s.ctx, "lock", "random-1", 2*time.Second).Err())
		s.ok("SET", b.SetNX(s.ctx, "lock", "random-2", 2*time.Second).Err())
		s.ok("INCR", a.Incr(s.ctx, "lock:fence").Err())
		s.refused("GET of nothing", a.Get(s.ctx, "unrelated").Err())
		time.Sleep(3 * time.Second)
		s.ok("HSET", b.HSet(s.ctx, "lock:h", "random-2", "1").Err())
		s.ok("EVAL", b.Eval(s.ctx, "return redis.call('set', KEYS[1], ARGV[1], 'px', 100)", []string{"lock"}, "random-2").Err())
		s.ok("flush", s.Flush(s.ctx, "n1", false))
		want := []string{
			`n1 c1 SET lock "OK" owner=c1#1 value= pttl=2000`,
			`n1 c2 SET lock "nil" owner=c1#1 value= pttl=1999`,
			`n1 c1 INCR lock:fence "1" owner= value=1 pttl=-1`,
			`n1 c1 GET unrelated "nil" owner= value= pttl=-2`,
			`n1  expired lock "" owner=c1#1 value= pttl=-2`,
			`n1 c2 HSET lock:h "1" owner=c2#1 value=1 pttl=-1`,
			`n1 c2 EVAL lock "OK" owner=c2#1 value= pttl=100`,
			`n1  lost lock "" owner= value= pttl=-2`,
			`n1  lost lock:fence "" owner= value= pttl=-2`,
			`n1  lost lock:h "" owner= value= pttl=-2`,
		}
		if got := s.trace(); !slices.Equal(got, want) {
			t.Errorf("the trace is\n%q, want\n%q", got, want)
		}
	})
}

func TestLeftoversAreWhatIsStillThere(t *testing.T) {
	inTracedWorld(t, single(1), func(s testWorld) {
		rdb := s.redis("c1", "n1")
		defer rdb.Close()
		s.ok("SET", rdb.Set(s.ctx, "lock", "v", 0).Err())
		s.ok("SET", rdb.Set(s.ctx, "brief", "v", time.Second).Err())
		time.Sleep(2 * time.Second)
		left := s.Leftovers()
		if len(left) != 1 || left[0].Key != "lock" || left[0].Cmd != "left" || left[0].PTTL != -1 {
			t.Errorf("left over: %+v", left)
		}
	})
}

func TestPromotionIsInTheTrace(t *testing.T) {
	inTracedWorld(t, replicated(0), func(s testWorld) {
		rdb := s.redis("c1", "primary")
		defer rdb.Close()
		s.ok("SET", rdb.Set(s.ctx, "lock", "v", 0).Err())
		time.Sleep(10 * time.Millisecond)
		s.ok("promote", s.Promote(s.ctx, "n2"))
		got := s.trace()
		if want := `n2  promoted lock "" owner=c1#1 value= pttl=-1`; got[len(got)-1] != want {
			t.Errorf("the trace is %q", got)
		}
	})
}

func TestTraceDistinguishesTokensFromCounts(t *testing.T) {
	inTracedWorld(t, single(1), func(s testWorld) {
		c := s.redis("c1", "n1")
		defer c.Close()
		s.ok("SET", c.SetNX(s.ctx, "lock", "17", time.Second).Err()) // a token that looks like a number
		s.ok("INCR", c.IncrBy(s.ctx, "lock:fence", 3).Err())
		if c.SetNX(s.ctx, "lock:fence", "3", 0).Val() {
			t.Error("SET NX wrote over a counter")
		}
		s.ok("INCR", c.Incr(s.ctx, "lock:fence").Err())
		s.ok("SET", c.Set(s.ctx, "lock:fence", "18", time.Second).Err())
		want := []string{
			`n1 c1 SET lock "OK" owner=c1#1 value= pttl=1000`,
			`n1 c1 INCRBY lock:fence "3" owner= value=3 pttl=-1`,
			`n1 c1 SET lock:fence "nil" owner= value=3 pttl=-1`,
			`n1 c1 INCR lock:fence "4" owner= value=4 pttl=-1`,
			`n1 c1 SET lock:fence "OK" owner=c1#2 value= pttl=1000`,
		}
		if got := s.trace(); !slices.Equal(got, want) {
			t.Errorf("the trace is\n%q, want\n%q", got, want)
		}
	})
}

// TestTraceHasWhatIsNotDeclared: a script need not list its keys, and FLUSHALL
// names none.
func TestTraceHasWhatIsNotDeclared(t *testing.T) {
	inTracedWorld(t, single(1), func(s testWorld) {
		c := s.redis("c1", "n1")
		defer c.Close()
		s.ok("EVAL", c.Eval(s.ctx, "redis.call('set', 'else', 1); return redis.call('set', 'a-lock', ARGV[1])", nil, "v").Err())
		s.ok("EVAL", c.Eval(s.ctx, "return redis.call('del', ARGV[1])", []string{"b-lock"}, "a-lock").Err())
		s.ok("SET", c.Set(s.ctx, "lock", "v", 0).Err())
		s.ok("FLUSHALL", c.FlushAll(s.ctx).Err())
		want := []string{
			`n1 c1 EVAL else "OK" owner=c1#1 value= pttl=-1`,
			`n1 c1 EVAL a-lock "OK" owner=c1#2 value= pttl=-1`,
			`n1 c1 EVAL b-lock "1" owner= value= pttl=-2`,
			`n1 c1 EVAL a-lock "1" owner= value= pttl=-2`,
			`n1 c1 SET lock "OK" owner=c1#2 value= pttl=-1`,
			`n1 c1 FLUSHALL else "OK" owner= value= pttl=-2`,
			`n1 c1 FLUSHALL lock "OK" owner= value= pttl=-2`,
		}
		if got := s.trace(); !slices.Equal(got, want) {
			t.Errorf("the trace is\n%q, want\n%q", got, want)
		}
	})
}

// A script touches two keys, and its first event triggers a flush.
func TestFaultFollowsAllEventsOfItsCommand(t *testing.T) {
	onNode := func(client, cmd, key string) event {
		return event{Server: history.Server{Node: "n1", Client: client, Cmd: cmd, Key: key}}
	}
	w := &World{emitting: map[string]*[]event{}}
	var got []string
	w.cfg.OnServer = func(s *history.Server) {
		got = append(got, s.Cmd+" "+s.Key)
		if len(got) == 1 {
			w.emit([]event{onNode("", "lost", "second")})
		}
	}
	w.emit([]event{onNode("c1", "EVAL", "first"), onNode("c1", "EVAL", "second")})
	if want := []string{"EVAL first", "EVAL second", "lost second"}; !slices.Equal(got, want) {
		t.Errorf("the trace is %q, want %q", got, want)
	}
}
