// Package chart computes the plots of a run, and draws them as inline SVG for the HTML report.
//
// Package plots draws the same charts as image files with gonum/plot. That library and its fonts
// are more than 60 packages, which a user's test should not have to compile for a report.
package chart

import (
	"fmt"
	"math"
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// The size of a chart in points, without its lanes.
const (
	Width  = 480
	Height = 220
)

// TimeLabel is the label of every x axis.
const TimeLabel = "time (s)"

// Chart is a plot over the time of a run.
type Chart struct {
	// Name identifies the chart in file names. Unit is the label of the y axis.
	Name, Title, Unit, Caption string
	// X and Y are the ranges of the axes. X is in seconds.
	X, Y Range
	// Logarithmic and Ticks describe the y axis.
	Logarithmic bool
	Ticks       func(low, high float64) []Tick
	// Lanes are drawn above the data. Shaded are the times at which any fault was active, if there are only a few.
	Lanes  []Lane
	Shaded []Range
	Series []Series

	duration float64 // of the run, in seconds
	lines    int
}

// Range is an interval on an axis.
type Range struct{ Min, Max float64 }

// Point is a position in a chart.
type Point struct{ X, Y float64 }

// Series is a line or a set of markers, with its entry in the legend.
type Series struct {
	Name   string
	Points []Point
	Color  Color
	// Marker is nil for a line.
	Marker *Marker
	Dashes []float64
	// Steps makes a line keep each value until the next point.
	Steps bool
}

// Color is the name of a CSS custom property, so that a chart follows the page's theme.
type Color string

const (
	ink    Color = "--fg"
	muted  Color = "--muted"
	grid   Color = "--line"
	band   Color = "--band"
	good   Color = "--ok"
	bad    Color = "--bad"
	warn   Color = "--warn"
	blue   Color = "--link"
	purple Color = "--purple"
)

// Marker is the shape of a point. Series differ in shape as well as in color.
type Marker struct {
	// Strokes are relative to the point, in units of [MarkerRadius], with y upwards.
	Strokes [][]Point
	// Filled makes each stroke the outline of a polygon.
	Filled bool
}

// The sizes of what a series draws, in points.
const (
	MarkerRadius = 2.4
	MarkerWidth  = 0.8
	LineWidth    = 1.3
)

// The markers.
var (
	Diamond  = &Marker{Strokes: [][]Point{{{-1, 0}, {0, 1}, {1, 0}, {0, -1}}}, Filled: true}
	Triangle = &Marker{Strokes: [][]Point{{{-1.2, -1}, {1.2, -1}, {0, 1.3}}}, Filled: true}
	Cross    = &Marker{Strokes: [][]Point{{{-0.8, -0.8}, {0.8, 0.8}}, {{-0.8, 0.8}, {0.8, -0.8}}}}
)

var dashPatterns = [][]float64{nil, {5, 2}, {2, 2}, {7, 2, 2, 2}, {1, 2}, {9, 3}, {4, 1, 1, 1}}

// Dashes returns the dash pattern of a plot's ith line. Lines differ in it for color-blind readers.
func Dashes(i int) []float64 { return dashPatterns[i%len(dashPatterns)] }

// Of returns the non-empty charts of a run.
func Of(gathered *facts.Facts) []*Chart {
	var charts []*Chart
	for _, build := range []func(*facts.Facts) *Chart{latency, quantiles, rates, timeHeld, clocks, waiting} {
		if c := build(gathered); c != nil {
			charts = append(charts, c)
		}
	}
	return charts
}

func newChart(gathered *facts.Facts, name, title, unit, caption string) *Chart {
	c := &Chart{Name: name, Title: title, Unit: unit, Caption: caption, Ticks: RoundTicks}
	c.duration = seconds(gathered.End)
	c.X.Max = math.Max(c.duration, 1e-6)
	c.addFaults(gathered.Faults)
	return c
}

// withRange sets the range of the y axis, which is never empty.
func (c *Chart) withRange(low, high float64) *Chart {
	if high <= low {
		high = low + 1
	}
	c.Y = Range{low, high}
	return c
}

func (c *Chart) logarithmic() {
	c.Logarithmic, c.Ticks = true, decadeTicks
}

// points adds a scatter series, with only one of any points that coincide.
func (c *Chart) points(xys []Point, name string, color Color, marker *Marker) {
	if len(xys) == 0 {
		return
	}
	name = fmt.Sprintf("%s (%d)", name, len(xys))
	c.Series = append(c.Series, Series{Name: name, Points: c.thin(xys), Color: color, Marker: marker})
}

// thin keeps one point per cell of a grid, so that 100,000 points draw as fast as a few thousand and
// look the same.
func (c *Chart) thin(xys []Point) []Point {
	const across, up = 240, 60
	lift := func(y float64) float64 {
		if c.Logarithmic {
			return math.Log10(math.Max(y, 1e-12))
		}
		return y
	}
	low, high := math.Inf(1), math.Inf(-1)
	for _, p := range xys {
		low, high = math.Min(low, lift(p.Y)), math.Max(high, lift(p.Y))
	}
	end := math.Max(c.duration, 1e-9)
	seen := map[[2]int]bool{}
	var out []Point
	for _, p := range xys {
		cell := [2]int{int(p.X / end * across), int((lift(p.Y) - low) / math.Max(high-low, 1e-12) * up)}
		if !seen[cell] {
			seen[cell] = true
			out = append(out, p)
		}
	}
	return out
}

// line adds a line, or a step function if steps is set.
func (c *Chart) line(xys []Point, name string, color Color, steps bool) {
	c.Series = append(c.Series, Series{Name: name, Points: xys, Color: color, Dashes: Dashes(c.lines), Steps: steps})
	c.lines++
}

// simplified keeps the first, lowest, highest and last point of each column that a reader can distinguish. A
// drifting clock has a point for every command.
func (c *Chart) simplified(xys []Point) []Point {
	const columns = 240
	column := func(p Point) int { return int(c.X.fraction(p.X) * columns) }
	var out []Point
	for first := 0; first < len(xys); {
		low, high, last := first, first, first
		for last+1 < len(xys) && column(xys[last+1]) == column(xys[first]) {
			last++
			if xys[last].Y < xys[low].Y {
				low = last
			}
			if xys[last].Y > xys[high].Y {
				high = last
			}
		}
		for _, i := range slices.Compact([]int{first, min(low, high), max(low, high), last}) {
			out = append(out, xys[i])
		}
		first = last + 1
	}
	return out
}

// level adds a horizontal line.
func (c *Chart) level(y float64, name string, color Color) {
	c.line([]Point{{0, y}, {c.duration, y}}, name, color, false)
}

func seconds(ns int64) float64 { return float64(ns) / 1e9 }
