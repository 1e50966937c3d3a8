package plots

import (
	"image/color"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/reports/ladder"
)

// Sequence returns the run's sequence diagram, drawn by package ladder. It returns false if no client
// held the lock.
func Sequence(gathered *facts.Facts, results []checker.Result) (Plot, bool) {
	l, ok := ladder.Of(gathered, results)
	if !ok {
		return Plot{}, false
	}
	p := Drawing(Story, ladder.Label, ladder.Point{X: l.Width, Y: l.Height}, l.Draw)
	p.Caption = l.Caption()
	return p, true
}

// pen draws a ladder on a canvas, whose origin is at the bottom.
type pen struct {
	draw.Canvas
	height vg.Length
}

// inks maps CSS property names to colors.
var inks = func() map[string]color.Color {
	all := map[string]color.Color{}
	for c, name := range themed {
		all[name] = c
	}
	return all
}()

func (p pen) at(x ladder.Point) vg.Point {
	return vg.Point{X: vg.Length(x.X), Y: p.height - vg.Length(x.Y)}
}

// Line implements [ladder.Pen].
func (p pen) Line(ink ladder.Ink, width float64, dashes []float64, from, to ladder.Point) {
	style := draw.LineStyle{Color: inks[string(ink)], Width: vg.Length(width), Dashes: lengths(dashes)}
	a, b := p.at(from), p.at(to)
	p.StrokeLine2(style, a.X, a.Y, b.X, b.Y)
}

// Fill implements [ladder.Pen].
func (p pen) Fill(ink ladder.Ink, corners ...ladder.Point) {
	var all []vg.Point
	for _, c := range corners {
		all = append(all, p.at(c))
	}
	p.FillPolygon(inks[string(ink)], all)
}

// Say implements [ladder.Pen].
func (p pen) Say(t ladder.Text) {
	f := sans
	if t.Bold {
		f.Weight = boldWeight
	}
	align := map[ladder.Align]text.XAlignment{ladder.Start: text.XLeft, ladder.Middle: text.XCenter, ladder.End: text.XRight}[t.Align]
	p.FillText(text.Style{Color: inks[string(t.Ink)], Font: font.From(f, vg.Length(t.Size)), XAlign: align, YAlign: text.YCenter, Handler: text.Plain{Fonts: font.DefaultCache}},
		p.at(ladder.Point{X: t.X, Y: t.Y}), t.Says)
}
