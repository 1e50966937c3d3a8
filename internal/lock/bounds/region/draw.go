package region

import (
	"cmp"
	"math"
	"slices"
	"unicode/utf8"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/chart"
	"github.com/holdfast-io/holdfast/reports/ladder"
)

// The layout, in points.
const (
	width      = 520
	plotLeft   = 44
	plotRight  = width - 18
	plotHeight = 250
	rowHeight  = 13
	textSize   = 9
	// lineLetters is the number of letters that fit on a line.
	lineLetters = 98
)

const (
	ownInk       ladder.Ink = "--link"
	harmlessFill ladder.Ink = "--c0"
	harmfulFill  ladder.Ink = "--bad-bg"
	gridInk      ladder.Ink = "--line"
)

// Size returns the width and the height of the picture in points.
func (r *Region) Size() ladder.Point {
	return ladder.Point{X: width, Y: r.legendTop() + 2*rowHeight}
}

func (r *Region) plotTop() float64 {
	return 50 + float64(len(reports.Wrap(r.subtitle(), lineLetters, "")))*rowHeight
}

func (r *Region) legendTop() float64 { return r.plotTop() + plotHeight + 44 }

// SVG returns the picture as an inline SVG element. The page supplies the colors and the font.
func (r *Region) SVG() string { return ladder.InlineSVG(r.Title(), r.Size(), r.Draw) }

// Draw draws the picture.
func (r *Region) Draw(pen ladder.Pen) {
	c := &canvas{Region: r, pen: pen, top: r.plotTop(), bottom: r.plotTop() + plotHeight}
	pen.Say(ladder.Text{Ink: ladder.Words, Size: 12, Bold: true, Align: ladder.Start, X: 10, Y: 15, Says: r.Title()})
	for i, line := range reports.Wrap(r.subtitle(), lineLetters, "") {
		c.say(ladder.Muted, ladder.Start, 10, 32+float64(i)*rowHeight, line)
	}
	c.shade(Point.isHarmless, Point{X: r.X.Mild, Y: r.Y.Mild}, harmlessFill)
	c.shade(Point.bordersHarm, Point{X: r.X.Harsh, Y: r.Y.Harsh}, harmfulFill)
	c.drawAxes()
	c.drawBoundary()
	c.say(ladder.Muted, ladder.Start, plotLeft, r.legendTop()+rowHeight, caption)
	c.drawYours()
	c.nameArea(Point.isHarmless, Point{X: r.X.Mild, Y: r.Y.Mild}, ownInk, "no harm found")
	c.nameArea(Point.bordersHarm, Point{X: r.X.Harsh, Y: r.Y.Harsh}, ladder.Alarm, "harm found")
}

// canvas is a picture while it is drawn.
type canvas struct {
	*Region
	pen         ladder.Pen
	top, bottom float64
	// taken has what a label must not cover.
	taken []box
}

type box struct{ left, top, right, bottom float64 }

func (b box) overlaps(other box) bool {
	return b.left < other.right && other.left < b.right && b.top < other.bottom && other.top < b.bottom
}

func (c *canvas) at(x, y float64) ladder.Point {
	return ladder.Point{X: plotLeft + (plotRight-plotLeft)*x/c.X.top(), Y: c.bottom - plotHeight*y/c.Y.top()}
}

func (c *canvas) say(ink ladder.Ink, align ladder.Align, x, y float64, words string) {
	c.pen.Say(ladder.Text{Ink: ink, Size: textSize, Align: align, X: x, Y: y, Says: words})
}

// shade fills the rectangles between a corner of the plot and each point that belongs to the area.
func (c *canvas) shade(isInArea func(Point) bool, corner Point, fill ladder.Ink) {
	points := slices.DeleteFunc(slices.Clone(c.Own.Points), func(p Point) bool { return !isInArea(p) })
	if len(points) == 0 {
		return
	}
	if corner.X == c.X.Harsh {
		slices.Reverse(points)
	}
	// One outline has no seams. Its steps lead away from the corner along the x axis.
	outline, x := []ladder.Point{c.at(corner.X, corner.Y)}, corner.X
	for _, p := range points {
		outline = append(outline, c.at(x, p.Y), c.at(p.X, p.Y))
		x = p.X
	}
	c.pen.Fill(fill, append(outline, c.at(x, corner.Y))...)
}

// drawAxes draws the grid and the labels. The first tick may be -0, which a percentage would show.
func (c *canvas) drawAxes() {
	for _, tick := range chart.RoundTicks(0, c.X.top()) {
		foot := c.at(tick.Value, 0)
		c.pen.Line(gridInk, 0.3, nil, foot, c.at(tick.Value, c.Y.top()))
		c.say(ladder.Muted, ladder.Middle, foot.X, foot.Y+10, c.X.Bound.Format(math.Abs(tick.Value)))
	}
	for _, tick := range chart.RoundTicks(0, c.Y.top()) {
		foot := c.at(0, tick.Value)
		c.pen.Line(gridInk, 0.3, nil, foot, c.at(c.X.top(), tick.Value))
		c.say(ladder.Muted, ladder.End, foot.X-6, foot.Y, c.Y.Bound.Format(math.Abs(tick.Value)))
	}
	c.pen.Line(ladder.Muted, 0.7, nil, c.at(0, 0), c.at(c.X.top(), 0))
	c.pen.Line(ladder.Muted, 0.7, nil, c.at(0, 0), c.at(0, c.Y.top()))
	c.say(ladder.Words, ladder.Middle, (plotLeft+plotRight)/2, c.bottom+24, c.X.label())
	c.say(ladder.Words, ladder.Start, 10, c.top-13, c.Y.label())
}

func (a Axis) label() string {
	switch {
	case a.Bound.IsMinimum():
		return "shortest " + a.Bound.Label()
	case a.Bound == bounds.ClockRate || a.Bound == bounds.ClockStep:
		return "largest " + a.Bound.Label()
	case a.Bound == bounds.LateMessage:
		return "longest delay of a message"
	}
	return "longest " + a.Bound.Label()
}

// drawBoundary draws the boundary, and its row of the legend.
func (c *canvas) drawBoundary() {
	const lineWidth = 1.6
	boundary, row := c.Own, c.legendTop()
	for i, p := range boundary.Points {
		if p.Kind != Edge {
			continue
		}
		at := c.at(p.X, p.Y)
		c.dot(ownInk, at)
		if i > 0 && boundary.Points[i-1].isHarmless() {
			previous := c.at(boundary.Points[i-1].X, boundary.Points[i-1].Y)
			c.pen.Line(ownInk, lineWidth, nil, previous, at)
			c.reserveLine(previous, at)
		}
	}
	if boundary.count(Edge) > 0 {
		from, to := ladder.Point{X: 10, Y: row}, ladder.Point{X: plotLeft - 6, Y: row}
		c.pen.Line(ownInk, lineWidth, nil, from, to)
	}
	c.say(ownInk, ladder.Start, plotLeft, row, boundary.label())
}

func (c *canvas) dot(ink ladder.Ink, at ladder.Point) {
	const radius, sides = 2.1, 12
	var corners []ladder.Point
	for i := range sides {
		sin, cos := math.Sincos(2 * math.Pi * float64(i) / sides)
		corners = append(corners, ladder.Point{X: at.X + radius*cos, Y: at.Y + radius*sin})
	}
	c.pen.Fill(ink, corners...)
}

// reserveLine keeps labels off a line.
func (c *canvas) reserveLine(from, to ladder.Point) {
	steps := math.Ceil(math.Hypot(to.X-from.X, to.Y-from.Y)/4) + 1
	for i := 0.0; i <= steps; i++ {
		x, y := from.X+(to.X-from.X)*i/steps, from.Y+(to.Y-from.Y)*i/steps
		c.taken = append(c.taken, box{x - 2, y - 2, x + 2, y + 2})
	}
}

// drawYours marks the bounds, with an arrow to the limit of each.
func (c *canvas) drawYours() {
	const arm = 4
	yours := c.at(c.X.Yours, c.Y.Yours)
	for _, slope := range []float64{1, -1} {
		from := ladder.Point{X: yours.X - arm, Y: yours.Y - slope*arm}
		to := ladder.Point{X: yours.X + arm, Y: yours.Y + slope*arm}
		c.pen.Line(ladder.Words, 2.4, nil, from, to)
		c.reserveLine(from, to)
	}
	axes, tips := []Axis{c.X, c.Y}, []ladder.Point{c.at(c.X.Limit, c.Y.Yours), c.at(c.X.Yours, c.Y.Limit)}
	for i, a := range axes {
		if a.HasLimit {
			c.arrow(yours, tips[i])
		}
	}
	c.label(ladder.Text{Ink: ladder.Words, Size: 10, Bold: true, Says: "your bounds"}, yours, 8)
	for i, a := range axes {
		if a.HasLimit {
			words := a.Bound.Label() + " " + a.Bound.Format(a.Limit)
			c.label(ladder.Text{Ink: ladder.Words, Size: textSize, Says: words}, tips[i], 6)
		}
	}
}

// arrow draws an arrow, unless it is too short to be read as one.
func (c *canvas) arrow(from, to ladder.Point) {
	length := math.Hypot(to.X-from.X, to.Y-from.Y)
	if length < 14 {
		return
	}
	dx, dy := (to.X-from.X)/length, (to.Y-from.Y)/length
	point := func(back, aside float64) ladder.Point {
		return ladder.Point{X: to.X - back*dx - aside*dy, Y: to.Y - back*dy + aside*dx}
	}
	c.pen.Line(ladder.Words, 0.8, nil, point(length-7, 0), point(7, 0))
	c.pen.Fill(ladder.Words, point(2, 0), point(8, 2.5), point(8, -2.5))
	c.reserveLine(from, to)
}

// label writes a text at the nearest free place around a point, or over the lines if there is none.
func (c *canvas) label(t ladder.Text, at ladder.Point, gap float64) {
	directions := []ladder.Point{{X: 1}, {X: -1}, {X: -1, Y: 1}, {X: 1, Y: -1}, {X: 1, Y: 1}, {X: -1, Y: -1}}
	for _, avoided := range [][]box{c.taken, nil} {
		for _, distance := range []float64{gap, 2 * gap, 3 * gap} {
			for _, d := range directions {
				t.X, t.Y = at.X+d.X*(distance+textWidth(t)/2), at.Y+d.Y*(distance+2)
				if c.sayWithin(t, box{plotLeft, c.top, plotRight, c.bottom}, avoided) {
					return
				}
			}
		}
	}
}

// textWidth is a generous estimate, because a browser chooses its own font.
func textWidth(t ladder.Text) float64 {
	letter := 0.56 * t.Size
	if t.Bold {
		letter = 0.62 * t.Size
	}
	return letter * float64(utf8.RuneCountInString(t.Says))
}

// sayWithin writes a centered text if it fits into an area and covers nothing, and reports whether it has.
func (c *canvas) sayWithin(t ladder.Text, area box, avoided []box) bool {
	b := box{t.X - textWidth(t)/2, t.Y - t.Size*0.6, t.X + textWidth(t)/2, t.Y + t.Size*0.6}
	fits := b.left >= area.left && b.right <= area.right && b.top >= area.top && b.bottom <= area.bottom
	if !fits || slices.ContainsFunc(avoided, b.overlaps) {
		return false
	}
	t.Align = ladder.Middle
	c.pen.Say(t)
	c.taken = append(c.taken, b)
	return true
}

// nameArea labels a shaded area, in the largest of its rectangles that has room.
func (c *canvas) nameArea(isInArea func(Point) bool, corner Point, ink ladder.Ink, words string) {
	var areas []box
	for _, p := range c.Own.Points {
		if from, to := c.at(corner.X, corner.Y), c.at(p.X, p.Y); isInArea(p) {
			areas = append(areas, box{min(from.X, to.X), min(from.Y, to.Y), max(from.X, to.X), max(from.Y, to.Y)})
		}
	}
	size := func(b box) float64 { return (b.right - b.left) * (b.bottom - b.top) }
	slices.SortStableFunc(areas, func(a, b box) int { return cmp.Compare(size(b), size(a)) })
	t := ladder.Text{Ink: ink, Size: 11, Bold: true}
	for _, t.Says = range []string{shortName(c.Own.Lock) + ": " + words, words} {
		for _, area := range areas {
			for _, place := range placesInArea {
				t.X, t.Y = area.left+place.X*(area.right-area.left), area.top+place.Y*(area.bottom-area.top)
				if c.sayWithin(t, area, c.taken) {
					return
				}
			}
		}
	}
}

// placesInArea are the preferred centers of a label, as shares of an area's width and height.
var placesInArea = []ladder.Point{
	{X: 0.5, Y: 0.5}, {X: 0.5, Y: 0.3}, {X: 0.5, Y: 0.7}, {X: 0.75, Y: 0.5}, {X: 0.25, Y: 0.5},
	{X: 0.5, Y: 0.15}, {X: 0.5, Y: 0.85},
}
