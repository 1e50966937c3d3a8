package wire

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	// maxText is the length at which a text is cut, and maxEnd how much of a phrase's end is kept then.
	maxText, maxEnd = 400, 100
	// maxValue is the length above which a phrase has only the size of a value.
	maxValue = 2048
	// endParts is how many of a long phrase's last parts are kept.
	endParts = 24
	ellipsis = " .. "
)

// Phrase is a description for reports. It keeps the words of the protocol apart from the
// application's data, in which secrets are looked for. Data is kept whole or not at all until
// then, since a part of a secret would not be recognized.
type Phrase struct {
	start, end []part
	size       int  // of start
	gap        bool // parts between start and end were dropped
}

type part struct {
	text string
	data bool
}

func (p *Phrase) own(text string) { p.add(part{text, false}) }

func (p *Phrase) data(text string) {
	if len(text) > maxValue {
		p.sizeOf(text)
		return
	}
	p.add(part{strings.Clone(text), true}) // it may be a slice of a large message
}

func (p *Phrase) sizeOf(value string) { p.own(fmt.Sprintf("<%d bytes>", len(value))) }

func (p *Phrase) add(next part) {
	if p.size < 2*maxText && !p.gap {
		p.start, p.size = append(p.start, next), p.size+max(len(next.text), 1)
		return
	}
	if len(p.end) == 2*endParts {
		p.end, p.gap = slices.Delete(p.end, 0, endParts), true
	}
	p.end = append(p.end, next)
}

func (p *Phrase) append(other Phrase) {
	for _, next := range other.start {
		p.add(next)
	}
	if other.gap {
		p.own(ellipsis)
	}
	for _, next := range other.end {
		p.add(next)
	}
}

// Render returns the phrase as one short line. It passes the application's data through redact
// before it cuts anything.
func (p Phrase) Render(redact func(string) string) string {
	text := join(p.start, redact)
	if p.gap {
		text += ellipsis
	}
	text = oneLine(text + join(p.end, redact))
	if len(text) <= maxText {
		return text
	}
	return truncate(text, maxText-maxEnd-len(ellipsis)) + ellipsis + strings.ToValidUTF8(text[len(text)-maxEnd:], "")
}

// join redacts adjacent data together, as in "password = 7".
func join(parts []part, redact func(string) string) string {
	var text, data strings.Builder
	for i, p := range parts {
		if !p.data {
			text.WriteString(p.text)
			continue
		}
		data.WriteString(p.text)
		if i+1 == len(parts) || !parts[i+1].data {
			text.WriteString(redact(data.String()))
			data.Reset()
		}
	}
	return text.String()
}

// printable returns the beginning of text on one line, without binary data.
func printable(text string) string {
	return truncate(oneLine(text[:min(len(text), 4*maxText)]), maxText)
}

// printableWords is printable for words that may be many or long.
func printableWords(words []string, separator string) string {
	var text strings.Builder
	for i, word := range words {
		if text.Len() > 4*maxText {
			break
		}
		if i > 0 {
			text.WriteString(separator)
		}
		text.WriteString(word[:min(len(word), 4*maxText)])
	}
	return printable(text.String())
}

func oneLine(text string) string {
	text = strings.Map(func(r rune) rune {
		if isBinary(r) {
			return '.'
		}
		return r
	}, text)
	return strings.Join(strings.Fields(text), " ")
}

func isBinary(r rune) bool {
	return r == utf8.RuneError || r < ' ' && !strings.ContainsRune("\t\r\n", r) || r == 0x7f
}

func truncate(text string, length int) string {
	return strings.ToValidUTF8(text[:min(len(text), length)], "")
}

// set returns the words of a list as a set.
func set(list string) map[string]bool {
	words := map[string]bool{}
	for word := range strings.FieldsSeq(list) {
		words[word] = true
	}
	return words
}
