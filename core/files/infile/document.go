package infile

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"unicode/utf8"
)

// Document reads all of r as [Text] does, up to limit bytes.
func Document(r io.Reader, limit int64) ([]byte, error) { return io.ReadAll(Text(r, limit)) }

func lineOf(text []byte, at int) int { return 1 + bytes.Count(text[:at], []byte("\n")) }

// UTF8 returns an error if text is not valid UTF-8. Guessing a legacy encoding could silently change
// names. Callers may allow any encoding in comments.
func UTF8(text []byte) error {
	if utf8.Valid(text) {
		return nil
	}
	at := 0
	for {
		r, n := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && n == 1 {
			return &Problem{lineOf(text, at), fmt.Sprintf("the byte %#x is not valid UTF-8: the file was saved in a legacy encoding; save it as UTF-8", text[at])}
		}
		at += n
	}
}

// ErrEmpty means that a file contains only whitespace.
var ErrEmpty = errors.New("the file is empty")

// JSON decodes the single JSON value in text into v. If strict is set, unknown fields are errors.
// Trailing data is always an error, because it may be the intended content.
func JSON(text []byte, v any, strict bool) error {
	if len(bytes.TrimSpace(text)) == 0 {
		return ErrEmpty
	}
	if err := UTF8(text); err != nil {
		return err
	}
	// A Decoder copies the text, which may be large, so use one only to describe an error.
	if !strict && json.Unmarshal(text, v) == nil {
		return nil
	}
	d := json.NewDecoder(bytes.NewReader(text))
	if strict {
		d.DisallowUnknownFields()
	}
	if err := d.Decode(v); err != nil {
		return inJSON(text, err)
	}
	end := int(d.InputOffset())
	if rest := bytes.TrimLeft(text[end:], " \t\r\n"); len(rest) > 0 {
		line := lineOf(text, len(text)-len(rest))
		return &Problem{line, fmt.Sprintf("unexpected data after the end of the document (%.20q): a file may contain only one", rest)}
	}
	return nil
}

// inJSON converts an error of encoding/json to a Problem with a line number.
func inJSON(text []byte, err error) *Problem {
	at, message := 0, strings.TrimPrefix(err.Error(), "json: ")
	var syntax *json.SyntaxError
	var kind *json.UnmarshalTypeError
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return &Problem{lineOf(text, len(bytes.TrimRight(text, " \t\r\n"))), "the file ends in the middle of its JSON: it was not written or copied completely"}
	case errors.As(err, &syntax):
		at = int(syntax.Offset) - 1
	case errors.As(err, &kind):
		at, message = int(kind.Offset)-1, describeTypeError(kind)
	default:
		return &Problem{Says: message} // an unknown field, which has no position
	}
	at = min(max(at, 0), len(text))
	return &Problem{lineOf(text, at), message}
}

// InLine rewrites an error of encoding/json in plain words. It is for readers of JSON lines, which
// add the line number themselves.
func InLine(line []byte, err error) error {
	var syntax *json.SyntaxError
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("the line ends in the middle of its JSON")
	case errors.As(err, &syntax):
		at := min(max(int(syntax.Offset)-1, 0), len(line))
		return fmt.Errorf("invalid JSON at column %d: %.20q", utf8.RuneCount(line[:at])+1, line[at:])
	}
	return errors.New(inJSON(line, err).Says)
}

// jsonTypeNames maps encoding/json's names of JSON types to descriptions for users.
var jsonTypeNames = map[string]string{
	"object": "an object ({...})", "array": "a list ([...])", "string": "a string", "number": "a number", "bool": "true or false",
}

// describeTypeError describes a type mismatch in JSON terms, since Go types mean nothing to the
// file's author.
func describeTypeError(e *json.UnmarshalTypeError) string {
	where, is := "here", e.Value // includes the digits of a number
	if e.Field != "" {
		where = fmt.Sprintf("in %q", e.Field)
	}
	if word, ok := jsonTypeNames[is]; ok {
		is = word
	}
	return fmt.Sprintf("expected %s %s, got %s", wanted(e.Type), where, is)
}

func wanted(t reflect.Type) string {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
		return jsonTypeNames["string"]
	}
	switch t.Kind() {
	case reflect.Slice, reflect.Array:
		return jsonTypeNames["array"]
	case reflect.String:
		return jsonTypeNames["string"]
	case reflect.Bool:
		return jsonTypeNames["bool"]
	case reflect.Float32, reflect.Float64:
		return jsonTypeNames["number"]
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return "a whole number"
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return "a non-negative whole number"
	}
	return jsonTypeNames["object"]
}
