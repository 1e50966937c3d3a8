package scenarios

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
)

// lineWidth is the width up to which a map or a list is written on one line, as in the built-in files.
const lineWidth = 110

// writeMap writes a map in block style. first is the indentation of its first key, which may have the
// dash of a list item.
func (e *encoder) writeMap(out *strings.Builder, first, indent string, items yaml.MapSlice) {
	for _, item := range items {
		key := first + e.flow(item.Key) + ":"
		first = indent
		line := key + " " + e.flow(item.Value)
		nested, isMap := item.Value.(yaml.MapSlice)
		list, isList := item.Value.([]any)
		switch fits := len(line) <= lineWidth && item.Key != "nemesis"; {
		case isMap && !fits:
			fmt.Fprintln(out, key)
			e.writeMap(out, indent+"  ", indent+"  ", nested)
		case isList && !fits:
			fmt.Fprintln(out, key)
			e.writeList(out, indent+"  ", list)
		case isMap, isList:
			fmt.Fprintln(out, line)
		default:
			fmt.Fprintln(out, key, e.scalar(item.Value))
		}
	}
}

func (e *encoder) writeList(out *strings.Builder, indent string, list []any) {
	for _, element := range list {
		if items, isMap := element.(yaml.MapSlice); isMap && len(items) > 0 {
			e.writeMap(out, indent+"- ", indent+"  ", items)
		} else {
			fmt.Fprintln(out, indent+"-", e.flow(element))
		}
	}
}

// flow returns a value in flow style.
func (e *encoder) flow(value any) string {
	var parts []string
	switch v := value.(type) {
	case yaml.MapSlice:
		for _, item := range v {
			parts = append(parts, e.flow(item.Key)+": "+e.flow(item.Value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case []any:
		for _, element := range v {
			parts = append(parts, e.flow(element))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case string:
		if strings.ContainsAny(v, ",:?[]{}") { // these end a plain scalar only in flow style
			return strconv.Quote(v)
		}
	}
	return e.scalar(value)
}

// scalar returns a scalar on one line.
func (e *encoder) scalar(value any) string {
	isControl := func(r rune) bool { return !unicode.IsPrint(r) }
	if s, isString := value.(string); isString && utf8.ValidString(s) && slices.ContainsFunc([]rune(s), isControl) {
		return strconv.Quote(s)
	}
	text, err := yaml.Marshal(value)
	if err != nil {
		e.fail("%w", err)
	}
	return strings.TrimSuffix(string(text), "\n")
}
