package wire

import (
	"iter"
	"strings"
)

type tokenKind int

const (
	symbol tokenKind = iota
	word             // a keyword or a name
	quotedName
	literal // a string in any kind of quotes
	number
	parameter
)

type token struct {
	kind tokenKind
	text string
	// key is a word or a quoted name in upper case, or a symbol. It is empty for other tokens.
	key string
	// spaced is true if white space or a comment precedes it.
	spaced bool
	// offset is where it begins in the text.
	offset int
}

func (t token) end() int { return t.offset + len(t.text) }

// is reports whether the token is a keyword or a symbol.
func (t token) is(key string) bool { return t.key == key && t.kind != quotedName }

func (t token) isName() bool { return t.kind == word || t.kind == quotedName }

// tokens returns the tokens of text, without its comments. What is not closed extends to the end.
func (d dialect) tokens(text string) iter.Seq[token] {
	return func(yield func(token) bool) {
		spaced := false
		for rest := text; rest != ""; {
			if n := d.blankLength(rest); n > 0 {
				rest, spaced = rest[n:], true
				continue
			}
			kind, n := d.scan(rest)
			t := token{kind: kind, text: rest[:n], spaced: spaced, offset: len(text) - len(rest)}
			switch kind {
			case symbol, word:
				t.key = strings.ToUpper(t.text)
			case quotedName:
				t.key = strings.ToUpper(unquote(t.text))
			}
			if !yield(t) {
				return
			}
			rest, spaced = rest[n:], false
		}
	}
}

// blankLength returns the length of the white space or the comment at the start of s.
func (d dialect) blankLength(s string) int {
	switch {
	case s[0] <= ' ':
		return 1
	case d.mysql && s[0] == '#', strings.HasPrefix(s, "--") && (!d.mysql || len(s) == 2 || s[2] <= ' '):
		return lengthWhile(s, func(c byte) bool { return c != '\n' && (d.mysql || c != '\r') })
	case d.mysql && (strings.HasPrefix(s, "/*!") || strings.HasPrefix(s, "/*M!")): // the server executes its content
		n := strings.IndexByte(s, '!') + 1
		return n + lengthWhile(s[n:], isDigit)
	case d.mysql && strings.HasPrefix(s, "*/") && !strings.HasPrefix(s, "*/*"):
		return 2
	case strings.HasPrefix(s, "/*"):
		return d.commentLength(s)
	}
	return 0
}

func (d dialect) commentLength(s string) int {
	depth := 1
	for i := 2; i+1 < len(s); i++ {
		switch pair := s[i : i+2]; {
		case pair == "*/" && depth == 1:
			return i + 2
		case pair == "*/":
			depth--
			i++
		case pair == "/*" && !d.mysql:
			depth++
			i++
		}
	}
	return len(s)
}

// scan returns the kind and the length of the token at the start of s.
func (d dialect) scan(s string) (tokenKind, int) {
	switch c := s[0]; {
	case c == '\'', c == '"' && d.mysql && !d.ansiQuotes:
		return literal, d.quotedLength(s, d.backslashes)
	case c == '"', c == '`' && d.mysql:
		return quotedName, d.quotedLength(s, false)
	case !d.mysql && (strings.HasPrefix(s, "E'") || strings.HasPrefix(s, "e'")):
		return literal, 1 + d.quotedLength(s[1:], true)
	case c == '$' && !d.mysql:
		return scanDollar(s)
	case c == '?':
		return parameter, 1
	case isDigit(c):
		return number, lengthWhile(s, func(c byte) bool { return isLetter(c) || isDigit(c) || c == '.' })
	case isLetter(c):
		return word, d.wordLength(s)
	}
	return symbol, 1
}

func (d dialect) wordLength(s string) (n int) {
	for n < len(s) && (isLetter(s[n]) || isDigit(s[n]) || s[n] == '$') {
		if d.charset.isPair(s[n:]) {
			n++
		}
		n++
	}
	return n
}

// scanDollar scans a parameter such as $1, or a string such as $tag$text$tag$.
func scanDollar(s string) (tokenKind, int) {
	if n := lengthWhile(s[1:], isDigit); n > 0 {
		return parameter, 1 + n
	}
	n := 1 + lengthWhile(s[1:], func(c byte) bool { return isLetter(c) || isDigit(c) })
	if n == len(s) || s[n] != '$' {
		return symbol, 1
	}
	tag := s[:n+1]
	end := strings.Index(s[len(tag):], tag)
	if end < 0 {
		return literal, len(s)
	}
	return literal, end + 2*len(tag)
}

// quotedLength returns the length of the quoted text at the start of s. A doubled quote is part of it.
func (d dialect) quotedLength(s string, backslashes bool) int {
	for i := 1; i < len(s); i++ {
		switch {
		case d.charset.isPair(s[i:]), s[i] == '\\' && backslashes, s[i] == s[0] && i+1 < len(s) && s[i+1] == s[0]:
			i++
		case s[i] == s[0]:
			return i + 1
		}
	}
	return len(s)
}

// unquote returns the content of a quoted text. Of the escapes it knows those of quotes and white space.
func unquote(s string) string {
	quote := s[:1]
	if quote == "$" {
		quote = dollarTag(s)
	}
	content := strings.TrimSuffix(s[len(quote):], quote)
	if quote[0] == '$' || !strings.ContainsAny(content, quote+`\`) {
		return content
	}
	return strings.NewReplacer(quote+quote, quote, `\`+quote, quote, `\\`, `\`, `\n`, "\n", `\r`, "\r", `\t`, "\t").Replace(content)
}

// dollarTag returns the opening quote of a string such as $tag$text$tag$.
func dollarTag(s string) string { return s[:strings.IndexByte(s[1:], '$')+2] }

func lengthWhile(s string, match func(byte) bool) int {
	n := 0
	for n < len(s) && match(s[n]) {
		n++
	}
	return n
}

func isDigit(c byte) bool  { return c >= '0' && c <= '9' }
func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' || c == '_' || c >= 0x80 }
