package chart

import (
	"fmt"
	"html"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"
)

// The edges of the data area, in points from the top left corner.
const (
	left   = 56
	right  = Width - 12
	top    = 20
	bottom = Height - 32
)

// The font sizes.
const (
	titleSize = 11
	labelSize = 9
	tickSize  = 8
)

// SVG returns the chart as an inline SVG element, with its text escaped. The page supplies the colors
// and the font.
func (c *Chart) SVG() string {
	s := &svg{}
	// The lanes and the title extend the drawing upwards, so the data has the same coordinates in every chart.
	rise := c.LanesHeight()
	fmt.Fprintf(s, `<svg viewBox="0 %g %d %g" role="img" aria-label="%s">`,
		0-rise, Width, Height+rise, html.EscapeString(c.Title)) // -rise would print "-0"
	s.text(Point{Width / 2, 9 - rise}, c.Title, titleSize, ink, centered+` font-weight="bold"`)
	for i, lane := range c.Lanes {
		y := top - rise + float64(i)*LaneHeight
		s.text(Point{left - 4, y + BarHeight/2}, lane.Name, tickSize, muted, ` text-anchor="end"`)
		s.stroke(polyline(Point{left, y + BarHeight/2}, Point{right, y + BarHeight/2}), grid, 0.25, nil)
		s.fill(c.bars(lane.Active, y, y+BarHeight), lane.Color)
	}
	if len(c.Shaded) > 0 {
		s.fill(c.bars(c.Shaded, top, bottom), band)
	}
	c.drawAxes(s)
	for _, series := range c.Series {
		positions := make([]Point, len(series.Points))
		for i, p := range series.Points {
			positions[i] = Point{c.x(p.X), c.y(p.Y)}
		}
		s.series(series, positions)
	}
	c.drawLegend(s)
	s.WriteString("</svg>")
	return s.String()
}

// bars returns the path data of a rectangle for each interval of time.
func (c *Chart) bars(times []Range, upper, lower float64) string {
	var path strings.Builder
	for _, t := range times {
		from := c.x(t.Min)
		to := max(c.x(t.Max), from+1) // an instant is visible too
		path.WriteString(polyline(Point{from, upper}, Point{to, upper}, Point{to, lower}, Point{from, lower}))
	}
	return path.String()
}

// x and y convert a value to a position. A value beyond the range is drawn on the edge.
func (c *Chart) x(value float64) float64 { return left + (right-left)*c.X.fraction(value) }

func (c *Chart) y(value float64) float64 {
	axis := c.Y
	if c.Logarithmic {
		axis, value = Range{math.Log(axis.Min), math.Log(axis.Max)}, math.Log(value)
	}
	return bottom - (bottom-top)*axis.fraction(value)
}

func (r Range) fraction(value float64) float64 { return min(max((value-r.Min)/(r.Max-r.Min), 0), 1) }

func (c *Chart) drawAxes(s *svg) {
	const tickLength = 5
	var gridLines string
	axes := polyline(Point{left, top}, Point{left, bottom}, Point{right, bottom})
	for _, tick := range RoundTicks(c.X.Min, c.X.Max) {
		x := c.x(tick.Value)
		gridLines += polyline(Point{x, top}, Point{x, bottom})
		axes += polyline(Point{x, bottom}, Point{x, bottom + tickLength})
		s.text(Point{x, bottom + tickLength + 6}, tick.Label, tickSize, muted, centered)
	}
	for _, tick := range c.Ticks(c.Y.Min, c.Y.Max) {
		y := c.y(tick.Value)
		if tick.Label == "" {
			axes += polyline(Point{left - tickLength/2.0, y}, Point{left, y})
			continue
		}
		gridLines += polyline(Point{left, y}, Point{right, y})
		axes += polyline(Point{left - tickLength, y}, Point{left, y})
		s.text(Point{left - tickLength - 2, y}, tick.Label, tickSize, muted, ` text-anchor="end"`)
	}
	s.stroke(gridLines, grid, 0.25, nil)
	s.stroke(axes, muted, 0.5, nil)
	s.text(Point{(left + right) / 2, Height - 8}, TimeLabel, labelSize, muted, centered)
	s.text(Point{-(top + bottom) / 2, 8}, c.Unit, labelSize, muted, centered+` transform="rotate(-90)"`)
}

// drawLegend lists the series in the top right corner. The browser chooses the font, so the width of
// the names is a generous estimate.
func (c *Chart) drawLegend(s *svg) {
	const sampleWidth, gap, rowHeight, letterWidth = 16, 3, 10, 0.56 * labelSize
	longest := 0
	for _, series := range c.Series {
		longest = max(longest, utf8.RuneCountInString(series.Name))
	}
	x := right - gap - float64(longest)*letterWidth - sampleWidth
	for i, series := range c.Series {
		y := top + (float64(i)+0.5)*rowHeight
		sample := []Point{{x, y}, {x + sampleWidth, y}}
		if series.Marker != nil {
			sample = []Point{{x + sampleWidth/2, y}}
		}
		s.series(series, sample)
		s.text(Point{x + sampleWidth + gap, y}, series.Name, labelSize, ink, "")
	}
}

// svg writes the elements of a drawing.
type svg struct{ strings.Builder }

const centered = ` text-anchor="middle"`

// text writes words whose vertical center is at a position.
func (s *svg) text(at Point, words string, size float64, color Color, attributes string) {
	baseline := at.Y + 0.35*size
	fmt.Fprintf(s, `<text x="%s" y="%s" font-size="%g" fill="var(%s)"%s>%s</text>`,
		coordinate(at.X), coordinate(baseline), size, color, attributes, html.EscapeString(words))
}

func (s *svg) fill(path string, color Color) {
	fmt.Fprintf(s, `<path d="%s" fill="var(%s)"/>`, path, color)
}

func (s *svg) stroke(path string, color Color, width float64, dashes []float64) {
	fmt.Fprintf(s, `<path d="%s" fill="none" stroke="var(%s)" stroke-width="%g"`, path, color, width)
	if len(dashes) > 0 {
		fmt.Fprintf(s, ` stroke-dasharray="%s"`, strings.Trim(fmt.Sprint(dashes), "[]"))
	}
	s.WriteString("/>")
}

// series draws the positions in the style of a series, as one path.
func (s *svg) series(style Series, positions []Point) {
	switch {
	case style.Marker != nil && style.Marker.Filled:
		s.fill(style.Marker.path(positions), style.Color)
	case style.Marker != nil:
		s.stroke(style.Marker.path(positions), style.Color, MarkerWidth, nil)
	case style.Steps:
		s.stroke(polyline(withSteps(positions)...), style.Color, LineWidth, style.Dashes)
	default:
		s.stroke(polyline(positions...), style.Color, LineWidth, style.Dashes)
	}
}

// withSteps adds the corners at which a step function changes its value.
func withSteps(positions []Point) []Point {
	var corners []Point
	for i, p := range positions {
		if i > 0 {
			corners = append(corners, Point{p.X, positions[i-1].Y})
		}
		corners = append(corners, p)
	}
	return corners
}

// path returns the path data of a marker at each position.
func (m *Marker) path(positions []Point) string {
	var path strings.Builder
	for _, at := range positions {
		for _, stroke := range m.Strokes {
			corners := make([]Point, len(stroke))
			for i, p := range stroke {
				corners[i] = Point{at.X + MarkerRadius*p.X, at.Y - MarkerRadius*p.Y}
			}
			path.WriteString(polyline(corners...))
		}
	}
	return path.String()
}

// polyline returns the path data of a line through the positions.
func polyline(positions ...Point) string {
	var path strings.Builder
	command := "M"
	for _, p := range positions {
		path.WriteString(command + coordinate(p.X) + " " + coordinate(p.Y))
		command = "L"
	}
	return path.String()
}

func coordinate(v float64) string { return strconv.FormatFloat(v, 'f', 1, 64) }
