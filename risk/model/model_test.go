package model

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/internal/race"
	"github.com/holdfast-io/holdfast/risk/pauses"
)

func kit() runs.Kit {
	return runs.Kit{Find: func(name string) (impl.Spec, bool) {
		all := own.All()
		i := slices.IndexFunc(all, func(s impl.Spec) bool { return s.Name == name })
		if i < 0 {
			return impl.Spec{}, false
		}
		return all[i], true
	}}
}

// logOf has pauses of so many lengths, all a step apart.
func logOf(observed, step time.Duration, n int) pauses.Log {
	log := pauses.Log{Observed: observed}
	for i := range n {
		log.Lengths = append(log.Lengths, time.Duration(i+1)*step)
	}
	return log
}

// TestAsTheFormulaSays: with pauses alone the simple lock fails where the pause ends after
// the lease and somebody else has asked by then. Of pauses of a length L, at a moment u of a
// hold of h, that is the integral over u of the share that has asked by u+L, as far as u+L
// is beyond the TTL and the wait of whoever asks again.
func TestAsTheFormulaSays(t *testing.T) {
	race.Never(t, "hundreds of runs")
	use := Use{Every: 20 * time.Second, Hold: 3 * time.Second, Clients: 4}
	const ttl = 10 * time.Second
	log := logOf(30*24*time.Hour, time.Second/2, 60)
	want := 0.0
	const steps = 1000
	for _, pause := range log.Lengths {
		for i := range steps {
			ends := use.Hold*time.Duration(i)/steps + pause
			if ends > ttl+ttl/80 {
				want += use.askedBy(ends) / steps
			}
		}
	}
	want *= float64(use.Hold) / float64(use.Every) * float64(Year) / float64(log.Observed)
	s := Study{Lock: kit().Lock, Seed: 1}
	a, err := s.Ask(t.Context(), Question{Lock: "basic", TTL: ttl, Use: use, Causes: Causes{Pauses: log}})
	if err != nil {
		t.Fatal(err)
	}
	for what, got := range map[string]Estimate{"two holders": a[0].TwoHolders, "lost writes": a[0].LostWrite} {
		if math.Abs(got.Yearly/want-1) > 0.1 || got.Low > want || got.High < want {
			t.Errorf("%s: %v a year, and the formula says %.3g", what, got, want)
		}
	}
	t.Logf("two holders %v, lost writes %v, the formula %.3g", a[0].TwoHolders, a[0].LostWrite, want)
}

// TestIntervalsOfPlainCounts: where every hold weighs the same, the interval is that of
// Clopper and Pearson for what the runs say, and that of Garwood for what the log says.
func TestIntervalsOfPlainCounts(t *testing.T) {
	q := Question{TTL: 10 * time.Second, Use: Use{Every: time.Minute, Hold: time.Minute, Clients: 2}, Causes: Causes{Restarts: Rate{Yearly: 1}}}
	lock, _ := kit().Lock("basic")
	of := func(c *cause, q Question, harmful, n int) Estimate {
		p := &part{cause: c, question: q, lock: lock}
		for i := range n {
			x := &trial{part: p, weight: 1, tells: true, hi: [harms]time.Duration{never, never}}
			if i < harmful {
				x.hi[TwoHolders] = 5 * time.Second
				x.lo[TwoHolders] = 5*time.Second - 1
			}
			p.trials = append(p.trials, x)
		}
		got, _ := p.chance(TwoHolders, rand.New(rand.NewPCG(1, 1)))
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

// TestAnInterruptedStudy says less, and nothing wrong: what it has not played is open.
func TestAnInterruptedStudy(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	q := Question{Lock: "basic", TTL: 10 * time.Second, Use: Use{Every: 20 * time.Second, Hold: 3 * time.Second, Clients: 4},
		Causes: Causes{Pauses: logOf(30*24*time.Hour, time.Second/2, 60)}}
	s := Study{Lock: kit().Lock, Seed: 1, Holds: 20}
	whole, err := s.Ask(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	runs := 0
	s = Study{Lock: kit().Lock, Seed: 1, Holds: 20, Done: func() {
		if runs++; runs == 40 {
			stop()
		}
	}}
	part, err := s.Ask(ctx, q)
	if err != nil || part[0] == nil {
		t.Fatalf("%v, %v", part, err)
	}
	if a, b := part[0].TwoHolders, whole[0].TwoHolders; a.High-a.Low <= b.High-b.Low || a.Low > b.Yearly || a.High < b.Yearly {
		t.Errorf("after 40 runs %v, and in the end %v", a, b)
	}
	if none, err := (&Study{Lock: kit().Lock}).Ask(ctx, q); err != nil || none[0] != nil {
		t.Errorf("of no run: %v, %v", none, err)
	}
}

// TestAReportNarrows: the first interval comes after one hold, and allows for the last.
func TestAReportNarrows(t *testing.T) {
	race.Never(t, "a hundred runs")
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	q := Question{Lock: "basic", TTL: 10 * time.Second, Use: Use{Every: time.Minute, Hold: 3 * time.Second, Clients: 4},
		Causes: Causes{Pauses: logOf(30*24*time.Hour, time.Second, 60)}}
	var told []*Report
	s := Study{Lock: kit().Lock, Seed: 1, Holds: 16, Narrowed: func(asked bool, now func() *Report) {
		if told = append(told, now()); !asked {
			stop()
		}
	}}
	r, err := s.Report(ctx, q)
	if err != nil || len(told) != 6 || len(told[5].TTLs) != 7 {
		t.Fatalf("%d reports, want those of 1, 2, 4, 8 and 16 holds and one with other TTLs: %v", len(told), err)
	}
	for _, early := range told[:3] {
		if a, b := early.TwoHolders, r.TwoHolders; a.High-a.Low <= b.High-b.Low || a.Low > b.Yearly || a.High < b.Yearly {
			t.Errorf("after %d runs %v, and in the end %v", early.Runs, a, b)
		}
	}
}

func TestFromWhichTTLOnMoreBringsNothing(t *testing.T) {
	for _, c := range []struct {
		yearly []float64 // of TTLs of 1s, 2s, ...
		want   time.Duration
	}{
		{[]float64{9, 1, 0.95, 0.93}, 2 * time.Second},
		{[]float64{9, 1, 0.5, 0.3}, 0},
		{[]float64{9, 1, 0.5, 0.001}, 4 * time.Second},
		{[]float64{0, 0, 0}, time.Second},
		{[]float64{9, 0.005, 0}, 2 * time.Second},
		{[]float64{1, 5, 0.5, 0.5}, 3 * time.Second},
		{[]float64{3, 3}, time.Second},
	} {
		var all []*Answer
		for i, x := range c.yearly {
			all = append(all, &Answer{TTL: time.Duration(i+1) * time.Second, TwoHolders: Estimate{Yearly: x}})
		}
		if got := enough(all); got != c.want {
			t.Errorf("%v: %v, want %v", c.yearly, got, c.want)
		}
	}
}

func TestNumbersForPeople(t *testing.T) {
	for x, want := range map[float64]string{0: "0", 0.0004: "<0.001", 0.0123: "0.012", 0.1: "0.1", 0.999: "1", 1.26: "1.3", 9.96: "10", 14.4: "14", 999.7: "1,000", 14091: "14,091", 1890488: "1,890,488"} {
		if got := often(x); got != want {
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

// TestAShortLogIsNoGoodNews: where the interval is all that is known, no small number leads.
func TestAShortLogIsNoGoodNews(t *testing.T) {
	for e, want := range map[Estimate]string{
		{2, 1, 4}:           "x 2 times a year (1 to 4).",
		{0.25, 0.1, 0.5}:    "x about every 4 years (0.1 to 0.5 times a year).",
		{0.02, 0.01, 90000}: "x: these logs are too short to tell. 0.01 to 90,000 times a year are possible.",
		{0, 0, 0.5}:         "x: no run showed it; more than 0.5 times a year can be ruled out.",
		{0, 0, 90000}:       "x: these logs are too short to tell. 0 to 90,000 times a year are possible.",
	} {
		if got := e.sentence("x"); got != want {
			t.Errorf("%+v: %s\nwant %s", e, got, want)
		}
	}
}
