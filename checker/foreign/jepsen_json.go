package foreign

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
)

// sniffSize is how much of a file is examined to detect its format.
const sniffSize = 1 << 12

// jsonStart matches the first key of a JSON history. EDN may have string keys too, but a
// colon after one starts a keyword.
var jsonStart = regexp.MustCompile(`^\s*(?:\[\s*)?\{\s*"[^"]*"\s*:(?:[\s"\d\[{-]|null|true|false)`)

// isJepsenJSON reports whether the JSON object that head starts with has the keys of a
// Jepsen entry, in any order. The object may be cut off.
func isJepsenJSON(head []byte) bool {
	dec := json.NewDecoder(bytes.NewReader(head))
	if _, err := dec.Token(); err != nil {
		return false
	}
	has := map[string]bool{}
	for dec.More() {
		key, err := dec.Token()
		name, _ := key.(string)
		has[strings.TrimPrefix(name, ":")] = true
		if err != nil || dec.Decode(new(json.RawMessage)) != nil {
			break
		}
	}
	// The events in holdfast's own histories have some of these keys, and "t".
	return !has["t"] && has["f"] && (has["type"] || has["process"])
}

// readJSON reads a history that was converted from EDN, with strings for keywords.
func (j *jepsen) readJSON() error {
	return j.eachJSON(func(v value, line int) error {
		if v.kind != dict {
			return j.errorAt(line, "a history entry must be a map, not %s", v)
		}
		defer func() { j.entries++ }()
		restoreKeywords(&v)
		return j.entry(v, line)
	})
}

// restoreKeywords handles converters that write :invoke as ":invoke".
func restoreKeywords(v *value) {
	if v.kind == text && len(v.text) > 1 && v.text[0] == ':' {
		v.kind, v.text = keyword, v.text[1:]
	}
	for i := range v.items {
		restoreKeywords(&v.items[i])
	}
}
