package memo

import (
	"time"

	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/ladder"
)

// PictureTitle describes the picture.
const PictureTitle = "The harms, the jobs and the wait after a crash of each option"

// The layout, in points. The name of an option has a line of its own, so that the picture fits a phone.
const (
	margin    = 8
	harmWidth = 62
	jobsWidth = 120
	waitWidth = 100
	spacing   = 8
	top       = 24
	rowHeight = 36
	barHeight = 14
	textSize  = 9
)

// jobKinds are the parts of the bar of jobs.
var jobKinds = [...]struct {
	name string
	ink  ladder.Ink
}{
	{"done", ladder.Lease}, {"given up or refused", "--edge"}, {"lost an update", ladder.Alarm},
	{"not tried", ladder.Hatch},
}

var inksOf = map[string]struct{ text, fill ladder.Ink }{
	good: {ladder.Lease, "--ok-bg"}, bad: {ladder.Alarm, "--bad-bg"}, unknown: {ladder.Hatch, "--warn-bg"},
}

func (m *Memo) jobsLeft() float64 { return margin + float64(len(m.Bounds.Harms))*(harmWidth+spacing) }
func (m *Memo) waitLeft() float64 { return m.jobsLeft() + jobsWidth + spacing }

// Size returns the width and the height of the picture in points.
func (m *Memo) Size() ladder.Point {
	return ladder.Point{X: m.waitLeft() + waitWidth + margin, Y: top + float64(len(m.Options))*rowHeight + 22}
}

// SVG returns the picture as an inline SVG element. The page supplies the colors and the font.
func (m *Memo) SVG() string { return ladder.InlineSVG(PictureTitle, m.Size(), m.Draw) }

// canvas is the picture while it is drawn.
type canvas struct {
	*Memo
	pen ladder.Pen
	// longestWait fills the bar of a wait.
	longestWait time.Duration
}

// Draw draws the picture that compares the options.
func (m *Memo) Draw(pen ladder.Pen) {
	c := canvas{Memo: m, pen: pen}
	for i, harm := range m.Bounds.Harms {
		c.say(ladder.Muted, margin+float64(i)*(harmWidth+spacing), top/2, harm.Label())
	}
	c.say(ladder.Muted, m.jobsLeft(), top/2, "jobs under your faults")
	c.say(ladder.Muted, m.waitLeft(), top/2, "wait after a crash")
	for _, o := range m.Options {
		if o.Service != nil {
			c.longestWait = max(c.longestWait, o.Service.Wait)
		}
	}
	for i, o := range m.Options {
		c.drawOption(o, top+float64(i)*rowHeight)
	}
	x, y := float64(margin), m.Size().Y-12
	for _, kind := range jobKinds {
		c.box(kind.ink, x, y, barHeight/2, barHeight/2)
		c.say(ladder.Muted, x+11, y, kind.name)
		x += 22 + 0.52*textSize*float64(len(kind.name))
	}
}

func (c canvas) say(ink ladder.Ink, x, y float64, words string) {
	c.pen.Say(ladder.Text{Ink: ink, Size: textSize, Align: ladder.Start, X: x, Y: y, Says: words})
}

// box fills a rectangle that is vertically centered on y.
func (c canvas) box(ink ladder.Ink, x, y, width, height float64) {
	above, below := y-height/2, y+height/2
	c.pen.Fill(ink, ladder.Point{X: x, Y: above}, ladder.Point{X: x + width, Y: above},
		ladder.Point{X: x + width, Y: below}, ladder.Point{X: x, Y: below})
}

func (c canvas) drawOption(o *Option, y float64) {
	c.pen.Say(ladder.Text{
		Ink: ladder.Words, Size: textSize + 1, Bold: true, Align: ladder.Start, X: margin, Y: y + 6,
		Says: text.Clip(reports.Printable(o.Name), 2*longestName),
	})
	y += 21
	if o.Missing != "" {
		c.say(ladder.Muted, margin, y, "not run")
		return
	}
	for i, a := range o.Answer.Answers {
		cell, x := o.harmCell(a), margin+float64(i)*(harmWidth+spacing)
		c.box(inksOf[cell.Class].fill, x, y, harmWidth, barHeight)
		c.say(inksOf[cell.Class].text, x+4, y, cell.Text)
	}
	s := o.Service
	if s == nil {
		c.say(ladder.Muted, c.jobsLeft(), y, "not measured")
		return
	}
	x := c.jobsLeft()
	for i, n := range [len(jobKinds)]int{s.Completed, s.Jobs - s.Completed - s.Lost - s.Untried, s.Lost, s.Untried} {
		if width := jobsWidth * float64(n) / float64(s.Jobs); n > 0 {
			c.box(jobKinds[i].ink, x, y, width, barHeight)
			x += width
		}
	}
	const labelWidth = 40
	width := 0.0
	if s.Wait > 0 {
		width = (waitWidth - labelWidth) * s.Wait.Seconds() / c.longestWait.Seconds()
		c.box("--link", c.waitLeft(), y, width, barHeight)
	}
	c.say(ladder.Words, c.waitLeft()+width+4, y, o.waitCell().Text)
}
