package bounds

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/scenarios"
)

// none stands for no harm where a number of faults is expected.
const none = -1

const (
	pauseAndStep = "work: 5s, pause: 4s, clock-step: {by: 2s}"
	guarded      = ", resource: guarded"
)

// questions have the fewest faults for two holders and for a lost update. The TTL is 10s unless it is given.
var questions = []struct {
	name, lock, bounds string
	holders, update    int
}{
	{"a pause and a step add up", "redlock", pauseAndStep, 2, 2},
	{"all listed faults can strike one hold", "basic",
		"work: 2s, pause: 3s, late-message: 3s, clock-step: {by: 3s}", 3, 3},
	{"one fault at a time", "redlock", pauseAndStep + ", at-once: 1", none, none},
	{"the wait for a silent minority counts", "redlock", "work: 3.95s, pause: 4s, clock-step: {by: 2s}", 2, 2},
	{"two majorities of four share two nodes", "redlock", pauseAndStep + ", nodes: 4", none, none},
	{"a step and a crash take one of them each", "redlock",
		"work: 5s, nodes: 4, clock-step: {by: 6s}, crash: {aof: none}", 2, 2},
	{"a node that forgets", "redlock", "work: 5s, crash: {aof: everysec, down-at-least: 1s}", 1, 1},
	{"a delayed restart", "redlock", "work: 5s, crash: {aof: none, down-at-least: 6s}", none, none},
	{"a late release deletes the next vote", "redlock", "work: 1s, late-message: 200ms", 1, 1},
	{"also during a very short hold", "basic", "work: 1ms, late-message: 6s", 1, 1},
	{"fast clocks need no fault", "redlock", "work: 9.6s, clock-rate: 5%", 0, 0},
	{"a fence prevents only the lost update", "basic+fence", pauseAndStep + guarded, 2, none},
	{"unless the bounds omit that the resource checks it", "basic+fence", pauseAndStep, 2, 2},
	{"or its counter is lost", "basic+fence", "work: 5s, crash: {aof: everysec}" + guarded, 1, 1},
	{"a resource can issue the tokens", "basic", pauseAndStep + ", resource: issuing", 2, none},
	{"which replace those of the lock", "basic+fence", "work: 5s, crash: {aof: everysec}, resource: issuing", 1, none},
	{"two majorities get one token", "redlock+fence", pauseAndStep + guarded, 2, 2},
	{"also after a late release", "redlock+fence", "work: 5s, nodes: 3, late-message: 1s" + guarded, 1, 1},
	{"also on four nodes", "redlock+fence",
		"work: 5s, nodes: 4, late-message: 1s, clock-step: {by: 6s}" + guarded, 2, 2},
	{"less work is worse for a holder that checks", "redlock-checks", "work: 12s, pause: 2s", none, 1},
	{"renewal covers long work", "watchdog", "work: 25s, pause: 6s", none, none},
	{"but not a pause just before a renewal", "watchdog", "work: 25s, pause: 7s", 1, 1},
	{"work that ends just before a renewal", "reference", "work: 5s, pause: 7s", none, 1},
	{"a crash that loses nothing ends the renewals", "watchdog", "work: 12s, crash: {aof: always}", 1, 1},
	{"so does a cut-off", "watchdog", "work: 12s, cut-off: 3s", 1, 1},
	{"a cut-off holds back the reply to a vote", "basic", "work: 7s, cut-off: 4s", 1, 1},
	{"but not for longer than the timeout", "basic", "work: 4s, cut-off: 20s", none, none},
	{"a shorter cut-off is worse", "basic", "work: 6s, cut-off: 20s", 1, 1},
	{"a reply that is held back outlives its node", "basic",
		"work: 5s, cut-off: 2s, crash: {aof: none, down-at-least: 6s}", 2, 2},
	{"or its primary", "basic", "work: 5s, cut-off: 2s, failover: {lag: 10ms, down-at-least: 6s}", 2, 2},
	{"a failover loses the key", "basic", "work: 5s, failover: {lag: 10ms}", 1, 1},
	{"unless it outlasts the hold", "basic", "work: 5s, failover: {lag: 10ms, down-at-least: 6s}", none, none},
	{"no key ever expires", "expiry-in-value", pauseAndStep, 2, 2},
	{"which is no harm in itself", "expiry-in-value", "work: 5s, pause: 4s", none, none},
	{"two clients that ask at once", "looks-then-sets", "work: 1s", 0, 0},
	{"renewals that cannot be seen", "untraced-watchdog", "work: 25s, pause: 7.5s", 1, 1},
	{"still cover long work", "untraced-watchdog", "work: 12s, pause: 5.5s", none, none},
}

func TestVerdicts(t *testing.T) {
	for _, q := range questions {
		t.Run(q.name, func(t *testing.T) {
			lock, b := lockNamed(t, q.lock), parse(t, q.bounds)
			r := New(lock).Verdict(t.Context(), b)
			for harm, want := range map[Harm]int{TwoHolders: q.holders, LostUpdate: q.update} {
				switch a := r.Answer(harm); {
				case want == none && a.Verdict == NoHarmFound:
				case a.Verdict != Unsafe || len(a.Witness.Faults) != want:
					t.Errorf("%s: want %d faults, got\n%s", harm, want, r.Text())
				default:
					replay(t, lock, b, a)
				}
			}
		})
	}
}

// replay fails unless the text of a witness is a valid scenario that shows its harm.
func replay(t *testing.T, lock Lock, b Bounds, a *Answer) {
	t.Helper()
	s, err := scenarios.Parse("witness.yaml", []byte(a.Witness.Scenario))
	if err != nil {
		t.Fatalf("%v\n%s", err, a.Witness.Scenario)
	}
	h, err := lock.Run(t.Context(), s, b.TTL)
	if err != nil {
		t.Fatal(err)
	}
	if harms, err := harmsIn(h); err != nil || harms[a.Harm] != a.Witness.Summary {
		t.Errorf("the replay shows %q, %v; want %q", harms, err, a.Witness.Summary)
	}
}

func TestAnswersAsText(t *testing.T) {
	for name, bounds := range map[string]string{"unsafe": pauseAndStep, "no-harm": "work: 5s, pause: 4s"} {
		t.Run(name, func(t *testing.T) {
			b, search := parse(t, bounds), New(lockNamed(t, "basic"))
			r := search.Verdict(t.Context(), b)
			search.AddLimits(t.Context(), r)
			golden.Check(t, name+".txt", r.Text())
		})
	}
}

func TestSave(t *testing.T) {
	dir, search := t.TempDir(), New(lockNamed(t, "redlock"))
	r := search.Verdict(t.Context(), parse(t, pauseAndStep))
	if err := r.Save(dir); err != nil {
		t.Fatal(err)
	}
	w := r.Answer(LostUpdate).Witness
	text, err := os.ReadFile(filepath.Join(dir, "lost-update.yaml"))
	if err != nil || !w.Portable || !strings.HasSuffix(w.Replay, w.File+" --lock redlock --seed 1 --ttl 10s") {
		t.Fatalf("%v, %+v", err, w)
	}
	golden.Check(t, "lost-update.yaml", string(text))
}

func TestWitnessesAreForRealServersWherePossible(t *testing.T) {
	for bounds, want := range map[string]bool{
		"work: 1s, late-message: 200ms":    true,
		"work: 5s, crash: {aof: everysec}": true,
		// Real servers cannot be crashed between a vote and the grant, which alone does harm here.
		"work: 5s, crash: {aof: none, down-at-least: 5.05s}": false,
	} {
		w := New(lockNamed(t, "redlock")).Verdict(t.Context(), parse(t, bounds)).Answer(TwoHolders).Witness
		if w == nil || w.Portable != want {
			t.Errorf("%s: %+v", bounds, w)
		}
	}
}

// failingWith makes every run with a kind of fault fail.
func failingWith(l Lock, kind string) Lock {
	run := l.Run
	l.Run = func(ctx context.Context, s *scenarios.Scenario, ttl time.Duration) (*history.History, error) {
		for _, step := range s.Nemesis {
			if step.Fault.Kind() == kind {
				return nil, errors.New("the adapter has exited\nwith a long stack")
			}
		}
		return run(ctx, s, ttl)
	}
	return l
}

func TestWhatCannotBeDecidedIsUnknown(t *testing.T) {
	for _, c := range []struct {
		name, bounds string
		lock         Lock
	}{
		{"a run fails", "work: 1s, clock-step: {by: 1s}", failingWith(lockNamed(t, "basic"), "clock")},
		{"the lock is never granted", "work: 1s", lockNamed(t, "never-granted")},
		{"the worst moment cannot be seen", "work: 25s, pause: 6.7s", lockNamed(t, "untraced-watchdog")},
		{"a near miss", "work: 9.902s", lockNamed(t, "redlock")},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := New(c.lock).Verdict(t.Context(), parse(t, c.bounds))
			if r.Verdict != Unknown || r.ExitCode() != judge.ExitUnknown {
				t.Errorf("exit code %d:\n%s", r.ExitCode(), r.Text())
			}
			golden.Wording(t, r.Answers[0].Reason)
		})
	}
}

func TestHarmOutweighsAFailedRun(t *testing.T) {
	lock := failingWith(lockNamed(t, "basic"), "clock")
	r := New(lock).Verdict(t.Context(), parse(t, "work: 5s, clock-step: {by: 1s}, crash: {aof: none}"))
	if r.ExitCode() != judge.ExitViolation {
		t.Errorf("exit code %d:\n%s", r.ExitCode(), r.Text())
	}
}

func TestUnknownLimitIsNoPass(t *testing.T) {
	search := New(failingWith(lockNamed(t, "basic"), "pause"))
	r := search.Verdict(t.Context(), parse(t, "work: 5s"))
	if r.Verdict != NoHarmFound {
		t.Fatal(r.Text())
	}
	search.AddLimits(t.Context(), r, Pause)
	if r.ExitCode() != judge.ExitUnknown {
		t.Errorf("exit code %d:\n%s", r.ExitCode(), r.Text())
	}
}

func TestInterruption(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	search, b := New(lockNamed(t, "basic")), parse(t, "work: 5s, pause: 1s")
	search.Progress = cancel
	if r := search.Verdict(ctx, b); r.Verdict != Unknown || r.ExitCode() != judge.ExitError || r.Runs != 1 {
		t.Errorf("exit code %d:\n%s", r.ExitCode(), r.Text())
	}
	if r := search.Verdict(t.Context(), b); r.Verdict != NoHarmFound {
		t.Errorf("the interruption was remembered:\n%s", r.Text())
	}
}
