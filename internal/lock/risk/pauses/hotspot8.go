package pauses

import (
	"regexp"
	"strings"
)

// legacyState tracks a collection in the log format of JDK 8 and older:
//
//	2026-03-01T10:30:00.000+0000: 1800.000: [Full GC (Ergonomics) [PSYoungGen: ...] ..., 14.0000000 secs]
//
// Depending on the flags, a collection spans many lines and nests phases that have their
// own durations. Its pause is the duration before the bracket that closes it, or the
// real time in the [Times: ...] after it, which includes stalls such as a blocked log write.
type legacyState struct {
	depth  int     // open brackets
	opened int     // line on which the collection began
	began  float64 // its time
	// awaitsTimes is set while the [Times: ...] of the last recorded pause may follow.
	awaitsTimes bool
	// header is set between the header of a log file and its first timestamp.
	header bool
}

var (
	legacyStamps   = regexp.MustCompile(`(?:^|\s)(?:(\d{4}-\d\d-\d\dT[\d:.,]+(?:Z|[+-]\d{4})?): )?(?:(\d+[.,]\d{3}): )?(?:#\d+: )?(\[(?:Full GC|GC|CMS-concurrent|Pause |Concurrent )|Total time for which|Application time: )`)
	legacyPause    = regexp.MustCompile(`^\[(?:Full GC|Pause |GC(?: pause| remark| cleanup|--| *[(\[\d]))`)
	legacyDuration = regexp.MustCompile(`, (\d+[.,]\d+) (secs|ms)$`)
	legacyRealTime = regexp.MustCompile(`^\s*\[Times: [^\]]*real=(\d+[.,]\d+) secs`)
)

func (h *hotspotParser) legacy(l line) (bool, error) {
	label := l.source + " "
	if strings.HasPrefix(l.text, "CommandLine flags: ") {
		h.jvm(label).header = true
		h.records++
		return true, nil
	}
	j := h.jvms[label]
	if j != nil && strings.Contains(l.text, "CMS-concurrent") { // has times of its own
		j.awaitsTimes = false
	}
	var m []int
	if strings.Contains(l.text, "GC") || strings.Contains(l.text, " time") || strings.Contains(l.text, "oncurrent") || strings.Contains(l.text, "[Pause") {
		m = legacyStamps.FindStringSubmatchIndex(l.text)
	}
	if m == nil {
		return h.continued(j, l.text)
	}
	group := func(i int) string { return l.text[max(0, m[2*i]):max(0, m[2*i+1])] }
	text, d := l.text[m[6]:], decorations{point: point{wall: isoTime(group(1)), uptime: decimal(group(2))}}
	d.ownWall = known(d.wall)
	isPause, isSafepoint := legacyPause.MatchString(text), strings.HasPrefix(text, "Total time")
	stamped := known(d.wall) || known(d.uptime)
	// A collection can start a nested one, but not at the beginning of a line.
	nested := j != nil && j.depth > 0 && strings.Contains(l.text[:m[0]], "]")
	if nested || !stamped && !isSafepoint && (!isPause || strings.HasPrefix(text, "[Pause")) {
		return h.continued(j, l.text)
	}
	j = h.jvm(label)
	d.start, j.header = j.header, false
	at := h.mark(l, d)
	switch {
	case isPause:
		h.abandon(j)
		j.opened, j.began = l.number, at
		return true, h.scan(j, text)
	case isSafepoint:
		h.abandon(j)
		total := jvmStopped.FindStringSubmatch(text)
		if total == nil {
			h.skip(l.number)
			return true, nil
		}
		h.records++
		return true, h.addSafepoint(j, at, decimal(total[1]))
	}
	h.records++
	_, err := h.continued(j, l.text)
	return true, err
}

// continued handles a line that begins nothing but may belong to an open collection.
func (h *hotspotParser) continued(j *jvm, text string) (bool, error) {
	if j == nil {
		return false, nil
	}
	if j.depth == 0 {
		return j.opened > 0 && strings.HasPrefix(text, " ") && strings.HasPrefix(strings.TrimSpace(text), "["), h.realTime(j, text)
	}
	return true, h.scan(j, text)
}

// scan follows the brackets of a collection and records its pause when they close.
func (h *hotspotParser) scan(j *jvm, text string) error {
	const longestDuration = 40
	for i := range len(text) {
		switch text[i] {
		case '[':
			j.depth++
		case ']':
			j.depth--
			if j.depth > 0 {
				continue
			}
			m := legacyDuration.FindStringSubmatch(text[max(0, i-longestDuration):i])
			if m == nil {
				h.skip(j.opened)
				return nil
			}
			h.records++
			recorded := len(h.lengths)
			if err := h.addCollection(j, stop{at: j.began, seconds: decimal(m[1]) * units[m[2]]}); err != nil {
				return err
			}
			j.awaitsTimes = len(h.lengths) > recorded
			return h.realTime(j, text[i+1:])
		}
	}
	return nil
}

// realTime lengthens the last pause if text starts with a real time that exceeds it by
// more than rounding.
func (h *hotspotParser) realTime(j *jvm, text string) error {
	const resolution = 0.01
	if !j.awaitsTimes || len(j.recent) == 0 {
		return nil
	}
	m := legacyRealTime.FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	j.awaitsTimes = false
	last, seconds := &j.recent[len(j.recent)-1], decimal(m[1])
	if seconds <= last.seconds+2*resolution {
		return nil
	}
	// A safepoint is compared with the least that the pause can have lasted.
	h.lengths[last.index] = dropped
	last.seconds, last.index = seconds-resolution, len(h.lengths)
	return h.add(seconds)
}

// abandon ends the last collection, and gives up on it if it was never closed.
func (h *hotspotParser) abandon(j *jvm) {
	j.awaitsTimes = false
	if j.depth > 0 {
		h.skip(j.opened)
		j.depth = 0
	}
}
