package runner_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// noLocks knows no lock. With leaks, it claims that the first event has left a lock behind.
type noLocks struct{ leaks bool }

func (noLocks) CanStop(*trace.Trace, int, time.Duration) bool { return true }
func (l noLocks) LeftBehind(*trace.Trace) (int, bool)         { return 0, l.leaks }
func (noLocks) StopGraceIn(*trace.Trace) time.Duration        { return trace.StopGrace }
func (noLocks) IsLock(trace.Key) bool                         { return false }
func (noLocks) Lease() time.Duration                          { return time.Second }

func (noLocks) Endangers(*trace.Trace, *trace.Event, time.Duration, func(int) bool) bool {
	return false
}

// actor is a Go function that can also print lines and use files, as a program does.
type actor func(context.Context, runner.Env, *runner.Client)

func (actor) Prepare(int, runner.Origin, *runner.Setting) {}

func (a actor) Start(c *runner.Client) runner.Instance {
	return runner.Func(func(ctx context.Context, env runner.Env) error {
		a(ctx, env, c)
		return nil
	}).Start(c)
}

const password = "swordfish"

func execute(t *testing.T, app runner.App, planText string, locks runner.Locks) *trace.Trace {
	t.Helper()
	p, err := plan.Parse(planText)
	if err != nil {
		t.Fatal(err)
	}
	app.Redact = strings.NewReplacer(password, "***").Replace
	got := app.Run(p, runner.Setting{Context: context.Background(), Locks: locks, Fresh: true})
	if got.Error != "" || got.Unknown != "" {
		t.Fatalf("the run failed: %s%s", got.Error, got.Unknown)
	}
	return got
}

func runAlone(t *testing.T, worker actor) *trace.Trace {
	t.Helper()
	return execute(t, runner.App{Worker: worker}, "0s/1m", noLocks{})
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func TestRequestsAndKeysAreDecoded(t *testing.T) {
	token := strings.Repeat("ab12", 8)
	key := "job-7-lock:2026:" + strings.Repeat("cd34", 8) + ":" + password
	got := runAlone(t, func(ctx context.Context, env runner.Env, _ *runner.Client) {
		env.Redis.Get(ctx, key) // a name gets a suffix only in its second database
		options := env.Options()
		options.DB = 3
		client := redis.NewClient(options)
		defer client.Close()
		client.Do(ctx, "SET", key, token+" 1767225601.5", "NX", "PX", 5000)
		client.LPush(ctx, key, "x")
	})
	set, push, access := got.Events[1], got.Events[2], got.Accesses[1]
	equal(t, "verb", set.Verb, trace.Set)
	equal(t, "outcome", set.Outcome, trace.OK)
	equal(t, "write", set.Write, true)
	equal(t, "opaque", set.Opaque, false)
	equal(t, "tokens", fmt.Sprint(set.Tokens), fmt.Sprint([]trace.Hash{trace.HashOf(token)}))
	equal(t, "times", fmt.Sprint(set.Times), "[1767225601500]")
	equal(t, "rejection", push.Rejection, "WRONGTYPE")
	equal(t, "access", fmt.Sprint(access.Event, access.Verb, access.Exclusive), fmt.Sprint(1, trace.Set, true))
	equal(t, "key", access.Key, trace.Key{
		Name: key, Database: 3, Pattern: "#job#lock#:#:#:" + password + " (database #)", Dated: true,
		Shown: strings.Replace(key, password, "***", 1) + " (database 3)",
	})
	equal(t, "constant", slices.Contains(got.Constants, 5000), true)
}

func TestTheRoundsOfAPollHaveEqualHashes(t *testing.T) {
	got := runAlone(t, func(ctx context.Context, env runner.Env, _ *runner.Client) {
		env.Redis.Set(ctx, "k", 1, time.Minute)
		for range 2 {
			env.Redis.SetNX(ctx, "k", time.Now().UnixMilli(), 0)
			env.Redis.PTTL(ctx, "k")
			time.Sleep(time.Second)
		}
	})
	try, left, tryAgain, leftAgain := got.Events[1], got.Events[2], got.Events[3], got.Events[4]
	equal(t, "outcome", try.Outcome, trace.False)
	equal(t, "site", try.Site, trace.HashOf("SET k"))
	equal(t, "shape", try.Shape, tryAgain.Shape)
	equal(t, "equal content", try.Content == tryAgain.Content, false)
	equal(t, "repeat", try.Repeat, tryAgain.Repeat)
	equal(t, "equal repeat with another reply", left.Repeat == leftAgain.Repeat, false)
	equal(t, "repeat for a lock", left.LockRepeat, leftAgain.LockRepeat)
	equal(t, "shape of the reply", left.ReplyShape, trace.HashOf("#"))
}

func TestOnlyAScriptThatIsSentAgainIsRetried(t *testing.T) {
	got := runAlone(t, func(ctx context.Context, env runner.Env, _ *runner.Client) {
		redis.NewScript("return 1").Run(ctx, env.Redis, []string{"a"})
		pipe := env.Redis.Pipeline()
		pipe.Get(ctx, "a")
		pipe.EvalSha(ctx, strings.Repeat("0", 40), []string{"b"})
		_, _ = pipe.Exec(ctx) // it fails
	})
	equal(t, "by digest", got.Events[0].Outcome, trace.NoScript|trace.Retried)
	equal(t, "in full", got.Events[1].Outcome, trace.True)
	equal(t, "content", got.Events[0].Content, got.Events[1].Content)
	equal(t, "in a pipeline", got.Events[2].Parts[1].Outcome, trace.NoScript)
}

func TestLinesAndFilesAreDecodedWithoutSecrets(t *testing.T) {
	got := runAlone(t, func(_ context.Context, _ runner.Env, c *runner.Client) {
		for _, line := range []string{"KeyError: " + password, "  at main", "<html>"} {
			c.Print(line)
		}
		c.File(trace.Overwrite|trace.Embedded, password+".db", "")
	})
	equal(t, "line", got.Events[0].Shown, "KeyError: ***")
	equal(t, "content", got.Events[0].Content, trace.HashOf("KeyError: ***"))
	for i, want := range []trace.Outcome{trace.Exception | trace.ErrorMessage, trace.Detail, trace.Markup} {
		equal(t, got.Events[i].Shown, got.Events[i].Outcome, want)
	}
	file := got.Events[3]
	equal(t, "file", fmt.Sprintln(file.Shown, file.Objects, file.Write), "write to ***.db [swordfish.db] true\n")
}

func TestMatchesAreComparedWithTheData(t *testing.T) {
	worker := actor(func(ctx context.Context, env runner.Env, c *runner.Client) {
		env.Redis.Get(ctx, "order:41")
		c.Print("sent 41")
		c.Print(fmt.Sprint("sent 41 by worker ", env.Worker))
	})
	got := execute(t, runner.App{Worker: worker, Once: regexp.MustCompile(`sent.*by.*`)}, "0s,1s/1m", noLocks{})
	first, second := got.Matches[0], got.Matches[1]
	equal(t, "work", first.Work, second.Work)
	equal(t, "equal content", first.Content == second.Content, false)
	equal(t, "invented", first.Invented, true)
	equal(t, "the line without a match is checked", got.Events[1].Checked, false)
	equal(t, "the match is checked", got.Events[2].Checked, true)
	equal(t, "workers with a line", len(got.FirstSeen), 2)

	got = execute(t, runner.App{Worker: worker, Once: regexp.MustCompile(`^sent 41$`)}, "0s,1s/1m", noLocks{})
	equal(t, "invented", got.Matches[0].Invented, false)
	equal(t, "outcome", got.Events[got.Repeated].Outcome, trace.Duplicate)
	equal(t, "message", got.Message.Shape, trace.HashOf(`"sent #" was printed twice`))
}

func increment(ctx context.Context, env runner.Env, _ *runner.Client) { env.Redis.Incr(ctx, "n") }

func TestEachFaultIsRecordedWithItsNote(t *testing.T) {
	for fault, want := range map[string]struct {
		effect trace.Effect
		note   string
	}{
		"pause-before/1/2s":   {trace.Paused, "is paused for 2s"},
		"pause-after/1/2s":    {trace.Paused, "is paused for 2s"},
		"lose-request/1/0s":   {trace.LostRequest, "loses its connection before this request arrives"},
		"lose-reply/1/0s":     {trace.LostReply, "loses its connection before the reply arrives"},
		"slow-call/1/2s":      {trace.SlowReply, "waits 2s for this reply"},
		"partition/1/2s":      {trace.CutOff, "is cut off from its servers for 2s"},
		"partition-lock/1/2s": {trace.CutOff, "is cut off from its lock for 2s"},
		"crash/1/0s":          {trace.Crashed, "crashes"},
		"sigterm/1/0s":        {trace.Terminated, "receives SIGTERM"},
		"outage/1/2s":         {trace.ServerDown, "Redis is down for 2s"},
		"long-outage/1/2s":    {trace.ServerDown | trace.LockDown, "Redis is down for 2s"},
		"failover/1/0s":       {trace.LostWrites, "Redis fails over to a replica that lacks the last 100ms of writes"},
	} {
		got := execute(t, runner.App{Worker: actor(increment)}, "0s/1m/w1/"+fault, noLocks{})
		note := got.Events[got.Find(func(e *trace.Event) bool { return e.Does(trace.Inject) })]
		equal(t, fault, note.Shown, want.note)
		equal(t, fault+": pause", note.Pause == 2*time.Second, want.effect == trace.Paused)
		equal(t, fault+": effect", got.LastFault().Effect, want.effect)
		equal(t, fault+": event", got.LastFault().Event, 0)
		equal(t, fault+": missed", got.Missed, false)
	}
	got := execute(t, runner.App{Worker: actor(increment)}, "0s/1m/w1/slow-call/1/1s/w1/crash/9/0s", noLocks{})
	equal(t, "faults of a pair", fmt.Sprint(len(got.Faults), got.Missed), "1 true")
}

func TestTheDigestKeepsItsInput(t *testing.T) {
	got := execute(t, runner.App{Worker: actor(increment)}, "0s/1m/w1/crash/1/0s", noLocks{})
	input := fmt.Sprintf("%d 1 redis \"INCR n\" \"\" 0\n%[1]d 1 note \"FAULT: crashes\" \"\" 0\n\n", got.Events[0].At)
	if answered := got.Events[0].Answered; answered != 0 { // a Go function reads the reply before it is suspended
		input = strings.Replace(input, `"" 0`, fmt.Sprintf(`"1" %d`, answered), 1)
	}
	equal(t, "digest", got.Digest, fmt.Sprintf("%x", sha256.Sum256([]byte(input))))
}

// slowLocks reports that every worker is in a critical section, which may take two minutes.
type slowLocks struct{ busyLocks }

func (slowLocks) StopGraceIn(*trace.Trace) time.Duration { return 2 * time.Minute }

func TestAHolderIsStoppedAfterTheGraceOfItsLock(t *testing.T) {
	app := runner.App{Worker: actor(func(ctx context.Context, _ runner.Env, _ *runner.Client) { <-ctx.Done() })}
	exit := execute(t, app, "0s/1m", slowLocks{}).Exit(1)
	equal(t, "stopped", exit.Stopped, true)
	equal(t, "time", exit.At.Round(time.Second), 3*time.Minute)
}

func TestALockThatIsLeftBehindGetsAProbe(t *testing.T) {
	got := execute(t, runner.App{Worker: actor(increment)}, "0s/1m", noLocks{leaks: true})
	equal(t, "probe", got.Probe, trace.Probe{Worker: 2, Acquire: 0})
	equal(t, "workers", got.Workers, 1)
	equal(t, "ends after an hour", got.Exit(2).At > time.Hour, true)
}

func TestAnOrderIsFollowed(t *testing.T) {
	got := execute(t, runner.App{Worker: actor(increment)}, "0s,1s/1m/order/2.1", noLocks{})
	equal(t, "first turn", got.Events[got.Turns[0]].Worker, 2)
	equal(t, "delayed", got.Delays[0].Worker, 1)
	equal(t, "note", got.Any(func(e *trace.Event) bool { return e.Does(trace.Wait) }), true)
	equal(t, "steps", len(got.Record.Steps), 2)
}

func TestAnAccessBelongsToTheThreadThatGotItsReply(t *testing.T) {
	const rounds = 20
	got := runAlone(t, func(ctx context.Context, env runner.Env, _ *runner.Client) {
		clients := []*redis.Client{redis.NewClient(env.Options()), redis.NewClient(env.Options())}
		for _, client := range clients {
			defer client.Close()
			client.Get(ctx, "connected")
		}
		for round := range rounds {
			var threads sync.WaitGroup
			for _, client := range clients {
				threads.Go(func() { client.SetNX(ctx, fmt.Sprint("lock:", round), 1, time.Minute) })
			}
			threads.Wait()
		}
	})
	granted, overtaken := map[trace.Location]bool{}, 0
	for _, a := range got.Accesses {
		if !a.Exclusive {
			continue
		}
		if granted[a.Location] {
			equal(t, "reply to the second SET of "+a.Key.Name, got.Events[a.Event].Outcome, trace.False)
			continue
		}
		granted[a.Location] = true
		equal(t, "reply to the first SET of "+a.Key.Name, got.Events[a.Event].Outcome, trace.OK)
		if slices.Equal(got.Events[a.Event-1].Objects, got.Events[a.Event].Objects) {
			overtaken++
		}
	}
	if len(granted) != rounds || overtaken == 0 {
		t.Errorf("%d locks were granted, %d to the later request", len(granted), overtaken)
	}
}

func TestAMatchThatCutsASecretIsHidden(t *testing.T) {
	worker := actor(func(_ context.Context, _ runner.Env, c *runner.Client) { c.Print("sent with " + password) })
	got := execute(t, runner.App{Worker: worker, Once: regexp.MustCompile(`sent with .{5}`)}, "0s,1s/1m", noLocks{})
	equal(t, "message", got.Broken, `"sent with ***" was printed twice`)
	equal(t, "match", got.Match, "sent with ***")
	equal(t, "first match", got.Matches[0].Shown, "sent with ***")
}

func TestEqualRequestsOfTwoThreadsEachHaveAnAccess(t *testing.T) {
	worker := actor(func(ctx context.Context, env runner.Env, _ *runner.Client) {
		var threads sync.WaitGroup
		for thread := range 2 {
			threads.Go(func() {
				time.Sleep(time.Duration(thread) * 10 * time.Millisecond)
				env.Redis.Incr(ctx, "n")
			})
		}
		threads.Wait()
	})
	got := execute(t, runner.App{Worker: worker}, "0s/1m/w1/slow-call/1/1s", noLocks{})
	if len(got.Accesses) != 2 || got.Accesses[0].Event == got.Accesses[1].Event {
		t.Errorf("accesses: %+v", got.Accesses)
	}
}
