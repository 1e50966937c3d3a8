package facts_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestLeases(t *testing.T) {
	textcase.Check(t, "testdata/leases", textcase.Views{
		"leases": showLeases, "lapses": showLapses, "early": showEarlyTakeovers, "relies": showReliance,
		"loss": showProofsOfLoss, "quorum": showQuorum, "recurs": showRecurrence, "takeover": showTakeover,
		"waiter": showWaiter, "stops": showStops,
		"grace": showGrace, "endangers": showEndangering,
	})
}

// showLeases shows the leases of each hold, and what other workers have done about it.
func showLeases(f *facts.Facts) (lines []string) {
	list := func(label string, events []int) {
		for _, i := range events {
			lines = append(lines, label+": "+textcase.Event(f, i))
		}
	}
	for _, h := range f.Holds {
		for _, lease := range h.Leases {
			lines = append(lines,
				fmt.Sprintf("lease: w%d %s-%s", h.Worker, textcase.Time(lease.From), textcase.Time(lease.To)))
		}
		list("extended", h.ExtendedBy)
		list("shortened", h.ShortenedBy)
	}
	list("refused", f.Refused)
	return lines
}

var lapseReasons = map[facts.Reason]string{
	facts.MarkerExpired: "marker expired", facts.HolderPaused: "holder paused", facts.ReplyDelayed: "reply delayed",
	facts.PrimaryMissing: "primary missing", facts.ServerMissing: "server missing",
	facts.HolderDelayed: "holder delayed", facts.RenewalStopped: "renewal stopped",
	facts.RenewalRejected: "renewal rejected", facts.WorkTooLong: "work too long",
}

func showLapses(f *facts.Facts) (lines []string) {
	add := func(l *facts.Lapse) {
		if l != nil {
			lines = append(lines, fmt.Sprintf("lapse: w%d %s, %s, at %s",
				l.Worker, l.Key, lapseReasons[l.Reason], textcase.Event(f, l.Event)))
		}
	}
	for _, h := range f.Holds {
		add(f.LapseOf(h))
	}
	add(f.LapseOfOtherKey())
	if len(lines) == 0 {
		return []string{"no lapse"}
	}
	return lines
}

func showEarlyTakeovers(f *facts.Facts) (lines []string) {
	for _, h := range f.Holds {
		if f.Successor(h) != nil {
			lines = append(lines, fmt.Sprintf("taken early from w%d: %t", h.Worker, h.Ending == facts.TakenOver))
		}
	}
	return lines
}

// showReliance, showProofsOfLoss and showQuorum concern the first hold.

func showReliance(f *facts.Facts) []string {
	return []string{fmt.Sprint("relies on the lost lease: ", f.ReliesOn(f.Holds[0]))}
}

func showProofsOfLoss(f *facts.Facts) (lines []string) {
	h := f.Holds[0]
	f.AfterEnd(h, func(i int) bool {
		if f.AsksAbout(h, i) && f.Events[i].Answered != 0 {
			lines = append(lines, fmt.Sprintf("%s proves the loss: %t", textcase.Event(f, i), f.ProvesLoss(h, i)))
		}
		return false
	})
	return lines
}

func showQuorum(f *facts.Facts) []string {
	q := f.Profile.QuorumOf(f.Holds[0].Key)
	return []string{fmt.Sprintf("quorum: %q, shared token: %t", q.Servers, q.SharedToken)}
}

func showRecurrence(f *facts.Facts) []string {
	return []string{fmt.Sprint("a marker of the experiment recurs: ", f.RecursAfterExpiry(f.Experiment.Cleared))}
}

func showTakeover(f *facts.Facts) []string {
	names := map[facts.Takeover]string{
		facts.NoTakeoverNeeded: "not needed", facts.TakeoverPossible: "possible",
		facts.TakeoverMade: "made", facts.TakeoverCutShort: "cut short",
	}
	return []string{"takeover: " + names[f.Takeover()]}
}

func showWaiter(f *facts.Facts) []string {
	return []string{fmt.Sprint("a rival waits through the pause: ", f.HasWaiterThroughPause())}
}

// showStops lets a trace grow as it does in a run, and asks one watcher after each step when w1 can be stopped.
func showStops(f *facts.Facts) (lines []string) {
	watcher, growing := facts.NewWatcher(f.Profile), *f.Trace
	for i, e := range f.Events {
		growing.Events = f.Events[:i+1]
		growing.Accesses = slices.DeleteFunc(slices.Clone(f.Accesses), func(a trace.Access) bool {
			return a.At > e.At+time.Millisecond/2
		})
		answer := "no"
		if watcher.CanStop(&growing, 1, e.End()) {
			answer = "at once"
		} else if watcher.CanStop(&growing, 1, e.End()+time.Second) {
			answer = "when idle"
		}
		lines = append(lines, textcase.Event(f, i)+": "+answer)
	}
	return lines
}

func showGrace(f *facts.Facts) []string {
	return []string{fmt.Sprint("grace: ", facts.NewWatcher(f.Profile).StopGraceIn(f.Trace))}
}

func TestAWatcherTellsTwoRunsOfOneLengthApart(t *testing.T) {
	program, err := textcase.ReadProgram(`
		-- w1 holds
		0.001 w1 SET lock t1 NX PX 5000 -> OK
		0.002 w1 DEL lock -> 1
		0.003 w1 SET lock t2 NX PX 5000 -> OK
		-- w2 holds
		0.001 w1 SET lock t1 NX PX 5000 -> OK
		0.002 w1 DEL lock -> 1
		0.003 w2 SET lock t2 NX PX 5000 -> OK`)
	if err != nil {
		t.Fatal(err)
	}
	profile, _ := program.Learn()
	watcher := facts.NewWatcher(profile)
	for _, run := range program.Runs {
		if got, want := watcher.CanStop(run.Trace, 1, time.Second), run.Name == "w2 holds"; got != want {
			t.Errorf("%s: w1 can stop: %t, want %t", run.Name, got, want)
		}
	}
}
