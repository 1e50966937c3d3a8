package ladder

import (
	"fmt"
	"html"
	"strconv"
	"strings"
)

// svg is a [Pen] that writes SVG for embedding in a page, which supplies the colors and the font.
type svg struct{ strings.Builder }

// SVG returns the diagram as an inline SVG element, with its text escaped.
func (d *Ladder) SVG() string { return InlineSVG(Label, Point{d.Width, d.Height}, d.Draw) }

// InlineSVG returns what a function draws as an inline SVG element, with its text escaped.
func InlineSVG(label string, size Point, draw func(Pen)) string {
	s := &svg{}
	fmt.Fprintf(s, `<svg viewBox="0 0 %s %s" role="img" aria-label="%s">`,
		number(size.X), number(size.Y), html.EscapeString(label))
	draw(s)
	s.WriteString("</svg>")
	return s.String()
}

func number(x float64) string { return strconv.FormatFloat(x, 'f', 2, 64) }

// Line implements [Pen].
func (s *svg) Line(ink Ink, width float64, dashes []float64, from, to Point) {
	fmt.Fprintf(s, `<path d="M%s %sL%s %s" stroke="var(%s)" stroke-width="%g"`, number(from.X), number(from.Y), number(to.X), number(to.Y), ink, width)
	if len(dashes) > 0 {
		fmt.Fprintf(s, ` stroke-dasharray="%s"`, strings.Trim(fmt.Sprint(dashes), "[]"))
	}
	s.WriteString("/>")
}

// Fill implements [Pen].
func (s *svg) Fill(ink Ink, corners ...Point) {
	s.WriteString(`<path d="`)
	for i, c := range corners {
		fmt.Fprintf(s, "%s%s %s", map[bool]string{true: "M", false: "L"}[i == 0], number(c.X), number(c.Y))
	}
	fmt.Fprintf(s, `Z" fill="var(%s)"/>`, ink)
}

// Say implements [Pen].
func (s *svg) Say(t Text) {
	weight := ""
	if t.Bold {
		weight = ` font-weight="bold"`
	}
	fmt.Fprintf(s, `<text x="%s" y="%s" font-size="%g" text-anchor="%s" fill="var(%s)"%s>%s</text>`,
		number(t.X), number(t.Y+t.Size*0.35), t.Size, t.Align, t.Ink, weight, html.EscapeString(t.Says))
}
