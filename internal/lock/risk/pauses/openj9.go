package pauses

import (
	"errors"
	"regexp"
	"strings"
)

// openJ9Parser reads the XML of OpenJ9's -verbose:gc:
//
//	<exclusive-start id="1" timestamp="2026-03-01T10:00:00.000" intervalms="1000.000">
//	  <response-info timems="0.030" idlems="0.030" threads="0" />
//	</exclusive-start>
//	<exclusive-end id="9" timestamp="2026-03-01T10:00:00.020" durationms="20.000" />
//
// It scans for tags instead of decoding XML, because the log of a running process is not
// a complete document and may be mixed with other output.
type openJ9Parser struct {
	tally
	sources map[string]*openJ9State
}

type openJ9State struct {
	// response is how many seconds the threads took to stop for the current pause.
	response float64
}

// slowResponse is the time to stop the threads, in seconds, from which it is added to the
// pause. Below it, a pause keeps the duration that users see in the log.
const slowResponse = 0.01

var (
	openJ9Tag       = regexp.MustCompile(`<(verbosegc|initialized|exclusive-start|exclusive-end|response-info|quanta|time totalms)\b([^<>]*)`)
	openJ9Attribute = regexp.MustCompile(`(\w+)=["']([^"']*)["']`)
)

func (o *openJ9Parser) parse(l line) (bool, error) {
	if !strings.Contains(l.text, "<") {
		return false, nil
	}
	state := o.sources[l.source]
	for _, tag := range openJ9Tag.FindAllStringSubmatch(l.text, -1) {
		if state == nil {
			if tag[1] != "verbosegc" && !strings.HasPrefix(tag[1], "exclusive-") {
				continue
			}
			state = &openJ9State{}
			o.sources[l.source] = state
		}
		if err := o.element(l, state, tag[1], tag[2]); err != nil {
			return true, err
		}
	}
	return state != nil && strings.HasPrefix(strings.TrimSpace(l.text), "<"), nil
}

func (o *openJ9Parser) element(l line, state *openJ9State, name, attributes string) error {
	values := map[string]string{}
	for _, m := range openJ9Attribute.FindAllStringSubmatch(attributes, -1) {
		values[m[1]] = m[2]
	}
	o.timeline(l.source).add(point{uptime: unknown, wall: isoTime(values["timestamp"]), cycle: cycleOf(values["id"]), start: name == "initialized"})
	switch name {
	case "quanta", "time totalms":
		return errors.New("logs of the metronome policy and of IBM Java 6 and older are not supported; list the pauses in a CSV file")
	case "response-info":
		state.response = decimal(values["timems"]) / 1e3
	case "exclusive-end":
		seconds := decimal(values["durationms"]) / 1e3
		if state.response >= slowResponse {
			seconds += state.response
		}
		state.response = 0
		if !known(seconds) {
			o.skip(l.number)
			return nil
		}
		o.records++
		return o.add(seconds)
	case "verbosegc":
		o.records++
	}
	return nil
}

func (o *openJ9Parser) finish() *tally {
	if o.records > 0 && len(o.lengths) == 0 {
		o.note("the log has no pauses at all (no exclusive-end element)")
	}
	return &o.tally
}
