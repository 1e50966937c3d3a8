package chart

import (
	"strings"
	"testing"
)

func labels(ticks []Tick) string {
	var out []string
	for _, t := range ticks {
		if t.Label != "" {
			out = append(out, t.Label)
		}
	}
	return strings.Join(out, " | ")
}

func TestTicks(t *testing.T) {
	for _, c := range []struct {
		name      string
		ticks     func(low, high float64) []Tick
		low, high float64
		want      string
	}{
		{"a run", RoundTicks, 0, 25.3, "0 | 5 | 10 | 15 | 20 | 25"},
		{"around zero", RoundTicks, -0.01, 0.03, "-0.01 | 0 | 0.01 | 0.02 | 0.03"},
		{"no span", RoundTicks, 3, 3, "3"},
		{"few clients", wholeTicks, 0, 2.6, "0 | 1 | 2"},
		{"short latencies", decadeTicks, 200e-6, 9e-3, "200 \u00b5s | 500 \u00b5s | 1 ms | 2 ms | 5 ms"},
		{"long latencies", decadeTicks, 1e-3, 20, "1 ms | 10 ms | 100 ms | 1 s | 10 s"},
	} {
		if got := labels(c.ticks(c.low, c.high)); got != c.want {
			t.Errorf("%s, %v to %v: ticks %q, want %q", c.name, c.low, c.high, got, c.want)
		}
	}
}

// points are spread over a run and over heights from 1 to 8.
func points(n int, end float64) []Point {
	out := make([]Point, n)
	for i := range out {
		out[i] = Point{X: float64(i) / float64(n) * end, Y: 1 + float64(i%8)}
	}
	return out
}

// TestThin checks that points on one spot are drawn once and others stay.
func TestThin(t *testing.T) {
	c := &Chart{duration: 100}
	xys := points(100_000, 100)
	thin := c.thin(xys)
	if len(thin) < 500 || len(thin) > 240*60+240 {
		t.Errorf("%d of %d points are left", len(thin), len(xys))
	}
	c.logarithmic()
	if few := points(20, 100); len(c.thin(few)) != 20 {
		t.Errorf("%d of 20 points that lie apart are left", len(c.thin(few)))
	}
}
