package textcase

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// step is one line of a run.
type step struct {
	// text is the whole line, for errors.
	text string
	at   time.Duration
	// worker is 0 for the setup and for a server.
	worker int
	// what is the first column after the worker.
	what string
	// line is the source line.
	line       string
	effects    []effect
	rows       []rowChange
	attributes map[string]string
}

// property is a line of the form "name: value".
type property struct{ name, value string }

// section is a run, or the beginning of a program.
type section struct {
	name       string
	properties []property
	steps      []step
}

var (
	propertyLine = regexp.MustCompile(`^([a-z][a-z-]*): (.*)$`)
	stepLine     = regexp.MustCompile(`^(-?\d+(?:\.\d+)?) +(w[1-9]\d?|setup|redis) +(\S.*)$`)
	columnGap    = regexp.MustCompile(`  +`)
	sourceLine   = regexp.MustCompile(`^[^=]+:\d+$`)

	attributeNames = []string{
		"answered", "checked", "conn", "fields", "issued", "server", "stub", "thread", "transaction", "with",
	}
)

// parseSections splits a text at the lines that begin with "--". The first section has no name.
func parseSections(text string) ([]section, error) {
	sections := []section{{}}
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		current := &sections[len(sections)-1]
		switch m := propertyLine.FindStringSubmatch(line); {
		case line == "", strings.HasPrefix(line, "#"):
		case strings.HasPrefix(line, "-- "):
			sections = append(sections, section{name: line[len("-- "):]})
		case m != nil:
			current.properties = append(current.properties, property{m[1], m[2]})
		default:
			s, err := parseStep(line)
			if err != nil {
				return nil, fmt.Errorf("%q: %w", line, err)
			}
			if n := len(current.steps); n > 0 && s.at < current.steps[n-1].at {
				return nil, fmt.Errorf("%q is earlier than the line before it", line)
			}
			current.steps = append(current.steps, s)
		}
	}
	return sections, nil
}

func parseStep(line string) (s step, err error) {
	m := stepLine.FindStringSubmatch(line)
	if m == nil {
		return s, fmt.Errorf("want a property, or a step such as %q", "0.001 w1 GET seat -> nil")
	}
	columns := columnGap.Split(m[3], -1)
	s = step{text: line, what: columns[0], attributes: map[string]string{}}
	if s.at, err = parseTime(m[1]); err != nil {
		return s, err
	}
	s.worker, _ = strconv.Atoi(m[2][1:]) // the setup and a server have no number
	for _, column := range columns[1:] {
		name, value, _ := strings.Cut(column, "=")
		switch {
		case strings.HasPrefix(column, "# "):
			return s, nil
		case rowColumn.MatchString(column):
			s.rows = append(s.rows, parseRowChange(column))
		case strings.HasPrefix(column, "=> "):
			e, err := parseEffect(column)
			if err != nil {
				return s, err
			}
			s.effects = append(s.effects, e)
		case sourceLine.MatchString(column):
			s.line = column
		case slices.Contains(attributeNames, name):
			s.attributes[name] = value
		default:
			return s, fmt.Errorf("%q is no source line, effect, attribute or comment", column)
		}
	}
	return s, nil
}

// parseTime reads a number of seconds.
func parseTime(seconds string) (time.Duration, error) { return time.ParseDuration(seconds + "s") }

// unquote returns a text that is in double quotes without them, and any other text as it is.
func unquote(text string) string {
	if plain, err := strconv.Unquote(text); err == nil && text[0] == '"' {
		return plain
	}
	return text
}

// field returns the field of a struct that a property names, or the zero value. Case and hyphens do not matter.
func field(pointer any, name string) reflect.Value {
	name = strings.ReplaceAll(name, "-", "")
	return reflect.ValueOf(pointer).Elem().FieldByNameFunc(func(f string) bool { return strings.EqualFold(f, name) })
}

// set assigns the property to a field of a struct. A value that is no text and no duration is JSON.
func (p property) set(pointer any) (err error) {
	f := field(pointer, p.name)
	if !f.CanSet() {
		return fmt.Errorf("%T has no property %q", pointer, p.name)
	}
	switch target := f.Addr().Interface().(type) {
	case *string:
		*target = unquote(p.value)
	case *time.Duration:
		*target, err = time.ParseDuration(p.value)
	default:
		err = json.Unmarshal([]byte(p.value), target)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", p.name, err)
	}
	return nil
}
