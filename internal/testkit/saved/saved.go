// Package saved writes a text as other programs save it, for the tests of whatever
// reads files: each must be read as the text itself.
package saved

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// Ways gives a text as people's programs leave it, by what they did to it.
func Ways(text string) map[string][]byte {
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
		"UTF-16, little end first":  Wide(mark+windows, binary.LittleEndian),
		"UTF-16, big end first":     Wide(mark+text, binary.BigEndian),
		"gzip":                      Packed([]byte(text)),
		"gzip of a byte-order mark": Packed([]byte(mark + windows)),
		"the line ends of old Macs": []byte(strings.ReplaceAll(text, "\n", "\r")),
	}
}

// Wide is a text in UTF-16.
func Wide(text string, order binary.AppendByteOrder) []byte {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, u)
	}
	return b
}

// Packed is what gzip makes of b.
func Packed(b []byte) []byte {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, _ = z.Write(b) // a buffer takes everything
	_ = z.Close()
	return out.Bytes()
}
