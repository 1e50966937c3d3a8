//go:build integration

package verdicts

import (
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/lock/explore"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/scenarios/draw"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/flawed"
)

// In each scenario c2 is refused, and c1 releases the lock for good while c2 sleeps.
func TestTheSeverityOfASleepingWaiter(t *testing.T) {
	const (
		released = "clients: 2\nlength: 0.2ttl\nworkload: {hold: 0.11ttl, think: 20ttl, acquire-timeout: 10ttl"
		quickly  = "}\nfinal: {wait: 0.75ttl}\n"
		usually  = ", usual-ttl: 10s"
		fault    = "nemesis: [{when: {at: 0.105ttl}, for: 0.03ttl, "
		second   = time.Second
	)
	for _, c := range []struct {
		name, scenario string
		ttl, poll      time.Duration
		want           checks.Severity
	}{
		{"half a TTL", released + quickly, 10 * second, 5 * second, noFinding},
		{"a TTL", released + quickly, 10 * second, 11 * second, checks.Availability},
		{"four TTLs", released + quickly, 10 * second, 40 * second, checks.Bug},
		{
			"four TTLs after a pause", released + quickly + fault + "pause: {client: c2}}]",
			10 * second, 40 * second, checks.Bug,
		},
		{
			"four TTLs after a cut", released + quickly + fault + "cut: {from: [c2], to: [n1]}}]",
			10 * second, 40 * second, checks.Availability,
		},
		{"five of the user's own TTLs", released + "}", second, 5 * second, checks.Bug},
		{"half of the usual TTL", released + usually + "}", second, 5 * second, checks.Limit},
		{"half of the usual TTL, with a short bound", released + usually + quickly, second, 5 * second, checks.Limit},
		{"a usual TTL, with a short bound", released + usually + quickly, second, 9 * second, checks.Availability},
		{"four usual TTLs", released + ", usual-ttl: 2s}", second, 8 * second, checks.Bug},
	} {
		lock := flawed.Design{Poll: c.poll}.Spec(flawed.None)
		job := jobIn(lock, c.scenario)
		job.TTL = c.ttl
		run, _ := confirmingExecutor(lock).Play(t.Context(), job, runs.Output{})
		got, found := noFinding, findingsOf(run)
		if len(found) > 0 {
			got = found[0].Severity
		}
		if got != c.want || run.Error != "" {
			t.Errorf("%s: got %s, want %s: %v %s", c.name, got, c.want, found, run.Error)
		}
	}
}

func TestASearchJudgesAPollingIntervalByItsOwnTTL(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // as in a worker
	lock := flawed.Design{Poll: 5 * time.Second}.Spec(flawed.None)
	for ttl, wantsBug := range map[time.Duration]bool{10 * time.Second: false, 2 * time.Second: true} {
		search := explore.Exploration{
			Executor: confirmingExecutor(lock), Lock: lock.Name, Seed: 1, TTL: ttl, Auto: true,
			Depth: 1, PerClass: 1, Directed: !wantsBug, Params: !wantsBug,
		}
		found, err := search.Run(t.Context())
		must(t, err)
		var bugs []string
		for _, g := range found.Groups {
			if g.Severity == checks.Bug && g.Check == checks.Liveness {
				bugs = append(bugs, g.Plan+": "+g.Summary)
			}
		}
		if len(bugs) > 0 != wantsBug || found.Played < 20 {
			t.Errorf("with a TTL of %v, %d runs show %q", ttl, found.Played, bugs)
		}
	}
}

func TestALateSubscriptionIsAFindingOfItsOwn(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // as in a worker
	for _, c := range []struct {
		name                string
		poll                time.Duration
		flaw                flawed.Flaw
		wantLate, wantOther int
	}{
		{"beside a waiter that sleeps through an expiry", time.Minute, flawed.SubscribesLate, 1, 1},
		{"with a sleep of only one TTL", 10 * time.Second, flawed.SubscribesLate, 1, 0},
		{"only the sleep through an expiry", time.Minute, flawed.None, 0, 1},
	} {
		lock := flawed.Design{Poll: c.poll, Subscribes: true}.Spec(c.flaw)
		search := explore.Exploration{
			Executor: confirmingExecutor(lock), Lock: lock.Name, Seed: 1, Auto: true, PerClass: 1,
		}
		found, err := search.Run(t.Context())
		must(t, err)
		var late, other []string
		report := found.Report()
		for _, d := range report.Defects {
			if d.Fix == checks.FixAskAfterSubscribing {
				late = append(late, report.TitleOf(d))
			} else if d.Severity == checks.Bug {
				other = append(other, report.TitleOf(d))
			}
		}
		if len(late) != c.wantLate || len(other) != c.wantOther || slices.Equal(late, other) {
			t.Errorf("%s: a late subscription is reported as %q, and other bugs as %q", c.name, late, other)
		}
	}
}

func TestARandomRunJudgesAWaitByTheUsersTTL(t *testing.T) {
	for _, c := range []struct {
		name              string
		poll              time.Duration
		isDrawn, wantsBug bool
	}{
		{"a sleep of eight of the user's TTLs", 8 * time.Second, false, true},
		{"the same in the replay of a drawn TTL", 8 * time.Second, true, false},
		{"a poll in each of the user's TTLs", time.Second, false, false},
	} {
		lock, bugs := flawed.Design{Poll: c.poll}.Spec(flawed.None), 0
		job := jobIn(lock, "random-faults")
		job.TTL, job.TimeLimit, job.Short = time.Second, 2*time.Second, true
		for tried := 0; tried < 12; job.Seed++ {
			if (draw.TTL(job.Seed, job.Short) == job.TTL) != c.isDrawn {
				continue
			}
			tried++
			run, _ := confirmingExecutor(lock).Play(t.Context(), job, runs.Output{})
			for _, cause := range judge.Causes(run) {
				if cause.Check == checks.Liveness && cause.Severity() == checks.Bug {
					bugs++
				}
			}
			if run.Error != "" {
				t.Fatal(run.Error)
			}
		}
		if bugs > 0 != c.wantsBug {
			t.Errorf("%s: %d runs show a bug", c.name, bugs)
		}
	}
}
