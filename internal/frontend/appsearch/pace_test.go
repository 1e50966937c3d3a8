package appsearch

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

func took(seconds time.Duration, workers int) timing {
	return timing{elapsed: seconds * time.Second, workers: workers}
}

func TestWordingOfThePace(t *testing.T) {
	fresh, database := slices.Repeat(cost{took(13, 3)}, 8), []string{"postgres://db/shop"}
	var all strings.Builder
	for _, c := range []struct {
		occasion string
		pace     pace
	}{
		{isSlow, pace{options: options.Default()}},
		{isSlow, pace{options: options.Options{Real: database}, runs: 4, expected: 100, fresh: fresh, uncopied: true}},
		{isSlow, pace{runs: 8, expected: 8, fresh: fresh, copied: fresh, endless: true, shards: 2}},
		{isSlow, pace{runs: 4, fresh: fresh, obstacles: []string{"the server cannot be copied"}}},
		{isSlow, pace{
			options: options.Options{Real: database}, runs: 4, expected: 34, files: []string{"a.db", "a.log", "b", "c"},
			fresh: fresh, copied: cost{took(26, 3), took(2, 3), took(2, 3)},
		}},
		{isSlow, pace{runs: 8, expected: 9, fresh: cost{took(10, 1)}, copied: fresh}},
		{isOverBudget, pace{runs: 4, expected: 5, fresh: fresh, copiesOff: true}},
		{isOverBudget, pace{options: options.Options{Faults: 2}, runs: 4, expected: 9, fresh: fresh, inProcess: true}},
	} {
		all.WriteString(c.pace.describe(c.occasion, time.Minute) + "\n\n")
	}
	golden.Check(t, "pace.txt", all.String())
}

func TestSlowSearchExplainsItselfAgainWhenItKnowsItsLength(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var printed []string
		m := &meter{explain: func(text string) { printed = append(printed, text) }, began: time.Now()}
		m.runs = 4
		time.Sleep(slowAfter)
		m.explainSlow()
		m.listed(6)
		m.listed(6) // the search has begun again
		m.end(false)
		m.explainSlow()
		if len(printed) != 2 || !strings.Contains(printed[1], "9 runs, or 1m30s") {
			t.Errorf("it printed %q", printed)
		}
	})
}

func TestCostsComeFromRunsLikeThoseOfTheSearch(t *testing.T) {
	type run struct {
		job              search.Job
		workers          int
		seconds, minutes time.Duration // real, and virtual
		copyPoint        int
		isCopied         bool
	}
	fresh := search.Job{Fresh: true}
	for name, c := range map[string]struct {
		workload trace.Role
		runs     []run
		want     string
	}{
		"no worker has run": {
			runs: []run{{job: fresh}},
			want: "unknown, because no run of a worker has ended",
		},
		"runs without workers, with fewer, or with hooks": {
			runs: []run{
				{job: fresh}, {job: fresh}, {job: fresh, workers: 1, seconds: 3}, {job: fresh, workers: 1, seconds: 3},
				{job: search.Job{Fresh: true, Locate: true}, workers: 2, seconds: 20},
				{workers: 1, seconds: 1, copyPoint: 1}, {workers: 2, seconds: 2, copyPoint: 1},
			},
			want: "a run of 2 workers takes 2s with copies, and a run of 1 worker takes 3s from a fresh start",
		},
		"only the setup is a copy": {
			runs: []run{{job: fresh, workers: 1, seconds: 3}, {workers: 2, seconds: 6, isCopied: true}},
			want: "a run of 2 workers takes 6s\n",
		},
		"a server is a copy": {
			workload: trace.Service,
			runs:     []run{{workers: 2, seconds: 1, isCopied: true}},
			want:     "a run of 2 workers takes 1s with copies\n",
		},
		"the first runs of an endless worker are long": {
			workload: trace.Endless,
			runs: []run{
				{job: fresh, workers: 1, seconds: 9, minutes: 10}, {job: fresh, workers: 1, seconds: 60, minutes: 70},
				{job: fresh, workers: 1, seconds: 2, minutes: 2},
			},
			want: "a run of 1 worker takes 2s\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			m, b := &meter{}, search.Batch{Profile: facts.NewProfile(nil, nil)}
			b.Profile.Workload = trace.Workload{"": c.workload}
			var traces []*trace.Trace
			for _, r := range c.runs {
				recorded := &trace.Trace{WallTime: r.seconds * time.Second}
				recorded.Workers, recorded.Stop = r.workers, r.minutes*time.Minute
				recorded.Copied, recorded.CopyPoint = r.isCopied || r.copyPoint > 0, r.copyPoint
				b.Jobs, traces = append(b.Jobs, r.job), append(traces, recorded)
			}
			m.add(b, traces)
			if got := m.describeCost() + "\n"; !strings.HasPrefix(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestTheRestTakesAsLongAsTheFaultsSoFar(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &meter{began: time.Now()}
		m.runs, m.copied = 5, cost{took(1, 2)}
		time.Sleep(30 * time.Second)
		m.listed(30)
		time.Sleep(40 * time.Second)
		m.runs += 10
		if got := m.describeRest(time.Since(m.began)); !strings.Contains(got, "35 runs, or 2m20s") {
			t.Error(got)
		}
	})
}

func TestADataFileIsNamedOnceIfItKeepsCoresIdle(t *testing.T) {
	for cores, want := range map[int]int{1: 0, 2: 1} {
		var printed []string
		m := &meter{explain: func(text string) { printed = append(printed, text) }, cores: cores}
		profile := facts.NewProfile(nil, nil)
		profile.Files = []string{"cache"}
		m.add(search.Batch{Jobs: make([]search.Job, 1), Profile: profile}, nil)
		profile.Files = []string{"app.db"}
		for range 2 {
			m.add(search.Batch{Jobs: make([]search.Job, 4), Profile: profile}, nil)
		}
		if len(printed) != want || strings.Count(strings.Join(printed, ""), "app.db") != want {
			t.Errorf("with %d cores it printed %q", cores, printed)
		}
	}
}
