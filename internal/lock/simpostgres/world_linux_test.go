//go:build integration || long

package simpostgres_test

import (
	"errors"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

const (
	lock    = "SELECT pg_advisory_lock(1)"
	tryLock = "SELECT pg_try_advisory_lock(1)"
	unlock  = "SELECT pg_advisory_unlock(1)"
	// clock is the number of seconds on the server's clock since the start of every run.
	clock = "SELECT round(extract(epoch FROM clock_timestamp() - '2000-01-01 UTC'))"
)

// The codes of errors.
const lockTimeout, canceled, idleSession, idleTransaction, deadlock = "55P03", "57014", "57P05", "25P03", "40P01"

func TestStatementsWaitInVirtualTime(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		holder, waiter := w.connect("c1"), w.connect("c2")
		holder.expect("CREATE TABLE t AS SELECT 1 AS n", "")
		holder.expect("BEGIN; UPDATE t SET n = 2; "+lock, "")
		for _, c := range []struct{ statements, want string }{
			{"SELECT pg_sleep(3600)", ""},
			{"SET LOCAL lock_timeout = '1h'; " + lock, lockTimeout},
			{"SET LOCAL lock_timeout = '1h'; UPDATE t SET n = 3", lockTimeout},
		} {
			w.start = time.Now()
			waiter.expect(c.statements, c.want)
			w.isAt(time.Hour)
		}
		w.start = time.Now()
		waiter.expect("SET statement_timeout = '1h'", "")
		waiter.expect(lock, canceled)
		w.isAt(time.Hour)
		time.AfterFunc(time.Minute, func() { holder.expect("COMMIT", "") })
		waiter.expect("UPDATE t SET n = n + 1 RETURNING n", "3")
		w.isAt(time.Hour + time.Minute)
		time.Sleep(time.Second) // for the reply to COMMIT
	})
}

func TestIdleTimeoutsFreeALock(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		for statements, code := range map[string]string{
			"SET idle_session_timeout = '1h'; ":                       idleSession,
			"SET idle_in_transaction_session_timeout = '1h'; BEGIN; ": idleTransaction,
		} {
			holder, waiter := w.connect("c1"), w.connect("c2")
			w.start = time.Now()
			holder.expect(statements+lock, "")
			waiter.expect(lock+"; "+unlock, "t")
			w.isAt(time.Hour)
			if _, err := holder.ReceiveMessage(w.ctx); err == nil || !strings.Contains(err.Error(), code) {
				t.Errorf("the holder got %v, want %s", err, code)
			}
		}
	})
}

func TestTheServerEndsADeadlock(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		first, second := w.connect("c1"), w.connect("c2")
		first.expect("BEGIN; SELECT pg_advisory_xact_lock(1)", "")
		second.expect("BEGIN; SELECT pg_advisory_xact_lock(2)", "")
		time.AfterFunc(time.Second/2, func() { second.expect("SELECT pg_advisory_xact_lock(1)", "") })
		first.expect("SELECT pg_advisory_xact_lock(2)", deadlock)
		w.isAt(time.Second)
		time.Sleep(time.Second)
	})
}

func TestARestartKeepsOnlyWhatWasCommitted(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		s, waiter := w.connect("c1"), w.connect("c2")
		token := s.ask("SELECT gen_random_uuid()")
		s.expect("CREATE TABLE t AS SELECT 1 AS n; CREATE SEQUENCE fence; SELECT nextval('fence')", "1")
		s.expect("BEGIN; INSERT INTO t VALUES (2); "+lock, "")
		time.AfterFunc(time.Minute, func() { w.must(w.Kill(w.ctx, node)) })
		waiter.expect(lock, broken)
		w.isAt(time.Minute)
		if _, err := w.Dial(w.ctx, "c1", node); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("a dial of a dead server: %v", err)
		}
		time.Sleep(time.Minute)
		w.must(w.Restart(w.ctx, node, cluster.Keep))
		s.expect("COMMIT", broken)
		s = w.connect("c1")
		s.expect("SELECT gen_random_uuid() = '"+token+"'", "f")
		s.expect("SELECT sum(n) FROM t", "1")
		s.expect("SELECT nextval('fence')", "34") // the log has 32 values in advance
		s.expect(tryLock, "t")
		s.expect(clock, "120")
	})
}

// A real server may or may not have written what no commit has waited for.
func TestACrashLosesNoPartOfTheLog(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		s := w.connect("c1")
		s.expect("CREATE SEQUENCE fence", "")
		s.expect("BEGIN; SELECT nextval('fence')", "1")
		w.must(errors.Join(w.Kill(w.ctx, node), w.Restart(w.ctx, node, cluster.Keep)))
		w.connect("c1").expect("SELECT nextval('fence')", "34")
	})
}

func TestAStallHoldsBackRequestsAndTimeouts(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		holder, waiter := w.connect("c1"), w.connect("c2")
		holder.expect(lock, "")
		time.AfterFunc(time.Second, func() {
			w.must(w.Stall(w.ctx, node))
			holder.expect(unlock, "t")
			w.isAt(time.Minute)
		})
		time.AfterFunc(2*time.Second, func() {
			w.connect("c3").expect(clock, "60")
			w.isAt(time.Minute)
		})
		time.AfterFunc(time.Minute, func() { w.must(w.Unstall(w.ctx, node)) })
		waiter.expect("SET lock_timeout = '10s'; "+lock, lockTimeout)
		w.isAt(time.Minute)
		time.Sleep(time.Second)
		waiter.expect("SELECT pg_sleep(59)", "")
		w.isAt(2 * time.Minute)
	})
}

func TestAKillDiscardsTheBacklogOfAStall(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		s := w.connect("c1")
		w.must(w.Stall(w.ctx, node))
		time.AfterFunc(time.Second, func() { w.must(w.Kill(w.ctx, node)) })
		s.expect("CREATE TABLE t ()", broken)
		for _, err := range []error{w.Kill(w.ctx, node), w.Stall(w.ctx, node)} {
			if !errors.Is(err, cluster.ErrImpossible) {
				t.Errorf("a fault of a dead server: %v", err)
			}
		}
		if err := w.Restart(w.ctx, node, cluster.Lose); !errors.Is(err, cluster.ErrUnsupported) {
			t.Errorf("a restart without the data: %v", err)
		}
		w.must(w.Restart(w.ctx, node, cluster.Keep))
		w.connect("c1").expect("SELECT pg_sleep(1); SELECT to_regclass('t') IS NULL", "t")
	})
}

func TestTheWallClockChanges(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		s := w.connect("c1")
		w.must(w.JumpClock(w.ctx, node, time.Minute))
		s.expect(clock, "60")
		w.must(w.JumpClock(w.ctx, node, -time.Hour))
		s.expect(clock, "-3540")
		w.must(errors.Join(w.Kill(w.ctx, node), w.RateClock(w.ctx, node, 1.5)))
		time.Sleep(100 * time.Second)
		w.must(w.Restart(w.ctx, node, cluster.Keep))
		s = w.connect("c1")
		s.expect(clock, "-3390")
		w.must(w.ResetClock(w.ctx, node))
		s.expect(clock, "100")
	})
}

// PostgreSQL sets a timer of the kernel, which no jump moves, and compares the wall clock when that fires.
func TestOnlyAJumpBackMovesATimeout(t *testing.T) {
	timeoutAfter := map[time.Duration]time.Duration{time.Hour: time.Minute, -time.Hour: time.Hour + time.Minute}
	for jump, want := range timeoutAfter {
		inSoundWorld(t, func(w *world) {
			w.connect("c1").expect(lock, "")
			time.AfterFunc(30*time.Second, func() { w.must(w.JumpClock(w.ctx, node, jump)) })
			w.connect("c2").expect("SET lock_timeout = '1min'; "+lock, lockTimeout)
			w.isAt(want)
		})
	}
}

func TestASessionEndsWhenTheServerLearnsOfIt(t *testing.T) {
	link := cluster.Link{From: "c1", To: node}
	for name, c := range map[string]struct {
		fault, heal func(*world) error
		freedAt     time.Duration
	}{
		"crash": {fault: func(w *world) error { return w.CrashClient(w.ctx, "c1") }},
		"reset": {fault: func(w *world) error { return w.Cut(w.ctx, link, cluster.Reset) }},
		"crash behind a cut": {
			func(w *world) error { return errors.Join(w.Cut(w.ctx, link, cluster.Drop), w.CrashClient(w.ctx, "c1")) },
			func(w *world) error { return w.Mend(w.ctx, link) }, time.Hour,
		},
		"crash on a slow link, which is cut and healed": {
			fault: func(w *world) error {
				return errors.Join(w.Delay(w.ctx, link, time.Hour), w.CrashClient(w.ctx, "c1"),
					w.Cut(w.ctx, link, cluster.Drop), w.Mend(w.ctx, link))
			},
			freedAt: time.Hour,
		},
		"reset of the replies, and then of the requests": {fault: func(w *world) error {
			return errors.Join(w.Cut(w.ctx, link.Back(), cluster.Reset), w.Cut(w.ctx, link, cluster.Reset))
		}},
		"crash in a stall": {
			func(w *world) error { return errors.Join(w.Stall(w.ctx, node), w.CrashClient(w.ctx, "c1")) },
			func(w *world) error { return w.Unstall(w.ctx, node) }, time.Hour,
		},
	} {
		t.Run(name, func(t *testing.T) {
			inSoundWorld(t, func(w *world) {
				w.connect("c1").expect(lock, "")
				waiter := w.connect("c2")
				w.must(c.fault(w))
				if c.heal != nil {
					time.AfterFunc(time.Hour, func() { w.must(c.heal(w)) })
				}
				waiter.expect("SET lock_timeout = '2h'; "+lock, "")
				w.isAt(c.freedAt)
			})
		})
	}
}

func TestSilenceIsRefusedIfTheServerHasTCPTimers(t *testing.T) {
	link := cluster.Link{From: "c1", To: node}
	inSoundWorld(t, func(w *world) {
		w.connect("c1").expect("SELECT set_config('TCP_Keepalives_Idle', '1', false); "+lock, "")
		for fault, err := range map[string]error{
			"cut":        w.Cut(w.ctx, link, cluster.Drop),
			"delay":      w.Delay(w.ctx, link.Back(), time.Second),
			"disconnect": w.Disconnect(w.ctx, node),
		} {
			if !errors.Is(err, cluster.ErrImpossible) {
				t.Errorf("%s: got %v", fault, err)
			}
		}
		w.must(w.Cut(w.ctx, cluster.Link{From: "c1", To: cluster.Resource}, cluster.Drop))
		w.must(w.Cut(w.ctx, link, cluster.Reset))
	})
}

func TestOnlyTheRowsThatTheServerKeepsAreReported(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		s := w.connect("c1")
		s.expect("CREATE TABLE t (name text PRIMARY KEY)", "")
		s.expect("INSERT INTO t VALUES ('a')", "")
		s.expect(`DO $$ BEGIN INSERT INTO t VALUES ('b');
			BEGIN DELETE FROM t; RAISE 'undo'; EXCEPTION WHEN OTHERS THEN NULL; END; END $$`, "")
		s.expect("BEGIN; SAVEPOINT s; INSERT INTO t VALUES ('c'); ROLLBACK TO s", "")
		s.expect("DELETE FROM t WHERE name = 'a'; COMMIT", "")
		s.expect("BEGIN; DELETE FROM t; ROLLBACK", "")
		if got, want := strings.Join(w.changes, ", "), "put t(a), put t(b), deleted t(a)"; got != want {
			t.Errorf("got the changes %q, want %q", got, want)
		}
	})
}

func TestADisconnectedServerAnswersNobody(t *testing.T) {
	inSoundWorld(t, func(w *world) {
		s := w.connect("c1")
		w.must(w.Disconnect(w.ctx, node))
		if err := w.Disconnect(w.ctx, node); !errors.Is(err, cluster.ErrImpossible) {
			t.Errorf("a second disconnect: %v", err)
		}
		time.AfterFunc(time.Minute, func() { w.must(w.Reconnect(w.ctx, node)) })
		s.expect(clock, broken)
		w.isAt(time.Minute)
		w.connect("c1").expect(clock, "60")
	})
}

func TestARunInheritsNothing(t *testing.T) {
	const state = `SELECT concat_ws(' ', to_regclass('t'), clock_timestamp(), pg_backend_pid(), txid_current(),
		pg_try_advisory_lock(1), random())`
	var states []string
	for _, seed := range []uint64{1, 1, 2} {
		lost := inWorld(t, seed, func(w *world) {
			s := w.connect("c1")
			states = append(states, s.ask(state))
			s.expect("CREATE TABLE t (); SELECT pg_sleep(60)", "")
			w.must(errors.Join(w.JumpClock(w.ctx, node, time.Hour), w.Stall(w.ctx, node)))
		})
		if lost != nil {
			t.Fatal(lost)
		}
	}
	if states[0] != states[1] || !strings.HasPrefix(states[0], "2000-01-01 00:00:00") {
		t.Errorf("two runs with one seed begin with %q", states[:2])
	}
	if _, random, _ := strings.Cut(states[0], " t "); strings.HasSuffix(states[2], random) {
		t.Errorf("two seeds give one random number: %q", states[1:])
	}
}

// BenchmarkStatement measures a round trip with little work in the server, beside sessions that wait for a lock.
func BenchmarkStatement(b *testing.B) {
	for _, waiters := range []int{0, 4} {
		b.Run("waiters="+strconv.Itoa(waiters), func(b *testing.B) {
			inSoundWorld(b, func(w *world) {
				s := w.connect("c1")
				s.expect(lock, "")
				for range waiters {
					go w.connect("c2").ask(lock)
				}
				for range b.N {
					s.expect("SELECT 1", "1")
				}
			})
		})
	}
}
