package confirm

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/pubsub"
	"github.com/holdfast-io/holdfast/impl/signal"
	"github.com/holdfast-io/holdfast/impl/watchdog"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/scenarios"
)

// replay runs a scenario and returns its history with the origins of its commands.
func replay(t *testing.T, s *scenarios.Scenario, build impl.New) (*history.History, *origins, error) {
	t.Helper()
	lock, job := impl.Spec{Name: "mine", New: build}, archive.Job{Seed: 1}
	_, h := runs.Executor{}.PlayScenario(t.Context(), s, lock, job)
	o, err := callersOf(t.Context(), runs.Executor{}, s, lock, job, h)
	return h, o, err
}

func load(t *testing.T, scenario string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Load(scenario)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// places returns the distinct call stacks of each command. A frame is its function and source text.
func places(t *testing.T, h *history.History, all map[int]callStack) map[string][]string {
	t.Helper()
	found := map[string][]string{}
	for i, ev := range h.Events {
		if ev.Server == nil {
			if all[i] != nil {
				t.Errorf("%v has callers: %v", ev, all[i])
			}
			continue
		}
		var calls []string
		for _, f := range all[i] {
			calls = append(calls, f.Func+": "+line(t, f))
		}
		if text := strings.Join(calls, " < "); !slices.Contains(found[ev.Server.Cmd], text) {
			found[ev.Server.Cmd] = append(found[ev.Server.Cmd], text)
		}
	}
	return found
}

// line reads the line that a frame names.
func line(t *testing.T, f frame) string {
	t.Helper()
	source, err := os.ReadFile("../../../" + f.File)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(source), "\n")
	if f.Line < 1 || f.Line > len(lines) {
		t.Fatalf("%v: the file has %d lines", f, len(lines))
	}
	return strings.TrimSpace(lines[f.Line-1])
}

func TestCommandsAreNamedAtTheirLines(t *testing.T) {
	const release = "(*Lock).delete: return deleteIfMine.Run(ctx, l.client, []string{l.key}, l.id).Int64() < (*lease).Release: deleted, err := l.delete(ctx)"
	for _, c := range []struct {
		name  string
		build impl.New
		want  map[string][]string
	}{
		{"basic", basic.New, map[string][]string{
			"SET":           {`(*Lock).set: if err := l.client.Process(ctx, set); err != nil || set.Val() { < (*Lock).Acquire: return l.granted(l.set(ctx))`},
			"EVALSHA":       {release},
			history.Expired: {""},
		}},
		{"in a pipeline", newPiped, map[string][]string{
			"SET":     {"(*piped).Acquire: _, err := pipe.Exec(ctx)"},
			"GET":     {"(*piped).Acquire: _, err := pipe.Exec(ctx)"},
			"EVALSHA": {"pipedLease.Release: return deleteIfMine.Run(ctx, s.client, []string{s.key}, s.id).Err()"},
		}},
	} {
		t.Run(c.name, func(t *testing.T) { checkPlaces(t, load(t, "slow-work"), c.build, c.want) })
	}
}

// checkPlaces compares the call stacks of some commands with those of a run.
func checkPlaces(t *testing.T, s *scenarios.Scenario, build impl.New, commands map[string][]string) {
	t.Helper()
	h, o, err := replay(t, s, build)
	if err != nil {
		t.Fatal(err)
	}
	got := places(t, h, o.senders)
	for cmd, want := range commands {
		if !slices.Equal(got[cmd], want) {
			t.Errorf("%s: %q, want %q", cmd, got[cmd], want)
		}
	}
}

// A renewal's stack is that of its own goroutine, without the lock's caller.
func TestARenewalIsNamedInItsGoroutine(t *testing.T) {
	h, o, err := replay(t, load(t, "slow-work"), watchdog.New)
	if err != nil {
		t.Fatal(err)
	}
	found := places(t, h, o.senders)["EVALSHA"]
	if len(found) != 2 || !strings.HasPrefix(found[0], "(*Lock).renew: ") || strings.Contains(found[0], "Acquire") ||
		!strings.HasPrefix(found[1], "(*Lock).delete: ") || !strings.Contains(found[1], "(*lease).Release") {
		t.Errorf("%q", found)
	}
}

// A replay that diverges is reported, and the callers that it still returns are correct.
func TestDivergentReplayIsReported(t *testing.T) {
	h, o, err := replay(t, load(t, "slow-work"), newDrawing)
	if err != nil || o.difference == "" {
		t.Fatalf("error %v, want a difference", err)
	}
	if len(o.senders) == 0 {
		t.Error("nothing is known of what was the same")
	}
	for i, stack := range o.stacks {
		want := map[string]string{"SET": "(*piped).Acquire", "GET": "(*piped).Acquire"}[h.Events[i].Server.Cmd]
		if want == "" {
			want = "pipedLease.Release"
		}
		if stack[0].Func != want {
			t.Errorf("%v was sent by %v", h.Events[i], stack)
		}
	}
}

// Recording callers does not change the history.
func TestTheHistoryStaysAsItIs(t *testing.T) {
	for _, scenario := range []string{"pause-during-acquire", "partition-holder"} {
		for name, build := range map[string]impl.New{
			"basic": basic.New, "watchdog": watchdog.New, "signal": signal.New, "pubsub": pubsub.New,
		} {
			t.Run(scenario+"/"+name, func(t *testing.T) {
				checkHistoryStays(t, load(t, scenario), impl.Spec{Name: name, New: build})
			})
		}
	}
}

func checkHistoryStays(t *testing.T, s *scenarios.Scenario, lock impl.Spec) {
	t.Helper()
	var sums []string
	for _, noted := range []bool{false, true} {
		cfg, err := runs.Executor{}.Configure(s, lock, archive.Job{Seed: 3}, "")
		if err != nil {
			t.Fatal(err)
		}
		cfg.Callers = noted
		r := play.Play(t.Context(), cfg)
		if r.Err != nil || (len(r.Callers) > 0) != noted {
			t.Fatalf("%v, and %d callers", r.Err, len(r.Callers))
		}
		sums = append(sums, r.History.SHA256())
	}
	if sums[0] != sums[1] {
		t.Error("the history is another")
	}
}

func TestWhatHasNoCallers(t *testing.T) {
	refuses := func(impl.Env) (impl.Lock, error) { return nil, errors.New("no lock today") }
	for _, c := range []struct {
		world string
		build impl.New
		want  *history.History
		says  string
	}{
		{"process", basic.New, &history.History{}, "sim world only"},
		{"sim", basic.New, nil, "has no history"},
		{"sim", refuses, &history.History{}, "no lock today"},
	} {
		all, err := callersOf(t.Context(), runs.Executor{}, load(t, "calm"), impl.Spec{New: c.build}, archive.Job{World: c.world}, c.want)
		if err == nil || !strings.Contains(err.Error(), c.says) || all != nil {
			t.Errorf("%v and %v, want %q", all, err, c.says)
		}
	}
}
