// Package saved encodes a text in the ways that editors and tools save it, for testing file readers.
// Every variant must be read as the original text.
package saved

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// Variants returns the encodings of text, keyed by description.
func Variants(text string) map[string][]byte {
	const mark = "\ufeff"
	bare := strings.TrimRight(text, "\n")
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	return map[string][]byte{
		"byte-order mark":           []byte(mark + text),
		"CRLF":                      []byte(windows),
		"byte-order mark and CRLF":  []byte(mark + windows),
		"no last line end":          []byte(bare),
		"CRLF, no last line end":    []byte(strings.ReplaceAll(bare, "\n", "\r\n")),
		"an empty last line":        []byte(bare + "\n\n"),
		"spaces in an empty line":   []byte(bare + "\n  \n"),
		"UTF-16, little end first":  UTF16(mark+windows, binary.LittleEndian),
		"UTF-16, big end first":     UTF16(mark+text, binary.BigEndian),
		"gzip":                      Gzip([]byte(text)),
		"gzip of a byte-order mark": Gzip([]byte(mark + windows)),
		"the line ends of old Macs": []byte(strings.ReplaceAll(text, "\n", "\r")),
	}
}

// UTF16 encodes text as UTF-16.
func UTF16(text string, order binary.AppendByteOrder) []byte {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, u)
	}
	return b
}

// Gzip compresses b.
func Gzip(b []byte) []byte {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, _ = z.Write(b) // writing to a buffer cannot fail
	_ = z.Close()
	return out.Bytes()
}
