// Package region finds and draws the values of two bounds at which a lock does no harm.
//
// Every point comes from a search. Bounds mean "up to", so a point without harm implies the same for all
// milder ones, and a harmful point for all harsher ones. Nothing else is shaded.
//
// The TTL is never an axis, because a longer one can be worse.
package region

import (
	"cmp"
	"context"
	"slices"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
)

// Searcher is the part of a [bounds.Search] that a region needs.
type Searcher interface {
	Harmful(ctx context.Context, b bounds.Bounds, harm bounds.Harm) (bool, error)
	Limit(ctx context.Context, b bounds.Bounds, harm bounds.Harm, d bounds.Dimension) bounds.Limit
}

// Region is the result of searches over two bounds, while the others stay as they are.
type Region struct {
	X, Y Axis
	// Own is the boundary of the lock that was asked about.
	Own Boundary

	result *bounds.Result
	// changes are those of a remedy that the whole region assumes.
	changes []bounds.Change
}

// Boundary has the searched points of one lock, from the mild end of the x axis to the harsh one.
type Boundary struct {
	Lock   string
	Points []Point
	// Reason explains the first unknown point.
	Reason string
}

// Point is the outcome of a search along one axis.
type Point struct {
	X, Y float64
	Kind Kind
}

// Kind is what is known at a point.
type Kind int

// The kinds of point.
const (
	// Unknown marks a search that has failed. Only its X has a meaning.
	Unknown Kind = iota
	// Edge has no harm, and there is harm just beyond it.
	Edge
	// Open has no harm, and is at the end of the range that was searched.
	Open
	// Harmful has harm, although it is at the mild end of an axis.
	Harmful
)

func (p Point) isHarmless() bool  { return p.Kind == Edge || p.Kind == Open }
func (p Point) bordersHarm() bool { return p.Kind == Edge || p.Kind == Harmful }

// maxUnknown is the number of failed searches after which a boundary is given up. A lock that hangs takes
// minutes to fail.
const maxUnknown = 2

// negligibleGap is the share of the plot below which the area between two points is not worth a search.
const negligibleGap = 0.0005

// Find searches the region of a result that has its limits. It searches both ends of the boundary, and at most
// the given number of points between them. Each costs about as much as one limit. It chooses the axes that are not
// given.
func Find(ctx context.Context, s Searcher, result *bounds.Result, between int, axes ...bounds.Dimension) *Region {
	r := &Region{Own: Boundary{Lock: result.Lock}, result: result}
	r.X, r.Y = axesOf(result, axes)
	t := tracer{Region: r, searcher: s, bounds: result.Bounds}
	top, right := t.ends(ctx)
	r.X.fit(right.X, right.Kind == Edge, result.Bounds)
	r.Y.fit(top.Y, top.Kind == Edge, result.Bounds)
	if r.X.HasLimit {
		t.add(Point{r.X.Limit, r.Y.Yours, Edge})
	}
	if r.Y.HasLimit {
		t.add(Point{r.X.Yours, r.Y.Limit, Edge})
	}
	t.connect(ctx, top, right, between)
	return r
}

// WithBoundary is [Find], but it returns nil unless the region has a boundary.
//
// If there are several causes of harm, no single bound has a limit, and any two may be harmful everywhere. The axes
// are then two of the changes of a remedy, whose other changes are applied.
func WithBoundary(ctx context.Context, s *bounds.Search, result *bounds.Result, between int) *Region {
	hasLimit := func(d bounds.Dimension) bool { _, ok := result.Limit(d); return ok }
	var axes []bounds.Dimension
	var applied []bounds.Change
	if len(result.Remedies) > 0 && !slices.ContainsFunc(candidates(result.Bounds), hasLimit) {
		remedy := result.Remedies[0]
		b := remedy.Confirmed.Bounds
		for _, c := range slices.Backward(remedy.Changes) {
			if len(axes) < 2 && slices.Contains(candidates(b), c.Bound) {
				axes, b = append(axes, c.Bound), b.With(c.Bound, result.Bounds.Get(c.Bound))
			} else {
				applied = slices.Insert(applied, 0, c)
			}
		}
		result = s.Verdict(ctx, b)
		if len(axes) < 2 {
			s.AddLimits(ctx, result, candidates(b)...)
		}
	}
	r := Find(ctx, s, result, between, axes...)
	r.changes = applied
	if r.Own.count(Edge) == 0 {
		return nil
	}
	return r
}

// tracer searches the points of one boundary.
type tracer struct {
	*Region
	searcher Searcher
	bounds   bounds.Bounds
}

// ends returns the limit of each axis while the other is at its mildest.
func (t tracer) ends(ctx context.Context) (top, right Point) {
	top = t.column(ctx, t.X.Mild, Point{Y: t.Y.Harsh, Kind: Open})
	if top.Kind == Harmful {
		return top, top
	}
	right.Y = t.Y.Mild
	right.X, right.Kind = t.shrink(ctx, t.bounds.With(t.Y.Bound, t.Y.Mild), t.X, t.X.Harsh, Open)
	return top, right
}

// connect adds the ends, and then halves the largest gap between two points again and again.
func (t tracer) connect(ctx context.Context, top, right Point, between int) {
	t.add(top)
	if top.Kind == Harmful {
		return
	}
	if right.Kind == Open { // the boundary leaves the plot at its side
		right = t.column(ctx, t.X.Harsh, t.ceiling(len(t.Own.Points)))
	}
	t.add(right)
	for range between {
		x, ceiling, ok := t.largestGap()
		if !ok || ctx.Err() != nil || t.Own.count(Unknown) >= maxUnknown {
			return
		}
		t.add(t.column(ctx, x, ceiling))
	}
}

func (t tracer) add(p Point) {
	p.X, p.Y = t.X.clamp(p.X), t.Y.clamp(p.Y)
	t.Own.Points = append(t.Own.Points, p)
	slices.SortStableFunc(t.Own.Points, func(a, b Point) int {
		return cmp.Or(cmp.Compare(t.X.share(a.X), t.X.share(b.X)), cmp.Compare(t.Y.share(b.Y), t.Y.share(a.Y)))
	})
}

// ceiling returns the last known point before the ith. No later point can be harsher on the y axis.
func (t tracer) ceiling(i int) Point {
	for _, p := range slices.Backward(t.Own.Points[:i]) {
		if p.Kind != Unknown {
			return p
		}
	}
	return Point{Y: t.Y.Harsh, Kind: Open}
}

// largestGap returns the middle of the two neighbors between which the largest area is undecided.
func (t tracer) largestGap() (x float64, ceiling Point, ok bool) {
	points, largest := t.Own.Points, negligibleGap
	for i := 1; i < len(points); i++ {
		left, right, above := points[i-1], points[i], t.ceiling(i)
		height := t.Y.share(above.Y)
		if right.Kind != Unknown {
			height -= t.Y.share(right.Y)
		}
		middle := t.X.round((left.X + right.X) / 2)
		isBetween := (middle-left.X)*(right.X-middle) > 0
		if area := height * (t.X.share(right.X) - t.X.share(left.X)); area > largest && isBetween {
			x, ceiling, ok, largest = middle, above, true, area
		}
	}
	return x, ceiling, ok
}

// column searches the y axis at x, from a ceiling toward the mild end.
func (t tracer) column(ctx context.Context, x float64, ceiling Point) Point {
	p := Point{X: x}
	p.Y, p.Kind = t.shrink(ctx, t.bounds.With(t.X.Bound, x), t.Y, ceiling.Y, ceiling.Kind)
	return p
}

// shrink returns the harshest value of an axis, up to start, at which no harm is found. If that is start
// itself, it has the given kind.
func (t tracer) shrink(ctx context.Context, b bounds.Bounds, a Axis, start float64, kind Kind) (float64, Kind) {
	value := start
	for _, harm := range b.Harms {
		b = b.With(a.Bound, value)
		isHarmful, err := t.searcher.Harmful(ctx, b, harm)
		if !isHarmful && err == nil {
			continue
		}
		// A value that is too close to its limit has no verdict, but the limit can still be found.
		limit := t.searcher.Limit(ctx, b, harm, a.Bound)
		isInRange := a.share(limit.Value) >= 0 && a.share(limit.Value) <= a.share(value)
		switch {
		case limit.Status == bounds.LimitFound && isInRange:
		case err != nil:
			return start, t.Own.fail(err.Error())
		case limit.Status == bounds.LimitUnknown:
			return start, t.Own.fail(limit.Reason)
		default:
			return a.Mild, Harmful
		}
		value, kind = limit.Value, Edge
	}
	return value, kind
}

func (b *Boundary) fail(reason string) Kind {
	b.Reason = cmp.Or(b.Reason, reason)
	return Unknown
}

func (b *Boundary) count(kind Kind) int {
	n := 0
	for _, p := range b.Points {
		if p.Kind == kind {
			n++
		}
	}
	return n
}
