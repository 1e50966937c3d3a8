package pauses

import (
	"regexp"
	"strings"
)

// gctraceParser reads the output of GODEBUG=gctrace=1:
//
//	gc 1 @0.011s 20%: 7.7+0.36+0.012 ms clock, ...
//
// The first and third phases stop the world. The runtime prints the line piece by piece,
// so other output can land in the middle of it. Such a line is reported as skipped, but a
// phase that survived intact still counts, since it may be the long one.
type gctraceParser struct {
	tally
	torn map[string]bool // sources whose last line is incomplete
}

var (
	gctraceHead  = regexp.MustCompile(`gc (\d+) @(?:(\d+\.\d+)s )?`)
	gctraceFirst = regexp.MustCompile(`%(?: \([^)]*\))?: (\d[\d.]*)\+|^(?: \([^)]*\))?:? ?(\d[\d.]*)\+[\d.]+\+`)
	gctraceThird = regexp.MustCompile(`(?:\+|^)(\d[\d.]*) ms clock`)
	// gctraceStub matches a line that was torn before its timestamp.
	gctraceStub = regexp.MustCompile(`^gc \d`)
)

func (g *gctraceParser) parse(l line) (bool, error) {
	hasClock := strings.Contains(l.text, " ms clock")
	var head []string
	if strings.Contains(l.text, " @") {
		head = gctraceHead.FindStringSubmatch(l.text)
	}
	if head == nil && !hasClock {
		if g.records > 0 && gctraceStub.MatchString(l.text) {
			g.skip(l.number)
			g.torn[l.source] = true
			return true, nil
		}
		return false, nil
	}
	phases := 0
	for _, phase := range []*regexp.Regexp{gctraceFirst, gctraceThird} {
		if m := phase.FindStringSubmatch(l.text); m != nil && known(decimal(strings.Join(m[1:], ""))) {
			if err := g.add(decimal(strings.Join(m[1:], "")) / 1e3); err != nil {
				return true, err
			}
			phases++
		}
	}
	timed := head != nil && head[2] != ""
	if timed {
		t := g.timeline(l.source)
		t.consecutive = true
		t.add(point{uptime: decimal(head[2]), wall: l.wall, cycle: cycleOf(head[1]), start: head[1] == "1"})
	}
	if phases == 2 {
		g.records++
	}
	if !(timed && phases == 2) && (head != nil || !g.torn[l.source]) {
		g.skip(l.number)
	}
	g.torn[l.source] = !hasClock
	return true, nil
}

func (g *gctraceParser) finish() *tally { return &g.tally }
