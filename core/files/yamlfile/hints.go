package yamlfile

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"unicode"
)

// QuoteHint is the advice for text that YAML takes for a map, such as a command with an HTTP header.
const QuoteHint = `if the text contains ": ", put the whole value in quotes`

// withHint returns the message of a syntax error with its likely cause. It quotes nothing, because the line may have
// a secret.
func withHint(text string, e *Error) string {
	lines := strings.Split(text, "\n")
	if e.Line > len(lines) {
		return e.Message
	}
	line := lines[e.Line-1]
	hint := invisibleCause(line)
	// A line that is indented with such a space is a valid key, so the parser stumbles only over the next line.
	if e.Line > 1 && strings.IndexFunc(strings.TrimLeft(lines[e.Line-2], " "), isNonASCIISpace) == 0 {
		hint = cmp.Or(hint, "in the line before, "+invisibleCause(lines[e.Line-2]))
	}
	if hint = cmp.Or(hint, visibleCause(line, e.Message)); hint != "" {
		return e.Message + "; " + hint
	}
	return e.Message
}

func isNonASCIISpace(r rune) bool { return r != ' ' && r != '\t' && unicode.IsSpace(r) }

// invisibleCause describes whitespace in a line that editors do not show.
func invisibleCause(line string) string {
	for i, r := range []rune(line) {
		if isNonASCIISpace(r) {
			return fmt.Sprintf("column %d has a non-ASCII space, as in text copied from a web page: retype it", i+1)
		}
	}
	if strings.HasPrefix(strings.TrimLeft(line, " "), "\t") {
		return "the line is indented with a tab, and YAML requires spaces"
	}
	if strings.Contains(line, "\t") && strings.Contains(line, `"`) {
		return `if there is a tab between the double quotes, write it as \t`
	}
	return ""
}

var keyWithoutSpace = regexp.MustCompile(`^ *[\w-]+:[^\s/]`)

// visibleCause returns the remedy for a common typo, given the parser's message about its line.
func visibleCause(line, message string) string {
	isMisplaced := strings.Contains(message, "not allowed in this context")
	isSecondKey := isMisplaced && strings.HasPrefix(message, "mapping value")
	switch {
	case strings.Contains(message, "unknown escape character"):
		return "use single quotes, between which a backslash is an ordinary character"
	case keyWithoutSpace.MatchString(line):
		return "put a space after the colon"
	case isSecondKey && strings.Count(line, ": ") > 1:
		return QuoteHint
	case isSecondKey:
		return "check the indentation of the next line"
	case isMisplaced:
		return "check the indentation"
	}
	return ""
}
