package wire

import (
	"iter"
	"slices"
	"strings"
	"unicode/utf8"
)

// dialect has the rules by which a server reads SQL.
type dialect struct {
	mysql bool
	// backslashes is true if a backslash escapes the next character of an ordinary string.
	backslashes bool
	// ansiQuotes is true if MySQL is known to take a text in double quotes for a name.
	ansiQuotes bool
	charset    charset
}

// charset is a family of character sets. In all but the first, the second byte of a character may be that of a
// backslash or a backtick.
type charset int

const (
	asciiSafe charset = iota
	shiftJIS
	gbk
	big5
)

// charsetNames has the names of both servers, and mysqlCollations has the IDs that a client may give in its login.
var (
	charsetNames = map[string]charset{
		"SJIS": shiftJIS, "CP932": shiftJIS, "SHIFT_JIS_2004": shiftJIS,
		"GBK": gbk, "GB18030": gbk, "JOHAB": gbk, "BIG5": big5,
	}
	mysqlCollations = map[uint64]charset{
		13: shiftJIS, 88: shiftJIS, 95: shiftJIS, 96: shiftJIS,
		28: gbk, 87: gbk, 248: gbk, 249: gbk, 250: gbk, 1: big5, 84: big5,
	}
)

// isPair reports whether a text begins with a character of two bytes whose second byte may look like ASCII.
func (c charset) isPair(s string) bool {
	const lowestSecond = 0x40
	if c == asciiSafe || len(s) < 2 || s[1] < lowestSecond {
		return false
	}
	switch first := s[0]; c {
	case shiftJIS: // the bytes in between are characters by themselves
		return (first >= 0x81 && first <= 0x9f) || (first >= 0xe0 && first <= 0xfc)
	case big5:
		return first >= 0xa1 && first <= 0xf9
	default:
		return first >= 0x81 && first <= 0xfe
	}
}

// followCharset notes the character set that a statement of MySQL selects. No reply reports that.
func (d *dialect) followCharset(st *statement, t token) {
	previous, before := st.recent[0], st.recent[1]
	isShorthand := previous.is("NAMES") || previous.is("CHARSET") || (previous.is("SET") && before.is("CHARACTER"))
	isAssignment := previous.is("=") && before.is("CHARACTER_SET_CLIENT")
	if !d.mysql || st.verb != "SET" || !(isShorthand || isAssignment) {
		return
	}
	name := t.key
	if t.kind == literal {
		name = strings.ToUpper(unquote(t.text))
	}
	d.charset = charsetNames[name]
}

// mayChangeQuoting reports whether a token names a setting that decides where a string ends.
func mayChangeQuoting(t token) bool {
	return t.key == "SQL_MODE" || t.key == "STANDARD_CONFORMING_STRINGS"
}

// certainLength returns how much of a text has the same tokens by all rules that the server may have. After that, what
// looks like a name may be part of a string. isUnsettled is true if the rules for quotes may have just changed.
//
// A session can get another character set unseen, as from a variable. So that is always in doubt, unless the text is
// UTF-8 and nothing has announced anything else.
func (d dialect) certainLength(text string, isUnsettled bool) int {
	rules := []dialect{d}
	if d.charset != asciiSafe || !utf8.ValidString(text) {
		for c := asciiSafe; c <= big5; c++ {
			rules = append(rules, dialect{d.mysql, d.backslashes, d.ansiQuotes, c})
		}
	}
	if isUnsettled {
		for _, r := range slices.Clone(rules) {
			rules = append(rules, dialect{r.mysql, !r.backslashes, false, r.charset})
			rules = append(rules, dialect{r.mysql, r.backslashes, false, r.charset})
		}
	}
	for _, other := range rules {
		if other != d {
			text = text[:commonLength(d.tokens(text), other.tokens(text), len(text))]
		}
	}
	return len(text)
}

// commonLength returns the offset of the first token that two readings of a text do not have in common.
func commonLength(first, second iter.Seq[token], whole int) int {
	next, stop := iter.Pull(second)
	defer stop()
	for t := range first {
		if other, _ := next(); other != t {
			return t.offset
		}
	}
	return whole
}
