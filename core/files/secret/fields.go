package secret

import (
	"regexp"
	"strings"
)

// Fragments of the patterns below.
const (
	fieldName  = `([A-Za-z][\w.-]*)`
	fieldValue = `(?:b?(?:` + quoted + `)|(\$\{\w+\}|[^\s"'\\&,;<>()\[\]{}=]+))`
	dataFlag   = `\s(?:-[a-zA-Z]*[dF]|--data[\w-]*|--form[\w-]*|--post-data)[ =]*\\?["']?`
)

// fieldSyntax is a way to write a field. The first group of its pattern is the name, and the last that matches is
// the value.
type fieldSyntax struct {
	// marks has characters of which each match has one.
	marks    string
	pattern  *regexp.Regexp
	isSecret func(name string) bool
}

var fieldSyntaxes = []fieldSyntax{
	// JSON, and printed dictionaries
	{`"'`, regexp.MustCompile(`["']` + fieldName + `\\?["'][ \t]*(?::|=>)[ \t]*` + fieldValue), isSecretField},
	// Forms and queries, also with nested names as in card[pin]
	{"=", regexp.MustCompile(fieldName + `(?:\]|%5D)?:?=` + fieldValue), isSecretField},
	// XML
	{"<", regexp.MustCompile(`<` + fieldName + `>([^<\n]+)<`), IsName},
	// The first field of a form in an HTTP client's command line, where a token is not a lock's
	{"=", regexp.MustCompile(dataFlag + fieldName + `=` + fieldValue), IsName},
	// YAML, and objects as node prints them. Most words before a colon are not fields.
	{" ", regexp.MustCompile(fieldName + `: +` + fieldValue), isShortCode},
}

// isSecretField is [IsName] without tokens, which locks have too, and without names such as "secret_file".
func isSecretField(name string) bool {
	return IsName(name) && !strings.HasSuffix(strings.ToLower(name), "token") && !propertyName.MatchString(words(name))
}

// findFields returns the values of the fields that are named like secrets.
func findFields(text string) (found []Span) {
	const minValue = 3 // a shorter value is a switch or a count, as in "pin": 1
	for _, syntax := range fieldSyntaxes {
		if !strings.ContainsAny(text, syntax.marks) {
			continue
		}
		for at := 0; ; {
			match := syntax.pattern.FindStringSubmatchIndex(text[at:])
			if match == nil {
				break
			}
			name, s := text[at+match[2]:at+match[3]], lastGroup(match)
			s = Span{at + s.Start, at + s.End}
			at += match[3] // the value of another field may have fields itself
			value := text[s.Start:s.End]
			if len(value) >= minValue && syntax.isSecret(name) && !notASecret.MatchString(value) {
				found = append(found, s)
			}
		}
	}
	return found
}

func lastGroup(match []int) Span {
	for match[len(match)-1] < 0 {
		match = match[:len(match)-2]
	}
	return Span{match[len(match)-2], match[len(match)-1]}
}

var basicCredentials = regexp.MustCompile(`(?i)\bbasic +([a-z0-9+/]+=*)`)

// findBasic returns the credentials of HTTP basic authentication, which a server may log without the header's name.
func findBasic(text string) (found []Span) {
	for _, match := range basicCredentials.FindAllStringSubmatchIndex(text, -1) {
		if _, ok := basicPassword(text[match[2]:match[3]]); ok {
			found = append(found, lastGroup(match))
		}
	}
	return found
}
