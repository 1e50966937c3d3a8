package format

import (
	"regexp"
	"strings"
	"unicode"
)

// markup matches a tag of HTML, and the elements that have no text for a reader. Both may be cut short.
var markup = regexp.MustCompile(`(?is)<(style|script)\b.*?(</(style|script)>|$)|<[^>]*(>|$)`)

// Body returns the start of an HTTP body as one line. Of a page it keeps only the text.
func Body(body string) string {
	const maxLength = 160
	if strings.HasPrefix(strings.TrimSpace(body), "<") {
		body = markup.ReplaceAllString(body, " ")
	}
	line := Shorten(strings.Join(strings.Fields(body), " "), maxLength)
	if strings.ContainsFunc(line, unicode.IsControl) {
		return "(a body that is not text)"
	}
	return line
}
