package secret

import (
	"encoding/base64"
	"encoding/hex"
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"
)

// encoding is a way to write bytes as text. Texts are decoded rather than secrets encoded, because a secret
// may stand anywhere in the encoded data, and may have escapes there.
type encoding struct {
	isSymbol func(rune) bool
	// A group of symbols stands for a whole number of bytes.
	symbols, bytes int
	decode         func(string) ([]byte, error)
}

var encodings = []encoding{
	{isSymbol: isBase64, symbols: 4, bytes: 3, decode: base64.RawStdEncoding.DecodeString},
	{isSymbol: isHex, symbols: 2, bytes: 1, decode: hex.DecodeString},
}

func isBase64(r rune) bool { return isLetter(r) || isDigit(r) || strings.ContainsRune("+/-_", r) }
func isHex(r rune) bool    { return isDigit(r) || r|0x20 >= 'a' && r|0x20 <= 'f' }

// standardForm undoes line wrapping, and turns the URL alphabet of Base64 into the standard one.
var standardForm = strings.NewReplacer("-", "+", "_", "/", "\r", "", "\n", "")

// find returns the runs of symbols that decode to at least minSize bytes for which hasSecret is true. A whole
// run is returned, because the symbols next to a secret have some of its bits.
func (e encoding) find(text string, minSize int, hasSecret func(decoded string) bool) (found []Span) {
	for run := range e.runs(text) {
		if (run.End-run.Start)*e.bytes < minSize*e.symbols {
			continue
		}
		symbols := standardForm.Replace(text[run.Start:run.End])
		for skip := range min(e.symbols, len(symbols)) { // other text may precede the data, as in "lock_"
			decoded, _ := e.decode(symbols[skip:]) // only an incomplete last byte can be wrong
			if hasSecret(string(decoded)) {
				padding := len(text[run.End:]) - len(strings.TrimLeft(text[run.End:], "="))
				found = append(found, Span{run.Start, run.End + padding})
				break
			}
		}
	}
	return found
}

// runs returns the longest sequences of symbols. A sequence continues after a line that an encoder has wrapped.
func (e encoding) runs(text string) iter.Seq[Span] {
	const minWrapped = 60
	return func(yield func(Span) bool) {
		var run Span
		for i := range len(text) {
			isWrap := (text[i] == '\r' || text[i] == '\n') && run.End-run.Start >= minWrapped && i-run.End < len("\r\n")
			switch {
			case e.isSymbol(rune(text[i])):
				run.End = i + 1
			case isWrap:
			case run.Start < run.End && !yield(run):
				return
			default:
				run = Span{i + 1, i + 1}
			}
		}
		if run.Start < run.End {
			yield(run)
		}
	}
}

// basicPassword returns the password in the credentials of HTTP basic authentication, and whether they are valid.
func basicPassword(credentials string) (password string, ok bool) {
	decoded, err := base64.StdEncoding.DecodeString(credentials)
	_, password, ok = strings.Cut(string(decoded), ":")
	return password, ok && err == nil && utf8.Valid(decoded) && all(string(decoded), unicode.IsPrint)
}
