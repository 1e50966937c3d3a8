package region

import (
	"cmp"
	"math"
	"slices"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
)

// Axis is the range of one bound, in the unit of its dimension.
type Axis struct {
	Bound bounds.Dimension
	// Mild and Harsh are the ends of the range. Mild is the larger one for a downtime.
	Mild, Harsh float64
	// Yours is the value in the bounds, and Limit the one at which this bound alone changes the verdict.
	Yours, Limit float64
	HasLimit     bool
}

// leastDuration stands in for 0, which would remove a fault and is no valid work.
const leastDuration = 0.001

// axesOf chooses the required bounds, and then those with the least margin. Their ranges are generous until
// [Axis.fit] is called.
func axesOf(r *bounds.Result, required []bounds.Dimension) (x, y Axis) {
	var axes []Axis
	dimensions := candidates(r.Bounds)
	for _, d := range dimensions {
		axes = append(axes, newAxis(r, d))
	}
	slices.SortStableFunc(axes, func(a, b Axis) int {
		return cmp.Or(
			cmp.Compare(slices.Index(required, b.Bound), slices.Index(required, a.Bound)),
			cmp.Compare(a.margin(), b.margin()), cmp.Compare(relevance(r, b.Bound), relevance(r, a.Bound)),
		)
	})
	x, y = axes[0], axes[1]
	if slices.Index(dimensions, x.Bound) > slices.Index(dimensions, y.Bound) {
		return y, x
	}
	return x, y
}

// candidates returns at least two bounds that affect a search. The TTL is none of them: a longer one can be
// worse, so a point would imply nothing about its neighbors.
func candidates(b bounds.Bounds) []bounds.Dimension {
	dimensions := slices.DeleteFunc(b.Effective(), func(d bounds.Dimension) bool { return d == bounds.TTL })
	switch {
	case len(dimensions) > 1:
		return dimensions
	case b.AtOnce == 0:
		return append(dimensions, bounds.ClockRate)
	}
	return append(dimensions, bounds.Pause)
}

// relevance ranks the bounds that have no limit: those of a witness's faults matter most.
func relevance(r *bounds.Result, d bounds.Dimension) int {
	hasDimension := func(f bounds.Fault) bool { return f.Dimension() == d }
	for _, a := range r.Answers {
		if a.Witness != nil && slices.ContainsFunc(a.Witness.Faults, hasDimension) {
			return 1
		}
	}
	return 0
}

func newAxis(r *bounds.Result, d bounds.Dimension) Axis {
	a := Axis{Bound: d, Yours: r.Bounds.Get(d)}
	a.Limit, a.HasLimit = r.Limit(d)
	reach := max(a.Yours, a.Limit, r.Bounds.TTL.Seconds())
	switch {
	case d == bounds.ClockRate:
		a.Harsh = 1
	case d.IsMinimum():
		a.Mild = 2 * reach
	case a.Yours > 0:
		a.Mild, a.Harsh = min(leastDuration, a.Yours), 2*reach
	default:
		a.Mild, a.Harsh = leastDuration, 2*reach
	}
	return a
}

// margin is the factor between the bound and its limit, in either direction.
func (a Axis) margin() float64 {
	if !a.HasLimit {
		return math.Inf(1)
	}
	const tiny = 1e-9 // a limit of 0 has a large margin, but it has one
	return max(a.Limit, a.Yours, tiny) / max(min(a.Limit, a.Yours), tiny)
}

// fit shortens the range to a little beyond the bound, its limit, and the end of the boundary if that has one.
func (a *Axis) fit(end float64, hasEnd bool, b bounds.Bounds) {
	largest := max(a.Yours, a.Limit)
	switch {
	case a.Bound.IsMinimum():
	case hasEnd:
		a.Harsh = min(a.Harsh, roundUp(1.25*max(largest, end, 10*leastDuration)))
	case largest > 0:
		a.Harsh = min(a.Harsh, roundUp(2*largest))
	case a.Bound != bounds.ClockRate:
		a.Harsh = b.TTL.Seconds()
	}
}

// roundUp returns the next multiple of half the leading digit's unit: 9.5 for 9.1, and 15 for 12.
func roundUp(value float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(value))) / 2
	return math.Ceil(value/unit) * unit
}

// share returns the position of a value, from 0 at the mild end to 1 at the harsh one.
func (a Axis) share(value float64) float64 { return (value - a.Mild) / (a.Harsh - a.Mild) }

// top returns the largest value of the axis.
func (a Axis) top() float64 { return max(a.Mild, a.Harsh) }

func (a Axis) clamp(value float64) float64 { return min(value, a.top()) }

// round returns a round number within a hundredth of the range.
func (a Axis) round(value float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(a.top()/50)))
	return math.Round(value/unit) * unit
}
