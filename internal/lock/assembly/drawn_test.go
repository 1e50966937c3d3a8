//go:build integration

package assembly

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/scenarios/draw"
)

// plans returns the number of drawn runs: HOLDFAST_PLANS if set, 20,000 in "make long", and otherwise a sample.
func plans() int {
	if n, err := strconv.Atoi(os.Getenv("HOLDFAST_PLANS")); err == nil && n > 0 {
		return n
	}
	if needs.Long() {
		return 20_000
	}
	return 150
}

// drawnJobs returns the first n runs of random-faults. Without a topology, each run draws its own.
func drawnJobs(t *testing.T, lock string, topology cluster.Topology, n int) (jobs []archive.Job) {
	t.Helper()
	s, err := scenarios.Load("random-faults")
	if err != nil {
		t.Fatal(err)
	}
	test := draw.Test{Scenario: s, Families: family.Random(), Seed: 1, TimeLimit: 720 * time.Hour, DrawsTTL: true}
	for r := range draw.Runs(test) {
		if r.Round == n {
			break
		}
		jobs = append(jobs, archive.Job{
			Scenario: s.Name, Lock: lock, World: string(cluster.Sim), Topology: string(topology),
			Seed: r.Seed, TTL: r.TTL, TimeLimit: r.Length, Short: r.IsShort,
		})
	}
	return jobs
}

// sentences are the violations of a run in words.
func sentences(run judge.Run) string {
	var b strings.Builder
	fmt.Fprintln(&b, run.Repeat)
	for _, c := range run.Checks {
		for _, v := range c.Violations {
			fmt.Fprintf(&b, "  %s %s: %s [%s]\n", c.Name, v.Kind, v.Summary, v.Fault)
		}
		if c.Verdict == checker.Error {
			fmt.Fprintf(&b, "  %s: %s\n", c.Name, c.Reason)
		}
	}
	if run.Error != "" {
		fmt.Fprintf(&b, "  error: %s\n", run.Error)
	}
	for _, l := range run.Leaks {
		fmt.Fprintf(&b, "  leak: %s\n", l)
	}
	return b.String()
}

// opWhilePaused describes an operation recorded by a paused or crashed client, or returns "". The
// lock's timers still fire in the simulator, but their effects must not be visible.
func opWhilePaused(h *history.History) string {
	silent := map[string]string{}
	for _, ev := range h.Events {
		switch {
		case ev.Nemesis != nil && (ev.Nemesis.Fault == "pause" || ev.Nemesis.Fault == "crash"):
			for _, c := range ev.Nemesis.On {
				if ev.Nemesis.Phase == history.Start {
					silent[c] = ev.Nemesis.Fault
				} else if silent[c] == "pause" {
					delete(silent, c)
				}
			}
		case ev.Op != nil && ev.Op.F != history.Crash && silent[ev.Op.Client] != "":
			return fmt.Sprintf("at %v after its %s: %+v", time.Duration(ev.T), silent[ev.Op.Client], *ev.Op)
		}
	}
	return ""
}

// No fault makes a correct lock show a bug, and most runs have a verdict on mutual exclusion.
func TestDrawnRunsRaiseNoFalseAlarm(t *testing.T) {
	for _, lock := range []string{"reference", "pubsub", "signal", "transaction", "semaphore", "redlock+parallel"} {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			var all judge.Totals
			runner := runs.Runner{Executor: Executor(), Child: childOf(childServes)}
			for batch := range slices.Chunk(drawnJobs(t, lock, "", plans()), 1000) {
				for _, run := range runner.Play(t.Context(), batch) {
					all.Add(judge.TotalsOf(run, 0))
					if run.Severity == checks.Bug || run.Error != "" || run.Verdict == checker.Error {
						t.Error(sentences(run))
					}
				}
			}
			t.Logf("%d runs on %q, %d holds; inconclusive: %v",
				all.Judged, all.Topologies.Items(), all.Figures[family.FigureHolds], all.Inconclusive)
			if all.Judged != plans() || 10*all.Inconclusive[checks.Exclusion] > plans() {
				t.Errorf("%d of %d runs were judged; inconclusive: %v", all.Judged, plans(), all.Inconclusive)
			}
		})
	}
}

// The lost writes of all causes add up to those of the run, also if it lists only some of its violations.
func TestEachLostWriteHasOneCause(t *testing.T) {
	t.Parallel()
	const slow = "{name: slow, about: Slow work., clients: 4, workload: {hold: 3.5ttl, retry: 0.5ttl}, length: 300ttl}"
	jobs := append(drawnJobs(t, "basic", "", 30), archive.Job{Scenario: "slow.yaml", Inline: slow, Lock: "basic"})
	mostUnlisted := 0
	for _, j := range jobs {
		run, _ := mustRun(t, j)
		totals, byCause := judge.TotalsOf(run, 0), 0
		for _, c := range judge.IncidentsOf(run) {
			byCause += c.Totals().LostUpdates
			for _, v := range c.Violations {
				mostUnlisted = max(mostUnlisted, min(v.Unlisted, v.Damage))
			}
		}
		if lost := totals.Figures[checker.FigureLost]; byCause != lost {
			t.Errorf("%s: %d writes are lost, and the causes have %d", run.Repeat, lost, byCause)
		}
	}
	if mostUnlisted == 0 {
		t.Error("no run has unlisted lost updates")
	}
}
