package pauses

import (
	"regexp"
	"strings"
)

// v8Parser reads the output of node --trace-gc and --trace-gc-nvp. Each worker thread is
// an isolate with its own heap and clock, and counts as a process:
//
//	[14947:0x17e4d6a0]      219 ms: Scavenge 3.9 (4.0) -> 3.1 (5.0) MB, 6.15 / 0.00 ms  (average mu ...
//
// The names of the collections change between releases, so lines are matched by shape.
type v8Parser struct {
	tally
	last    map[string]float64 // uptime of each isolate
	crashed map[string]bool    // sources that are printing an out-of-memory report
}

var (
	v8Head  = regexp.MustCompile(`\[(\d+:(?:0x)?[0-9a-fA-F]+)(?::\d+)?\] +(\d+) ms: `)
	v8Pause = regexp.MustCompile(`MB,(?:.*? )?(\d[\d.]*) / [\d.]+ ms|\bpause(?:=|": ?)(\d[\d.]*)`)
	v8Kind  = regexp.MustCompile(`^(?:Scav|Mark|Minor|Major|Incremental M)|\) -> \d`)
)

func (v *v8Parser) parse(l line) (bool, error) {
	if !strings.Contains(l.text, " ms: ") {
		if strings.Contains(l.text, "<--- Last few GCs") {
			v.crashed[l.source] = true
		}
		return false, nil
	}
	at := v8Head.FindStringSubmatchIndex(l.text)
	if at == nil {
		return false, nil
	}
	isolate, uptime, text := l.source+" "+l.text[at[2]:at[3]], decimal(l.text[at[4]:at[5]])/1e3, l.text[at[1]:]
	m := v8Pause.FindStringSubmatch(text)
	if m == nil || !known(decimal(m[1]+m[2])) {
		damaged := v8Kind.MatchString(text)
		if damaged {
			v.skip(l.number)
		}
		return damaged, nil
	}
	v.records++
	if last, seen := v.last[isolate]; seen && v.crashed[l.source] && uptime <= last {
		v.crashed[l.source] = uptime < last
		return true, nil // the report repeats the last collections
	}
	v.last[isolate], v.crashed[l.source] = uptime, false
	v.timeline(isolate).add(point{uptime: uptime, wall: l.wall, start: uptime < startup})
	return true, v.add(decimal(m[1]+m[2]) / 1e3)
}

func (v *v8Parser) finish() *tally { return &v.tally }
