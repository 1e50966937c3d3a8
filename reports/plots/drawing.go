package plots

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/holdfast-io/holdfast/reports/ladder"
)

// Drawing returns the figure that a function draws with a pen. Its size is in points.
func Drawing(name, title string, size ladder.Point, paint func(ladder.Pen)) Plot {
	return Plot{
		Name: name, Title: title, width: vg.Length(size.X), height: vg.Length(size.Y),
		draw:   func(c draw.Canvas) { paint(pen{c, vg.Length(size.Y)}) },
		inline: func() string { return ladder.InlineSVG(title, size, paint) },
	}
}
