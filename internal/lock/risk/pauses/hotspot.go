package pauses

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"time"
)

// hotspotParser reads HotSpot logs. This file has the unified format of JDK 9 and later;
// hotspot8.go has the older one.
//
//	[0.266s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 6M->1M(64M) 4.227ms
//	[0.388s][info][gc,phases] GC(0) Y: Pause Mark Start (Major) 0.018ms
//	[0.592s][info][gc] Allocation Stall (main) 2.179ms
//	[0.619s][info][safepoint] Safepoint "G1CollectFull", Time since last: 29011660 ns, ..., Total: 14014684 ns
//	[0.997s][info][safepoint] Total time for which application threads were stopped: 0.0061608 seconds, ...
type hotspotParser struct {
	tally
	jvms map[string]*jvm // by label
	// stops counts GC pauses and safepoints, as opposed to the stalls of single threads.
	stops int
}

// jvm is the parser's state for one process.
type jvm struct {
	// recent holds the last GC pauses that no safepoint has claimed.
	recent []stop
	// safepoint is the last safepoint, if it has claimed none.
	safepoint stop
	// mainID is the ID on the line that announced the collector.
	mainID int32
	legacyState
}

// A stop is a recorded pause.
type stop struct {
	at, seconds float64
	cycle       int32
	index       int // into tally.lengths
}

const threadsStopped = "Total time for which application threads were stopped: "

var (
	jvmMessage = regexp.MustCompile(`^(?:GC\((\d+)\) |Safepoint "|Total time for which|(?:Allocation|Relocation) Stall \(|(Using (?:G1|Serial|Parallel|Concurrent Mark Sweep|The Z Garbage Collector|Shenandoah|Epsilon)))`)
	jvmPause   = regexp.MustCompile(`^GC\(\d+\) (?:[YyOo]: )?Pause `)
	// jvmMeasured separates the line that ends a pause from the one that announces it.
	jvmMeasured  = regexp.MustCompile(`->| \d[\d.,]*(?:m|ms| ms)?\s*$| \d+[.,]\d+ms`)
	jvmMillis    = regexp.MustCompile(` (\d+(?:[.,]\d+)?) ?ms(?:\W*$|\\n)`)
	jvmTotal     = regexp.MustCompile(`Total: +(\d+) ns`)
	jvmStopped   = regexp.MustCompile(threadsStopped + `(\d+[.,]\d+|\d+) seconds`)
	jvmLogLevels = []string{"trace", "debug", "info", "warning", "error"}
)

// decorations are the bracketed fields before a unified log message.
type decorations struct {
	point
	// label is the host name and process ID, as far as they are certain.
	label string
	// ownWall is set if the JVM wrote the wall time; tagged if the tags are those of a GC log.
	ownWall, tagged, hasLevel bool
}

// cutDecorations parses the bracketed fields that text starts with. The JVM writes those
// that are enabled in a fixed order: times, host name, process ID, thread ID, level, tags.
func cutDecorations(text string) (decorations, string) {
	d := decorations{point: point{uptime: unknown, wall: unknown}}
	nanos := unknown
	var ids []string
	for strings.HasPrefix(text, "[") {
		field, rest, closed := strings.Cut(text[1:], "]")
		if !closed {
			break
		}
		field, text = strings.TrimSpace(field), rest
		number := strings.TrimRight(field, "mns")
		switch x, unit := decimal(number), field[len(number):]; {
		case known(x) && unit == "":
			ids = append(ids, field)
		case known(x) && unit == "ns": // System.nanoTime, then uptime
			nanos = x / 1e9
		case known(x) && unit == "ms" && x/1e3 >= minUnix:
			d.wall = x / 1e3
		case known(x) && units[unit] > 0:
			d.uptime = firstKnown(d.uptime, x*units[unit])
		case slices.Contains(jvmLogLevels, field):
			d.hasLevel = true
		case field == "gc" || strings.HasPrefix(field, "gc,") || field == "safepoint" || strings.HasPrefix(field, "safepoint,"):
			d.tagged = true
		default:
			if at := isoTime(field); known(at) {
				d.wall = at
			} else if !d.hasLevel && strings.HasPrefix(text, "[") {
				d.label = field
			}
		}
	}
	if nanos >= minUnix { // some JVMs count from the epoch
		d.wall, nanos = firstKnown(d.wall, nanos), unknown
	}
	d.uptime, d.ownWall = firstKnown(d.uptime, nanos), known(d.wall)
	if len(ids) > 1 {
		d.label += " " + ids[0]
	} else if len(ids) == 1 {
		d.id = cycleOf(ids[0]) // process or thread: the timeline decides
	}
	return d, strings.TrimLeft(text, " ")
}

func firstKnown(x, y float64) float64 {
	if known(x) {
		return x
	}
	return y
}

func (h *hotspotParser) parse(l line) (bool, error) {
	for rest := l.text; ; {
		d, text := cutDecorations(rest)
		m := jvmMessage.FindStringSubmatch(text)
		if m != nil || d.tagged || d.hasLevel && known(d.uptime) && h.jvms[l.source+" "+d.label] != nil {
			if m != nil {
				d.cycle, d.start = cycleOf(m[1]), m[2] != ""
			}
			return true, h.unified(l, d, text)
		}
		// An unknown prefix may precede the decorations.
		i := strings.IndexByte(text[min(1, len(text)):], '[')
		if i < 0 || !strings.Contains(text[i:], "]") {
			return h.legacy(l)
		}
		rest = text[i+1:]
	}
}

func (h *hotspotParser) jvm(label string) *jvm {
	if h.jvms[label] == nil {
		h.jvms[label] = &jvm{safepoint: stop{at: unknown}}
	}
	return h.jvms[label]
}

// mark adds a line to the timeline of its process and returns its time.
func (h *hotspotParser) mark(l line, d decorations) float64 {
	t := h.timeline(l.source + " " + d.label)
	t.ownWall = t.ownWall || d.ownWall
	d.wall = firstKnown(d.wall, l.wall)
	t.add(d.point)
	return firstKnown(d.uptime, d.wall)
}

func (h *hotspotParser) unified(l line, d decorations, text string) error {
	label := l.source + " " + d.label
	j, at := h.jvm(label), h.mark(l, d)
	if d.start {
		j.mainID, j.recent = d.id, nil
	}
	var pattern *regexp.Regexp
	var record func(seconds float64) error
	unit := 1e-3
	switch {
	case strings.HasPrefix(text, `Safepoint "`):
		pattern, unit, record = jvmTotal, 1e-9, func(s float64) error { return h.addSafepoint(j, at, s) }
	case strings.HasPrefix(text, "Total time for which"):
		pattern, unit, record = jvmStopped, 1, func(s float64) error { return h.addSafepoint(j, at, s) }
	case strings.HasPrefix(text, "Allocation Stall ("), strings.HasPrefix(text, "Relocation Stall ("):
		pattern, record = jvmMillis, h.add
	case jvmPause.MatchString(text) && jvmMeasured.MatchString(text):
		pattern, record = jvmMillis, func(s float64) error { return h.addCollection(j, stop{at: at, seconds: s, cycle: d.cycle}) }
		// The main thread never logs a pause, so an ID that did both is the process's.
		if d.id != 0 && d.id == j.mainID {
			h.timeline(label).pids = true
		}
	default:
		h.records++
		return nil
	}
	m := pattern.FindStringSubmatch(text)
	if m == nil {
		h.skip(l.number)
		return nil
	}
	h.records++
	return record(decimal(m[1]) * unit)
}

// fits reports whether a pause of inner seconds can be part of one of outer seconds.
func fits(inner, outer float64) bool { return inner <= outer*1.05+0.001 }

// addCollection records a GC pause, unless a line nearby has reported the same pause.
func (h *hotspotParser) addCollection(j *jvm, s stop) error {
	const sameMoment, window = 0.0015, 16
	h.stops++
	if math.Abs(s.at-j.safepoint.at) < sameMoment && fits(s.seconds, j.safepoint.seconds) && fits(j.safepoint.seconds/2, s.seconds) {
		j.safepoint.at = unknown
		return nil
	}
	// Up to JDK 11, a young collection that turns into a full one encloses it.
	if n := len(j.recent) - 1; n >= 0 && j.recent[n].cycle == s.cycle+1 && s.cycle > 0 && s.seconds >= j.recent[n].seconds && s.at-j.recent[n].at < s.seconds-sameMoment && s.at >= j.recent[n].at {
		h.drop(j, n)
	}
	s.index = len(h.lengths)
	j.recent = append(j.recent[max(0, len(j.recent)-window):], s)
	return h.add(s.seconds)
}

// addSafepoint records a safepoint in place of the GC pauses that happened inside it.
// Those outside it stay, because safepoints may be logged for only part of a file.
func (h *hotspotParser) addSafepoint(j *jvm, at, seconds float64) error {
	const slack = 0.1
	h.stops++
	j.safepoint = stop{at: at, seconds: seconds}
	claimed := 0.0
	for i, s := range slices.Backward(j.recent) {
		inside := !(s.at < at-seconds-slack || s.at > at+slack) // true without timestamps
		if inside && fits(claimed+s.seconds, seconds) {
			claimed, j.safepoint.at = claimed+s.seconds, unknown
			h.drop(j, i)
		}
	}
	if !known(at) {
		j.recent = nil
	}
	return h.add(max(seconds, claimed))
}

// dropped marks an entry of tally.lengths that another one includes.
const dropped = -1

func (h *hotspotParser) drop(j *jvm, i int) {
	h.lengths[j.recent[i].index] = dropped
	j.recent = slices.Delete(j.recent, i, i+1)
}

func (h *hotspotParser) finish() *tally {
	for _, j := range h.jvms {
		h.abandon(j)
	}
	h.lengths = slices.DeleteFunc(h.lengths, func(d time.Duration) bool { return d == dropped })
	switch {
	case h.records == 0 || h.stops > 0:
	case len(h.lengths) == 0:
		h.note("the log has no pauses at all; record them with -Xlog:gc*,safepoint")
	default:
		h.note("the log has stalls but no stop-the-world pauses; record those with -Xlog:gc*,safepoint")
	}
	return &h.tally
}
