package secret

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

// commonWords are passwords of test servers that are also words of commands and of holdfast's own
// sentences. Hiding them everywhere would damage those, and so give the password away.
var commonWords = strings.Fields(`acquire application bash check client cluster command connect connection curl data database default
	error example exit exits failed fault file holdfast http https invariant java lease local localhost lock locks mariadb master mysql
	name node once open pass passed password php plan postgres postgresql primary printed program psql python python3 real redis refused
	release replica request root ruby script seed sentinel server service setup sqlite sqlite3 status test testing tests time topology
	twice unknown unlock user valkey virtual with worker workers`)

// isCommon reports whether a password is hidden only where its position shows that it is one.
func isCommon(password string) bool {
	return slices.Contains(commonWords, strings.ToLower(password)) || len(password) < minKnown && all(password, isDigit)
}

// maxWord is the length up to which a password may be a part of a longer word by chance.
const maxWord = 8

func all(s string, match func(rune) bool) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return !match(r) })
}

func isDigit(r rune) bool  { return r >= '0' && r <= '9' }
func isLetter(r rune) bool { return r|0x20 >= 'a' && r|0x20 <= 'z' }

var (
	restOfSourceFile = regexp.MustCompile(`^[\w./-]*\.(?:py|[cm]?[jt]s|jar|java|kt|go|rs|rb|php|sh|sql|lua|ya?ml)\b`)
	restOfScheme     = regexp.MustCompile(`^[\w+]*://`)
	startOfFlag      = regexp.MustCompile(`(?:^|\s)--(?:[a-z]+-)*$`)
	// plainName has no digits and no capitals inside, as a generated secret would.
	plainName = regexp.MustCompile(`^[A-Za-z][a-z_-]*$`)
)

// maxContext is how much text on each side of a match is looked at.
const maxContext = 100

// isCoincidence reports whether the text at s is something else that is spelled like a password:
// a part of a longer word or number, of a source file's name, of a flag or of a URL's scheme.
func isCoincidence(text string, s Span) bool {
	password := text[s.Start:s.End]
	before, after := text[max(0, s.Start-maxContext):s.Start], text[s.End:min(len(text), s.End+maxContext)]
	inWord := func(class func(rune) bool) bool {
		continues := before != "" && class(rune(before[len(before)-1])) || after != "" && class(rune(after[0]))
		return continues && len(password) <= maxWord && all(password, class)
	}
	if !plainName.MatchString(password) {
		return inWord(isDigit)
	}
	return inWord(isLetter) || restOfSourceFile.MatchString(after) || restOfScheme.MatchString(after) || startOfFlag.MatchString(before)
}

// occurrences returns where text has one of the passwords, also with the escapes of URLs and of
// string literals, with those escaped once more, and within Base64 and hexadecimal data.
func occurrences(text string, passwords []string) []Span {
	if len(passwords) == 0 {
		return nil
	}
	const maxEscapes = 2
	return unescaped{text: text}.search(passwords, maxEscapes)
}

// unescaped is a text whose escapes have been replaced.
type unescaped struct {
	text string
	// origins has the original position of each byte and of the end. It is nil for the original.
	origins []int
}

func (u unescaped) origin(i int) int {
	if u.origins == nil {
		return i
	}
	return u.origins[i]
}

// search returns the original positions of the passwords, under up to depth more levels of escapes.
func (u unescaped) search(passwords []string, depth int) (found []Span) {
	spaced := strings.ReplaceAll(u.text, "+", " ") // a form encodes a space as a plus sign
	for _, password := range passwords {
		password = strings.ReplaceAll(password, "+", " ")
		found = append(found, u.find(spaced, password)...)
		found = append(found, u.findTruncated(spaced, password)...)
	}
	found = append(found, u.searchEncoded(passwords, depth)...)
	if depth == 0 {
		return found
	}
	// Each kind is also replaced alone, because a password may contain what looks like the other.
	for _, markers := range []string{`%`, `\`, `%\`} {
		if all(markers, func(r rune) bool { return strings.ContainsRune(u.text, r) }) {
			found = append(found, u.unescape(markers).search(passwords, depth-1)...)
		}
	}
	return found
}

// searchEncoded is like search, for the encoded data in the text.
func (u unescaped) searchEncoded(passwords []string, depth int) (found []Span) {
	shortest := slices.MinFunc(passwords, func(a, b string) int { return len(a) - len(b) })
	hasSecret := func(decoded string) bool { return len(unescaped{text: decoded}.search(passwords, depth)) > 0 }
	for _, e := range encodings {
		for _, s := range e.find(u.text, max(len(shortest), minKnown), hasSecret) {
			found = append(found, Span{u.origin(s.Start), u.origin(s.End)})
		}
	}
	return found
}

// find returns the original positions of a password in spaced, which has the length of the text.
func (u unescaped) find(spaced, password string) (found []Span) {
	for at := 0; ; {
		i := strings.Index(spaced[at:], password)
		if i < 0 {
			return found
		}
		s := Span{at + i, at + i + len(password)}
		if !isCoincidence(u.text, s) {
			found = append(found, Span{u.origin(s.Start), u.origin(s.End)})
		}
		at = s.End
	}
}

// findTruncated is like find, for the parts of a password that an ellipsis cuts off. Databases quote a statement so.
func (u unescaped) findTruncated(spaced, password string) (found []Span) {
	const ellipsis = "..."
	if mayBeName.MatchString(password) {
		return nil
	}
	for at := 0; ; {
		i := strings.Index(spaced[at:], ellipsis)
		if i < 0 {
			return found
		}
		start, end := at+i, at+i+len(ellipsis)
		if n := overlap(spaced[:start], password); n > 0 {
			found = append(found, Span{u.origin(start - n), u.origin(start)})
		}
		if n := overlap(password, spaced[end:]); n > 0 {
			found = append(found, Span{u.origin(end), u.origin(end + n)})
		}
		at = end
	}
}

// overlap returns the length of the longest end of a with which b begins, or 0 if that is shorter than [minKnown].
func overlap(a, b string) int {
	for n := min(len(a), len(b)); n >= minKnown; n-- {
		if a[len(a)-n:] == b[:n] {
			return n
		}
	}
	return 0
}

// unescape replaces the escapes that begin with one of the markers.
func (u unescaped) unescape(markers string) unescaped {
	var text strings.Builder
	var origins []int
	for i := 0; i < len(u.text); {
		value, size := u.text[i:i+1], 1
		if strings.Contains(markers, value) {
			value, size = unescapeFirst(u.text[i:])
		}
		text.WriteString(value)
		for range len(value) {
			origins = append(origins, u.origin(i))
		}
		i += size
	}
	return unescaped{text.String(), append(origins, u.origin(len(u.text)))}
}

// surrogatePair matches how JSON escapes a character above U+FFFF.
var surrogatePair = regexp.MustCompile(`^(?i:\\ud[89ab][0-9a-f]{2}\\ud[c-f][0-9a-f]{2})`)

const pairLength = len(`\ud83d\udd11`)

// unescapeFirst returns what the first byte or escape of s stands for, and its length.
func unescapeFirst(s string) (value string, size int) {
	switch {
	case s[0] == '%' && len(s) >= 3:
		if b, err := strconv.ParseUint(s[1:3], 16, 8); err == nil {
			return string([]byte{byte(b)}), 3
		}
	case s[0] == '\\' && len(s) >= 2 && strings.IndexByte(`"'/`, s[1]) >= 0:
		return s[1:2], 2
	case surrogatePair.MatchString(s[:min(len(s), pairLength)]):
		high, _ := strconv.ParseUint(s[2:6], 16, 16) // the pattern allows only hexadecimal digits
		low, _ := strconv.ParseUint(s[8:pairLength], 16, 16)
		return string(utf16.DecodeRune(rune(high), rune(low))), pairLength
	case s[0] == '\\':
		r, multibyte, rest, err := strconv.UnquoteChar(s, 0)
		if err == nil && multibyte {
			return string(r), len(s) - len(rest)
		}
		if err == nil {
			return string([]byte{byte(r)}), len(s) - len(rest)
		}
	}
	return s[:1], 1
}
