package chart

import (
	"strings"
	"testing"
)

// The data area is from 56 to 468 across, and from 188 up to 20.
func TestSVG(t *testing.T) {
	rising := []Point{{0, 1}, {5, 10}, {10, 100}}
	for name, c := range map[string]struct {
		build func(*Chart)
		want  string
	}{
		"line": {
			func(c *Chart) { c.line(rising, "", good, false) },
			`d="M56.0 188.0L262.0 172.7L468.0 20.0" fill="none" stroke="var(--ok)"`,
		},
		"logarithmic axis": {
			func(c *Chart) {
				c.logarithmic()
				c.line(rising, "", good, false)
			},
			`d="M56.0 188.0L262.0 104.0L468.0 20.0"`,
		},
		"steps": {
			func(c *Chart) { c.line(rising, "", good, true) },
			`d="M56.0 188.0L262.0 188.0L262.0 172.7L468.0 172.7L468.0 20.0"`,
		},
		"the second line is dashed": {
			func(c *Chart) {
				c.level(1, "", good)
				c.level(2, "", good)
			},
			`stroke-dasharray="5 2"`,
		},
		"a triangle points upwards": {
			func(c *Chart) { c.points([]Point{{5, 100}}, "", bad, Triangle) },
			`d="M259.1 22.4L264.9 22.4L262.0 16.9" fill="var(--bad)"`,
		},
		"a fault that outlasts the run": {
			func(c *Chart) { c.Shaded = []Range{{5, 1e9}} },
			`d="M262.0 20.0L468.0 20.0L468.0 188.0L262.0 188.0" fill="var(--band)"`,
		},
		"a lane lies above the data": {
			func(c *Chart) { c.Lanes = []Lane{{Name: "kill", Color: bad, Active: []Range{{0, 5}}}} },
			`d="M56.0 8.0L262.0 8.0L262.0 14.0L56.0 14.0" fill="var(--bad)"`,
		},
		"markup in a name": {
			func(c *Chart) { c.level(1, "</text>", good) },
			`>&lt;/text&gt;</text>`,
		},
	} {
		drawn := &Chart{X: Range{0, 10}, Y: Range{1, 100}, Ticks: RoundTicks, duration: 10}
		c.build(drawn)
		if got := drawn.SVG(); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s is missing in\n%s", name, c.want, got)
		}
	}
}
