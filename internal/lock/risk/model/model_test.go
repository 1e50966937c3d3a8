package model

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
	"github.com/holdfast-io/holdfast/scenarios"
)

// With equal weights, the interval is Clopper-Pearson for the runs and Garwood for the log.
func TestIntervalsOfPlainCounts(t *testing.T) {
	q := Question{TTL: 10 * time.Second, Use: Use{Every: time.Minute, Hold: time.Minute, Clients: 2}, Causes: Causes{Restarts: Rate{Yearly: 1}}}
	of := func(c *cause, q Question, harmful, n int) Estimate {
		p := &part{cause: c, question: q}
		for i := range n {
			x := &trial{part: p, weight: 1, informative: true, hi: [harms]time.Duration{never, never}}
			if i < harmful {
				x.hi[TwoHolders] = 5 * time.Second
				x.lo[TwoHolders] = 5*time.Second - 1
			}
			p.trials = append(p.trials, x)
		}
		got, _ := p.estimateHarm(TwoHolders, rand.New(rand.NewPCG(1, 1)))
		return got.estimate(Use{Every: time.Second})
	}
	restarts := causes[slices.IndexFunc(causes, func(c *cause) bool { return c.name == "restarts" })]
	near := func(what string, got Estimate, low, point, high float64) {
		t.Helper()
		for _, x := range [][2]float64{{got.Low, low}, {got.Yearly, point}, {got.High, high}} {
			if math.Abs(x[0]-x[1]) > 0.08*x[1]+0.01 {
				t.Errorf("%s: %v, and %.3g (%.3g to %.3g) is right", what, got, point, low, high)
				return
			}
		}
	}
	near("0 of 20 runs", of(restarts, q, 0, 20), 0, 0, 0.168)
	near("5 of 20 runs", of(restarts, q, 5, 20), 0.0866, 0.25, 0.491)
	// With thousands of runs that all do harm, the log alone counts.
	q.Pauses = pauses.Log{Observed: Year, Lengths: []time.Duration{time.Second, 6 * time.Second, 7 * time.Second, 8 * time.Second}}
	near("3 pauses in a year", of(pausing, q, 3000, 3000), 0.619, 3, 8.77)
	q.Pauses.Lengths = q.Pauses.Lengths[:1]
	near("none in a year", of(pausing, q, 3000, 3000), 0, 0, 3.69)
	q.Pauses.Observed = Year / 365
	near("none in a day", of(pausing, q, 3000, 3000), 0, 0, 3.69*365)
}

func TestFromWhichTTLOnMoreBringsNothing(t *testing.T) {
	for _, c := range []struct {
		yearly []float64 // of TTLs of 1s, 2s, ...; 4s is ample
		want   time.Duration
	}{
		{[]float64{9, 1, 0.95, 0.93}, 2 * time.Second},
		{[]float64{9, 1, 0.5, 0.3}, 4 * time.Second},
		{[]float64{9, 1, 0.001}, 3 * time.Second},
		{[]float64{0, 0, 0}, time.Second},
		{[]float64{9, 0.005, 0}, 2 * time.Second},
		{[]float64{1, 5, 0.5, 0.5}, 3 * time.Second},
		{[]float64{9, 3, 3}, 0},
	} {
		var all []*Answer
		for i, x := range c.yearly {
			all = append(all, &Answer{TTL: time.Duration(i+1) * time.Second, TwoHolders: Estimate{Yearly: x}})
		}
		if got := enough(all, 4*time.Second); got != c.want {
			t.Errorf("%v: %v, want %v", c.yearly, got, c.want)
		}
	}
}

func TestTheTTLsReachBeyondTheLongestPause(t *testing.T) {
	q := Question{TTL: 5 * time.Second, Use: Use{Hold: 2 * time.Second}}
	q.Pauses.Lengths = []time.Duration{2 * time.Minute}
	if all := q.otherTTLs(impl.Spec{}); slices.Max(all) != 320*time.Second || slices.Contains(all, q.TTL) {
		t.Errorf("the TTLs are %v", all)
	}
}

func TestIgnoredTokensAreInTheHeadline(t *testing.T) {
	fenced := []*part{{lock: impl.Spec{Abilities: []string{impl.AbilityFence}}}}
	for resource, want := range map[string]int{scenarios.Plain: 3, scenarios.Guarded: 2} {
		if lines := (Report{Answer: &Answer{Resource: resource, parts: fenced}}).Headline(); len(lines) != want {
			t.Errorf("%s: %q", resource, lines)
		}
	}
}

func TestNumbersForPeople(t *testing.T) {
	for x, want := range map[float64]string{0: "0", 0.0004: "<0.001", 0.0123: "0.012", 0.1: "0.1", 0.999: "1", 1.26: "1.3", 9.96: "10", 14.4: "14", 999.7: "1,000", 14091: "14,091", 1890488: "1,890,488"} {
		if got := formatRate(x); got != want {
			t.Errorf("%g is written %s, want %s", x, got, want)
		}
	}
	for d, want := range map[time.Duration]string{
		36 * time.Hour: "1d12h", 720 * time.Hour: "30d", 90 * time.Second: "1m30s", time.Hour: "1h", 1250 * time.Millisecond: "1.25s", 303870 * time.Microsecond: "303.9ms", 0: "0s",
	} {
		if got := length(d); got != want {
			t.Errorf("%v is written %s, want %s", d, got, want)
		}
	}
}

// If only an interval is known, the sentence does not present a small estimate alone.
func TestAShortLogIsNoGoodNews(t *testing.T) {
	for e, want := range map[Estimate]string{
		{2, 1, 4}:           "x 2 times a year (1 to 4).",
		{0.0002, 0, 0.11}:   "x less than once in 100 years, but up to 0.11 times a year cannot be ruled out.",
		{0.25, 0.1, 0.5}:    "x about every 4 years (0.1 to 0.5 times a year).",
		{0.02, 0.01, 90000}: "x: these logs are too short to tell. 0.01 to 90,000 times a year are possible.",
		{0, 0, 0.5}:         "x: no run showed it; more than 0.5 times a year can be ruled out.",
		{0, 0, 90000}:       "x: these logs are too short to tell. 0 to 90,000 times a year are possible.",
	} {
		if got := e.sentence("x", e.vague()); got != want {
			t.Errorf("%+v: %s\nwant %s", e, got, want)
		}
	}
}

// A run may fail because the fault did harm, so failures must raise the upper bound.
func TestFailedRunsRaiseTheUpperBound(t *testing.T) {
	q := Question{TTL: 10 * time.Second, Use: Use{Every: time.Minute, Hold: time.Minute, Clients: 2}, Causes: Causes{Restarts: Rate{Yearly: 100}}}
	q.Pauses = pauses.Log{Observed: Year, Lengths: slices.Repeat([]time.Duration{20 * time.Second}, 100)}
	for _, c := range causes {
		if c != pausing && c.name != "restarts" {
			continue
		}
		p := &part{cause: c, question: q}
		for i := range 40 {
			x := &trial{part: p, weight: 1, informative: i%2 == 0, hi: [harms]time.Duration{never, never}}
			if !x.informative {
				x.failure = "the adapter exited"
			}
			p.trials = append(p.trials, x)
		}
		a := &Answer{Lock: "x", question: q, parts: []*part{p}}
		if !a.computeRows(1) || a.TwoHolders.Low != 0 || a.TwoHolders.High < 50 || a.LostWrite.High < 50 {
			t.Errorf("%s: half of 100 faults a year have an unknown outcome, but the estimate is %v", c.name, a.TwoHolders)
		}
		if got := strings.Join(a.Headline(), "\n"); !strings.Contains(got, "20 runs failed") || !strings.Contains(got, "the adapter exited") || strings.Contains(got, "no run showed it") {
			t.Errorf("%s: the headline is\n%s", c.name, got)
		}
	}
}

func TestInputsAreDescribed(t *testing.T) {
	got := describe(pauses.Input{File: "gc.log", Format: "Go gctrace", Of: "pauses", Count: 6, Total: 15 * time.Second, Longest: 14 * time.Second,
		Covered: 2 * time.Hour, Processes: 2, Skipped: 1, FirstSkipped: 11, Unrelated: 18})
	const want = "Read gc.log (Go gctrace): 6 pauses, total 15s, longest 14s, 2h covered by 2 processes, 1 line skipped as damaged (first: line 11), so pauses may be missing, 18 unrelated lines ignored."
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAssumedSecondsAreInTheHeadline(t *testing.T) {
	for _, c := range []struct {
		column string
		every  time.Duration
		warns  bool
	}{{"time", 0, true}, {"time_s", 0, false}, {"time", time.Minute, false}} {
		w, err := pauses.ReadWork(strings.NewReader(c.column + ",hold_ms\n17,2000\n60123,2000\n"))
		if err != nil {
			t.Fatal(err)
		}
		r := Report{Answer: &Answer{}, Inputs: Question{Use: Use{Every: c.every}}.With(w).work.Inputs}
		if got := strings.Join(r.Headline(), "\n"); strings.Contains(got, "time_s or time_ms") != c.warns {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

// One hold in ten takes 9.1s and the others 0.1s, so nearly all coincidences fall into the long ones.
func TestCoincidencesFavorLongHolds(t *testing.T) {
	q := Question{Use: Use{Every: 10 * time.Second, Hold: time.Second}}
	even := q.coincidences(100, 1000)
	holds := append(slices.Repeat([]time.Duration{100 * time.Millisecond}, 9), 9100*time.Millisecond)
	uneven := q.With(pauses.Work{Holds: holds}).coincidences(100, 1000)
	if want := 100 * 1000 / (365 * 24 * 360.0); math.Abs(even-want) > 1e-9 || math.Abs(uneven/even-8.29) > 1e-6 {
		t.Errorf("%g a year with equal holds, want %g; %g times as many with unequal ones, want 8.29",
			even, want, uneven/even)
	}
}
