package region

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/reports/ladder"
)

// formula is a searcher with a known answer.
type formula struct {
	// excess is positive where there is harm.
	excess func(b bounds.Bounds, harm bounds.Harm) float64
	// fails selects the bounds whose runs fail, and may be nil.
	fails func(b bounds.Bounds) bool
}

func (f formula) Harmful(_ context.Context, b bounds.Bounds, harm bounds.Harm) (bool, error) {
	switch {
	case f.fails != nil && f.fails(b):
		return false, errors.New("a run failed")
	case f.excess(b, harm) == 0:
		return false, errors.New("too close to the limit")
	}
	return f.excess(b, harm) > 0, nil
}

func (f formula) Limit(_ context.Context, b bounds.Bounds, harm bounds.Harm, d bounds.Dimension) bounds.Limit {
	if f.fails != nil && f.fails(b) {
		return bounds.Limit{Bound: d, Status: bounds.LimitUnknown, Reason: "a run failed"}
	}
	hasHarm := func(value float64) bool { return f.excess(b.With(d, value), harm) >= 0 }
	harmless, harmful := 0.001, 40.0
	if d.IsMinimum() {
		harmless, harmful = 40, 0
	}
	if hasHarm(harmless) || !hasHarm(harmful) {
		return bounds.Limit{Bound: d, Status: bounds.LimitNone}
	}
	for math.Abs(harmful-harmless) > 0.001 {
		if middle := (harmful + harmless) / 2; hasHarm(middle) {
			harmful = middle
		} else {
			harmless = middle
		}
	}
	return bounds.Limit{Bound: d, Status: bounds.LimitFound, Value: harmless}
}

// result returns the answer of the formula, with its limits.
func (f formula) result(t *testing.T, file string) *bounds.Result {
	t.Helper()
	b, err := bounds.Parse("bounds", []byte(strings.Replace(file, "{", "{ttl: 10s, ", 1)))
	if err != nil {
		t.Fatal(err)
	}
	r := &bounds.Result{Lock: "mine", Nodes: 1, Bounds: b, Verdict: bounds.NoHarmFound}
	for _, harm := range b.Harms {
		a := bounds.Answer{Harm: harm, Verdict: bounds.NoHarmFound}
		if f.excess(b, harm) > 0 {
			a.Verdict, r.Verdict = bounds.Unsafe, bounds.Unsafe
		}
		for _, d := range b.Dimensions() {
			a.Limits = append(a.Limits, f.Limit(t.Context(), b, harm, d))
		}
		r.Answers = append(r.Answers, a)
	}
	return r
}

func ofBounds(excess func(b bounds.Bounds) float64) formula {
	return formula{excess: func(b bounds.Bounds, _ bounds.Harm) float64 { return excess(b) }}
}

var (
	lease    = ofBounds(func(b bounds.Bounds) float64 { return (b.Work + b.Pause + b.ClockStep.By - b.TTL).Seconds() })
	renewing = ofBounds(func(b bounds.Bounds) float64 { return min(b.Work.Seconds(), 3) + b.Pause.Seconds() - 8 })
	perfect  = ofBounds(func(bounds.Bounds) float64 { return -1 })
	broken   = ofBounds(func(bounds.Bounds) float64 { return 1 })
)

const question = "{work: 5s, pause: 4s, clock-step: {by: 2s}}"

// recording is a pen that keeps the shaded areas and the texts.
type recording struct {
	areas map[ladder.Ink][]ladder.Point
	texts []string
}

func record(r *Region) *recording {
	pen := &recording{areas: map[ladder.Ink][]ladder.Point{}}
	r.Draw(pen)
	return pen
}

func (r *recording) Line(ladder.Ink, float64, []float64, ladder.Point, ladder.Point) {}
func (r *recording) Fill(ink ladder.Ink, corners ...ladder.Point)                    { r.areas[ink] = corners }

func (r *recording) Say(t ladder.Text) { r.texts = append(r.texts, t.Says) }

// covers reports whether a point lies in the area of an ink.
func (r *recording) covers(ink ladder.Ink, p ladder.Point) (isInside bool) {
	corners := r.areas[ink]
	for i, a := range corners {
		b := corners[(i+1)%len(corners)]
		if (a.Y > p.Y) != (b.Y > p.Y) && p.X < a.X+(p.Y-a.Y)/(b.Y-a.Y)*(b.X-a.X) {
			isInside = !isInside
		}
	}
	return isInside
}

// checkShading compares the picture with the formula on a grid, and returns the share that is shaded.
func checkShading(t *testing.T, r *Region, f formula) float64 {
	t.Helper()
	const cells = 47
	pen, c, shaded := record(r), canvas{Region: r, bottom: r.plotTop() + plotHeight}, 0.0
	for i := range cells * cells {
		x, y := (float64(i/cells)+0.37)/cells*r.X.top(), (float64(i%cells)+0.59)/cells*r.Y.top()
		b := r.result.Bounds.With(r.X.Bound, x).With(r.Y.Bound, y)
		hasHarm := slices.ContainsFunc(b.Harms, func(harm bounds.Harm) bool { return f.excess(b, harm) > 0 })
		isHarmless, isHarmful := pen.covers(harmlessFill, c.at(x, y)), pen.covers(harmfulFill, c.at(x, y))
		if isHarmless && hasHarm || isHarmful && !hasHarm {
			t.Fatalf("at %.2f, %.2f, the harm is %v, and the shading is the opposite: %v", x, y, hasHarm, r.Own)
		}
		if isHarmless || isHarmful {
			shaded++
		}
	}
	return shaded / (cells * cells)
}

func TestShadingIsTrue(t *testing.T) {
	restart := ofBounds(func(b bounds.Bounds) float64 { return (b.Work - min(b.Crash.DownAtLeast, b.TTL)).Seconds() })
	// A straight line between two points of this boundary would cross the harmful side.
	hollow := ofBounds(func(b bounds.Bounds) float64 { return (b.Work.Seconds()+1)*(b.Pause.Seconds()+1) - 10 })
	crossing := formula{excess: func(b bounds.Bounds, harm bounds.Harm) float64 {
		if harm == bounds.LostUpdate {
			return (b.Work + 3*b.Pause).Seconds() - 12
		}
		return (2*b.Work + b.Pause).Seconds() - 12
	}}
	rate := ofBounds(func(b bounds.Bounds) float64 { return b.Work.Seconds()*(1+b.ClockRate) - 10 })
	for name, c := range map[string]struct {
		formula
		file, axes, says string
	}{
		"unsafe":       {lease, question, "work pause", "pause 2.99"},
		"least margin": {lease, "{work: 1s, pause: 3s, clock-step: {by: 4s}}", "pause clock-step", "work 1s"},
		"unbounded":    {renewing, "{work: 5s, pause: 4s}", "work pause", "no harm found within your bounds"},
		"hollow":       {hollow, "{work: 2s, pause: 3s}", "work pause", "mine: harm found"},
		"two harms":    {crossing, "{work: 2s, pause: 1s}", "work pause", "two holders or lost update"},
		"downtime": {restart, "{work: 5s, crash: {aof: none, down-at-least: 4s}}",
			"work crash-downtime", "shortest"},
		"only work": {lease, "{work: 5s}", "work pause", "longest pause"},
		"no faults": {rate, "{work: 6s, pause: 4s, at-once: 0}", "work clock-rate", "\n0%\n"},
		"no harm":   {perfect, question, "work pause", "mine: no harm found in this range"},
		"empty":     {broken, question, "work pause", "mine: harm found even at the mildest values"},
	} {
		t.Run(name, func(t *testing.T) {
			r := Find(t.Context(), c.formula, c.result(t, c.file), 12)
			if axes := string(r.X.Bound + " " + r.Y.Bound); axes != c.axes {
				t.Errorf("the axes are %s, want %s", axes, c.axes)
			}
			if shaded := checkShading(t, r, c.formula); shaded < 0.9 || r.Own.count(Unknown) > 0 {
				t.Errorf("%.2f of the plot is shaded: %v", shaded, r.Own)
			}
			if texts := strings.Join(record(r).texts, "\n"); !strings.Contains(texts, c.says) {
				t.Errorf("the picture lacks %q:\n%s", c.says, texts)
			}
		})
	}
}

func TestFailedSearchesStayUnshaded(t *testing.T) {
	failing := lease
	failing.fails = func(b bounds.Bounds) bool { return b.Work.Seconds() > 0.1 && b.Work.Seconds() < 3 }
	r := Find(t.Context(), failing, failing.result(t, question), 20)
	if n := r.Own.count(Unknown); n != maxUnknown {
		t.Errorf("%d searches have failed, want %d: %v", n, maxUnknown, r.Own)
	}
	if shaded := checkShading(t, r, failing); shaded > 0.95 {
		t.Errorf("%.2f of the plot is shaded, although searches have failed", shaded)
	}
	if want := "mine: partly unknown (a run failed)"; !slices.Contains(record(r).texts, want) {
		t.Errorf("the legend lacks %q: %q", want, record(r).texts)
	}
}

func TestTheNameOfALockStaysText(t *testing.T) {
	result := lease.result(t, question)
	result.Lock = "<d>"
	if svg := Find(t.Context(), lease, result, 4).SVG(); strings.Contains(svg, "<d>") || strings.Contains(svg, "NaN") {
		t.Errorf("the picture is malformed: %s", svg)
	}
}

// No single bound has a limit here, and the two with the least margin would be harmful everywhere.
func TestSeveralCausesStillHaveABoundary(t *testing.T) {
	search := bounds.New(bounds.InProcess(own.Basic()))
	const file = "{ttl: 10s, work: 4s, pause: 1m, crash: {aof: none}, at-once: 1, harm: two-holders}"
	b, err := bounds.Parse("bounds", []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	result := search.Verdict(t.Context(), b)
	search.AddRemedies(t.Context(), result)
	r := WithBoundary(t.Context(), search, result, 0)
	if r == nil || r.Own.count(Edge) == 0 {
		t.Fatalf("there is no boundary: %+v", r)
	}
	result.Remedies = nil
	if r := WithBoundary(t.Context(), search, result, 0); r != nil && r.Own.count(Edge) == 0 {
		t.Errorf("a region without a boundary is returned: %+v", r)
	}
}
