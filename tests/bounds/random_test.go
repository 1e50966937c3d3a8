//go:build integration || long

package bounds

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/scenarios"
	random "github.com/holdfast-io/holdfast/scenarios/draw"
)

// runsPerSet is the number of random runs within each set of bounds.
const runsPerSet = 100

// The sets of bounds with an even number have a lock that renews. redsync is rare, because its runs cost five times
// as much as the others.
var (
	renewingLocks = append(slices.Repeat([]string{
		"reference", "watchdog", "service", "reference", "watchdog+fence", "service+fence",
	}, 3), renewingRedsync)
	expiringLocks = append(slices.Repeat([]string{
		"basic", "redlock", "basic+fence", "redlock-telling", "redislock", "transaction", "redlock+fence", "reentrant",
		"redsync-single",
	}, 3), "redsync")
)

// TestRandomRunsAgreeWithSearch runs random faults within bounds that the search calls safe, of which one is at its
// limit. Each set depends only on the seed and its number, so -run TestRandomRunsAgreeWithSearch/^17$ repeats one.
func TestRandomRunsAgreeWithSearch(t *testing.T) {
	runCheaply(t)
	sets, harmless := sampleSize(4), 0
	for number := range sets {
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			q, searched := drawSafeQuestion(t, *seed, number)
			t.Logf("after %d runs of the search: %s", searched, strings.ReplaceAll(q.String(), "\n", "; "))
			if harms := harmfulRuns(t, q, *seed+uint64(number)); len(harms) > 0 {
				t.Fatalf("the search has missed a harm in %d runs, such as:\n%s\n%s", len(harms), harms[0], q)
			}
			harmless++
		})
	}
	t.Logf("seed %d: %d sets of bounds had no harm in %d runs each", *seed, harmless, runsPerSet)
}

// These bounds are at the limit that the search finds for them, on the way to a harm that it has once missed.
func TestRandomRunsAgreeWithSearchOnEarlierMisses(t *testing.T) {
	runCheaply(t)
	for name, c := range map[string]struct {
		lock, bounds string
		dimension    bounds.Dimension
	}{
		"a renewal of two requests": {
			"reference", "{ttl: 10s, work: 6s, pause: 1s, late-message: 2s, harm: [lost-update]}", bounds.Pause,
		},
	} {
		t.Run(name, func(t *testing.T) {
			q := parseQuestion(t, c.lock, c.bounds)
			if !q.moveToLimit(t, newSearch(t, q.lock), c.dimension) {
				t.Fatalf("the search finds no safe limit:\n%s", q)
			}
			if harms := harmfulRuns(t, q, 1); len(harms) > 0 {
				t.Errorf("the search has missed a harm:\n%s\n%s", harms[0], q)
			}
		})
	}
}

// Without this test, the others would pass with runs that do nothing.
func TestRandomRunsFindHarmInUnsafeBounds(t *testing.T) {
	runCheaply(t)
	for _, c := range []struct{ lock, bounds string }{
		{"basic", "{ttl: 2s, work: 1s, pause: 1.5s, harm: [lost-update]}"},
		{"basic", "{ttl: 2s, work: 1s, clock-step: {by: 1.5s}}"},
		{"basic", "{ttl: 2s, work: 1s, late-message: 1.5s}"},
		{"basic", "{ttl: 2s, work: 1s, failover: {lag: 50ms}}"},
		{"basic", "{ttl: 2s, work: 1.8s, clock-rate: 50%}"},
		{"watchdog", "{ttl: 2s, work: 6s, cut-off: 3s}"},
		{"redlock", "{ttl: 2s, nodes: 3, work: 1s, crash: {aof: none}}"},
		{"reference", "{ttl: 10s, work: 6s, pause: 6s, late-message: 2s, resource: plain, harm: [lost-update]}"},
	} {
		q := parseQuestion(t, c.lock, c.bounds)
		if !slices.ContainsFunc(randomJobs(t, q, 1), func(j archive.Job) bool { return harmOf(t, j) != "" }) {
			t.Errorf("%d runs of %s show no harm within %s", runsPerSet, c.lock, c.bounds)
		}
	}
}

// runCheaply sets this process up as a worker is, which halves the cost of a run.
func runCheaply(t *testing.T) {
	t.Cleanup(runs.GrowHeap())
	before := runtime.GOMAXPROCS(1)
	t.Cleanup(func() { runtime.GOMAXPROCS(before) })
}

func parseQuestion(t *testing.T, lock, text string) question {
	t.Helper()
	b, err := bounds.Parse("bounds.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return question{lock, b}
}

func newSearch(t *testing.T, lock string) *bounds.Search {
	t.Helper()
	spec, ok := findLock(lock)
	if !ok {
		needs.NotApplicable(t, "the small build omits "+lock)
	}
	return bounds.New(bounds.InProcess(spec))
}

// drawSafeQuestion returns the set of bounds with a number, and the runs that the search took to arrive at it.
func drawSafeQuestion(t *testing.T, seed uint64, number int) (question, int) {
	s := source{rand.New(rand.NewPCG(seed, uint64(number)))}
	locks := [][]string{renewingLocks, expiringLocks}[number%2]
	lock := locks[number/2%len(locks)]
	search := newSearch(t, lock)
	spec, _ := findLock(lock)
	for range 20 {
		if q, dimension := s.mildQuestion(spec, number%2 == 0); q.moveToLimit(t, search, dimension) {
			return q, search.Runs()
		}
	}
	t.Fatalf("the search finds no safe limit for %s", lock)
	return question{}, 0
}

// mildQuestion draws bounds that a lock may well survive, and one of them that is likely to have a limit.
func (s source) mildQuestion(spec impl.Spec, renews bool) (question, bounds.Dimension) {
	q := question{lock: spec.Name, Bounds: bounds.Default()}
	ttl := s.between(time.Second, pick(s, 3*time.Second, 3*time.Second, 12*time.Second)).Round(100 * time.Millisecond)
	q.TTL, q.Nodes, q.AtOnce = ttl, 1, pick(s, 2, 2, 2, 3)
	q.Resource, q.Harms = pick(s, scenarios.Guarded, scenarios.Plain), []bounds.Harm{pick(s, q.Harms...)}
	q.Work, q.ClockRate = s.between(ttl/20, ttl/2), pick(s, 0, 0, 0.001, 0.05)
	if spec.Quorum {
		q.Nodes = pick(s, 3, 3, 3, 4, 5)
	}
	size := func() time.Duration { return s.between(ttl/50, ttl/4) }
	step := func() { q.ClockStep = bounds.Step{By: size(), Nodes: min(2, q.Nodes)} }
	late := func() { q.LateMessage = size() }
	add := []func(){
		step, late, late,
		func() { q.CutOff = size() },
		func() { q.CutOff = size() },
		func() { q.Crash = bounds.Crash{Nodes: 1, AOF: "always"} },
		func() { q.Crash = bounds.Crash{Nodes: 1, AOF: pick(s, "everysec", "none"), DownAtLeast: ttl - size()} },
	}
	if !spec.Quorum {
		add = append(add, func() { q.Failover = bounds.Failover{Lag: size(), DownAtLeast: ttl - size()} })
	}
	for range pick(s, 1, 1, 1, 1, 2) {
		pick(s, add...)()
	}
	hasDeadline := slices.Contains(spec.Abilities, impl.AbilityUntil)
	losesData := q.Crash.DownAtLeast > 0 || q.Failover.Lag > 0
	// Long work is never safe if an outage can end the renewals, and the holder works on.
	switch hasOutage := q.CutOff > 0 || q.Crash.Nodes > 0; {
	case renews && (losesData || hasOutage && !hasDeadline):
		q.Work = s.between(ttl/3, ttl*2/3)
	case renews:
		q.Work = s.between(ttl/3, 2*ttl)
	}
	if q.Harms[0] == bounds.LostUpdate && !losesData { // otherwise a fence leaves no limit
		q.Resource = scenarios.Plain
	}
	if hasDeadline && q.Harms[0] == bounds.TwoHolders { // no pause does that harm
		step()
		return q, bounds.ClockStep
	}
	q.Pause = size()
	if !renews && !hasDeadline && s.IntN(3) == 0 {
		return q, bounds.Work
	}
	return q, bounds.Pause
}

// moveToLimit sets one bound to the limit for the first harm, and reports whether the search then finds no harm.
func (q *question) moveToLimit(t *testing.T, search *bounds.Search, d bounds.Dimension) bool {
	limit := search.Limit(t.Context(), q.Bounds, q.Harms[0], d)
	if limit.Status != bounds.LimitFound {
		return false
	}
	q.Bounds = q.With(d, limit.Value)
	return search.Verdict(t.Context(), q.Bounds).Verdict == bounds.NoHarmFound
}

// randomJobs returns the first runs that holdfast run random-faults --within makes with a seed.
func randomJobs(t *testing.T, q question, seed uint64) (jobs []archive.Job) {
	t.Helper()
	spec, ok := findLock(q.lock)
	if !ok {
		needs.NotApplicable(t, "the small build omits "+q.lock)
	}
	j := archive.Job{Scenario: "random-faults", Lock: q.lock, World: string(cluster.Sim), Unchecked: true}
	j, err := q.Confine(j, spec, "bounds.yaml")
	if err != nil {
		t.Fatal(err)
	}
	test := random.Test{Seed: seed, TTL: j.TTL, Bounds: j.Within.Bounds, TimeLimit: 1000 * time.Hour}
	for r := range random.Runs(test) {
		j.Seed, j.TimeLimit, j.Short = r.Seed, r.Length, r.IsShort
		if jobs = append(jobs, j); len(jobs) == runsPerSet {
			break
		}
	}
	return jobs
}

// harmfulRuns describes each random run that shows one of the harms of a question.
func harmfulRuns(t *testing.T, q question, seed uint64) (harms []string) {
	t.Helper()
	for _, j := range randomJobs(t, q, seed) {
		if harm := harmOf(t, j); harm != "" {
			harms = append(harms, harm)
		}
	}
	return harms
}

// harmOf executes a job, and describes the harm that it shows, its faults and its command. It returns "" for none.
func harmOf(t *testing.T, j archive.Job) string {
	t.Helper()
	res, err := runs.Runner{Executor: runs.Executor{Find: findLock}}.Run(t.Context(), j, true)
	if err != nil || res.Error != "" || res.Recorded == nil {
		t.Fatalf("%s: %v %s %v", runs.Repeat(j), err, res.Error, res.Checks)
	}
	results := checker.Judge(res.Recorded)
	for _, check := range j.Within.Checks.Items() {
		i := slices.IndexFunc(results, func(r checker.Result) bool { return r.Name == check })
		if i < 0 || results[i].Verdict == checker.Error {
			t.Fatalf("%s cannot be judged: %v", runs.Repeat(j), results)
		}
		if results[i].Verdict != checker.Violation {
			continue
		}
		lines := []string{results[i].Violations[0].Summary}
		for _, ev := range res.Recorded.Events {
			if n := ev.Nemesis; n != nil {
				at := time.Duration(ev.T)
				lines = append(lines, fmt.Sprintf("  %v %s %s: %s (%s)", at, n.Phase, n.Fault, n.What, n.Why))
			}
		}
		return strings.Join(append(lines, runs.Repeat(j)), "\n")
	}
	return ""
}
