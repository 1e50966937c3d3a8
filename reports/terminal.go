package reports

import (
	"strings"
	"unicode"
)

// The ANSI colors of reports. Each has one meaning.
const (
	red    = "31" // failure
	green  = "32" // success
	yellow = "33" // warning
	bold   = "1"
)

// colorizer adds ANSI colors to text if on is set.
type colorizer struct{ on bool }

func (k colorizer) paint(code, s string) string {
	if !k.on || s == "" {
		return s
	}
	return "\x1b[" + code + "m" + s + "\x1b[0m"
}

// markColour returns the color of a mark in a client's lane.
func markColour(r rune, alarm bool) string {
	switch {
	case alarm || strings.ContainsRune("#!*X^", r):
		return red
	case strings.ContainsRune("pP~", r):
		return yellow
	case r == '=':
		return green
	case r == 'W':
		return bold
	}
	return ""
}

// lane formats a lane with its label and colors.
func (k colorizer) lane(l *lane, gutter int) string {
	plain := row(l.label, l.cells, gutter)
	if !k.on {
		return plain
	}
	runes := []rune(plain)
	var b strings.Builder
	b.WriteString(string(runes[:min(gutter, len(runes))]))
	for i := gutter; i < len(runes); {
		j, code := i, markColour(runes[i], l.alarm)
		for j < len(runes) && markColour(runes[j], l.alarm) == code {
			j++
		}
		if s := string(runes[i:j]); code == "" {
			b.WriteString(s)
		} else {
			b.WriteString(k.paint(code, s))
		}
		i = j
	}
	return b.String()
}

// Printable returns s as one line without control characters, so that text from a history cannot
// control the reader's terminal.
func Printable(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return ' '
		case !unicode.IsPrint(r):
			return '?'
		}
		return r
	}, escapeInlineCommands(s))
}

// InLine is like [Printable], but joins lines with semicolons, as suits joined errors.
func InLine(s string) string {
	return Printable(strings.Join(strings.FieldsFunc(s, func(r rune) bool { return r == '\n' }), "; "))
}

// Indented is like [Printable], but keeps the lines and indents them.
func Indented(text, indent string) (lines []string) {
	for line := range strings.Lines(text) {
		lines = append(lines, inert(indent+Printable(strings.TrimRight(line, "\r\n"))))
	}
	return lines
}

// Wrap breaks text into printable lines of at most width columns, and indents all but the first.
func Wrap(text string, width int, indent string) []string { return wrap(text, width, indent) }

// wrap breaks text into lines of at most width, the later ones indented. A
// word that is longer than a line stands alone, unbroken, so that commands and
// paths can be copied.
func wrap(text string, width int, indent string) []string {
	return list(strings.Fields(Printable(text)), " ", width, indent)
}

// list joins items into lines of at most width.
func list(items []string, sep string, width int, indent ...string) []string {
	in := strings.Join(indent, "")
	var lines []string
	line := ""
	for _, item := range items {
		switch {
		case line == "":
			line = inert(item)
		case len([]rune(line))+len(sep)+len([]rune(item)) > width:
			lines = append(lines, line)
			line = inert(in + item)
		default:
			line += sep + item
		}
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}
