package secret

import (
	"regexp"
	"slices"
	"strings"
)

var (
	identifier = regexp.MustCompile(`[A-Za-z_][\w-]*`)
	// beforeValue matches what stands between a name and its value: in an assignment with or without a type, in a
	// comparison, in a map, in a call, or between two arguments.
	beforeValue = regexp.MustCompile(
		`^(?:["']\s*,|["']?\]?(?:[ \t]*:?[ \t]*[\w.\[\]&|]+[ \t]*=|[ \t]*[:=!]=*>?|\())\s*`)
	// literal matches a string or a long number at the start of a text. Its group is the content.
	literal = regexp.MustCompile(`^(?s:"""(.*?)"""|'''(.*?)'''|` + "`([^`]*)`" + `)` +
		`|^"((?:[^"\\\n]|\\.)*)"|^'((?:[^'\\\n]|\\.)*)'|^(\d{4,})\b`)
	// longWord matches what may be a key, a hash or a line of a certificate.
	longWord = regexp.MustCompile(`[A-Za-z0-9+/_=-]{20,}`)
	// loginCall matches the functions that take a password.
	loginCall = regexp.MustCompile(`(?i)(?:login|authenticate|auth|getconnection)$`)
)

// maxExpression is how many bytes after a name are searched for its value.
const maxExpression = 8 << 10

// HideInSource replaces the secrets that a program's source code may have with [Word]: the literals that are given
// to a name like a secret's, and long words that look generated. It keeps the line breaks. Pass each line through
// [Redactor.Redact] too.
func HideInSource(code string) string {
	var found []Span
	for _, m := range identifier.FindAllStringIndex(code, -1) {
		found = append(found, secretsGivenTo(code[:min(len(code), m[1]+maxExpression)], Span{m[0], m[1]})...)
	}
	for _, m := range longWord.FindAllStringIndex(code, -1) {
		if word := code[m[0]:m[1]]; strings.ContainsFunc(word, isDigit) && countGenerated(word) >= minGeneratedInKey {
			found = append(found, Span{m[0], m[1]})
		}
	}
	return replace(code, splitAtLines(code, merge(found)), Word)
}

// secretsGivenTo returns the secrets in the value that follows a name.
func secretsGivenTo(code string, at Span) []Span {
	name, opening := code[at.Start:at.End], beforeValue.FindString(code[at.End:])
	if opening == "" {
		return nil
	}
	isSecret := IsName(name) || loginCall.MatchString(name)
	mayBeSecret := keyName.MatchString(words(name)) || endpointName.MatchString(words(name))
	if !isSecret && !mayBeSecret {
		return nil
	}
	return slices.DeleteFunc(literalsOf(code, at.End+len(opening), opening), func(s Span) bool {
		return !isSecret && len(secretsOf(name, code[s.Start:s.End])) == 0
	})
}

// literalsOf returns the contents of the literals in the expression that begins at start. opening is the text
// before it, which may have opened the arguments of a call.
func literalsOf(code string, start int, opening string) (found []Span) {
	depth, last := strings.Count(opening, "("), byte('=')
	isCall := depth > 0
	for i := start; i < len(code); i++ {
		if m := literal.FindStringSubmatchIndex(code[i:]); m != nil {
			for group := 2; group < len(m); group += 2 {
				if m[group] >= 0 {
					found = append(found, Span{i + m[group], i + m[group+1]})
				}
			}
			i, last = i+m[1]-1, '"'
			continue
		}
		c := code[i]
		if strings.IndexByte("([{", c) >= 0 {
			depth++
		} else if strings.IndexByte(")]}", c) >= 0 {
			depth--
		}
		endsLine := c == '\n' && strings.IndexByte(`=+|?\`, last) < 0
		if depth < 0 || (depth == 0 && (isCall || endsLine || c == ',' || c == ';')) {
			break
		}
		if c > ' ' {
			last = c
		}
	}
	return found
}

// splitAtLines returns the parts of the spans that are within one line, and not empty.
func splitAtLines(text string, spans []Span) (parts []Span) {
	for _, s := range spans {
		start := s.Start
		for line := range strings.SplitSeq(text[s.Start:s.End], "\n") {
			if line != "" {
				parts = append(parts, Span{start, start + len(line)})
			}
			start += len(line) + 1
		}
	}
	return parts
}
