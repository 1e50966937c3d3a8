package scenarios

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// mapping is a map whose keys have an order.
type mapping []entry

type entry struct {
	key   string
	value any
}

// lineWidth is the width up to which a map or a list is written on one line, as in the built-in files.
const lineWidth = 110

// writeMap writes a map in block style. first is the indentation of its first key, which may have the
// dash of a list item.
func writeMap(out *strings.Builder, first, indent string, items mapping) {
	for _, item := range items {
		key := first + flow(item.key) + ":"
		first = indent
		line := key + " " + flow(item.value)
		nested, isMap := item.value.(mapping)
		list, isList := item.value.([]any)
		switch fits := len(line) <= lineWidth && item.key != "nemesis"; {
		case isMap && !fits:
			fmt.Fprintln(out, key)
			writeMap(out, indent+"  ", indent+"  ", nested)
		case isList && !fits:
			fmt.Fprintln(out, key)
			writeList(out, indent+"  ", list)
		case isMap, isList:
			fmt.Fprintln(out, line)
		default:
			fmt.Fprintln(out, key, scalar(item.value))
		}
	}
}

func writeList(out *strings.Builder, indent string, list []any) {
	for _, element := range list {
		if items, isMap := element.(mapping); isMap && len(items) > 0 {
			writeMap(out, indent+"- ", indent+"  ", items)
		} else {
			fmt.Fprintln(out, indent+"-", flow(element))
		}
	}
}

// flow returns a value in flow style.
func flow(value any) string {
	var parts []string
	switch v := value.(type) {
	case mapping:
		for _, item := range v {
			parts = append(parts, flow(item.key)+": "+flow(item.value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case []any:
		for _, element := range v {
			parts = append(parts, flow(element))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case string:
		if strings.ContainsAny(v, ",:?[]{}") { // these end a plain scalar only in flow style
			return strconv.Quote(v)
		}
	}
	return scalar(value)
}

// scalar returns a scalar on one line. Saved plans are named by their content, so the result must never change, as a
// library's may.
func scalar(value any) string {
	switch v := value.(type) {
	case string:
		if needsQuotes(v) {
			return strconv.Quote(v)
		}
	case float64:
		text := strconv.FormatFloat(v, 'g', -1, 64)
		if v == math.Trunc(v) && !strings.Contains(text, "e") {
			text += ".0"
		}
		return text
	}
	return fmt.Sprint(value)
}

var (
	keywords = strings.Fields(`~ - null Null NULL true True TRUE false False FALSE
		y Y yes Yes YES n N no No NO on On ON off Off OFF`)
	// indicator matches the characters that have a meaning in YAML at their place.
	indicator = regexp.MustCompile(`^[*&\[\]{},!|>%'"@ \x60]|[: ]$|[#\\]|[:-] `)
	number    = regexp.MustCompile(
		`^\+?-?(0x[[:xdigit:]]+|0o[0-7]+|0b[01]+|0[0-7]*|[1-9]\d*|(\d+\.\d*|\.\d+)([eE][+-]?\d+)?)$`)
	timeLayouts = []string{time.RFC3339, "2006-01-02t15:04:05Z07:00", time.DateTime, time.DateOnly, "15:4"}
)

// needsQuotes reports whether a YAML parser could take s for anything but that text.
func needsQuotes(s string) bool {
	if s == "" || slices.Contains(keywords, s) || indicator.MatchString(s) {
		return true
	}
	isNumber := s[0] != '_' && number.MatchString(strings.ReplaceAll(s, "_", ""))
	hasControl := strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
	return isNumber || hasControl || slices.ContainsFunc(timeLayouts, func(layout string) bool {
		_, err := time.Parse(layout, s)
		return err == nil
	})
}
