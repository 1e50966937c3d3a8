package foreign

import (
	"bytes"
	"slices"
	"strings"
)

// Detect returns the format of a file that starts with head, or "" if it is not one of
// this package's formats.
func Detect(head []byte) Format {
	rest := head
	for {
		rest = bytes.TrimLeft(rest, " \t\r\n,")
		if !bytes.HasPrefix(rest, []byte(";")) {
			break
		}
		if i := bytes.IndexByte(rest, '\n'); i >= 0 {
			rest = rest[i:]
		} else {
			rest = nil
		}
	}
	if isTable(rest) {
		return Jepsen
	}
	inList := bytes.HasPrefix(rest, []byte("[")) || bytes.HasPrefix(rest, []byte("("))
	if inList {
		rest = bytes.TrimLeft(rest[1:], " \t\r\n,")
	}
	if bytes.HasPrefix(rest, []byte("#")) {
		return Jepsen
	}
	if !bytes.HasPrefix(rest, []byte("{")) {
		if inList && len(rest) > 0 && rest[0] == ']' {
			return Jepsen // an empty list fits either format
		}
		return ""
	}
	if isJepsenJSON(rest) {
		return Jepsen
	}
	rest = bytes.TrimLeft(rest[1:], " \t\r\n,")
	switch {
	case bytes.HasPrefix(rest, []byte(":")):
		return Jepsen
	case !bytes.HasPrefix(rest, []byte(`"`)):
		return ""
	case inList:
		return Porcupine
	}
	key, _, _ := strings.Cut(string(rest[1:]), `"`)
	switch key {
	case "ClientId", "Input", "Output", "Call", "Return", "Metadata":
		return Porcupine
	}
	return ""
}

// isTable reports whether head starts with a line of Jepsen's history.txt: process, type, f and
// value. That format has no times; it is detected so that the reader can explain what to use.
func isTable(head []byte) bool {
	line, _, _ := bytes.Cut(head, []byte("\n"))
	words := bytes.Fields(line)
	return len(words) > 2 && slices.Contains([]string{":invoke", ":ok", ":fail", ":info"}, string(words[1]))
}
