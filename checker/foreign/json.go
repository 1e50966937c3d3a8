package foreign

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strconv"
)

// jsonReader reads JSON into the same values as EDN.
type jsonReader struct {
	*source
	decoder *jsontext.Decoder
	// delivered and newlines count what the decoder has received, and consumed is the end of its last token.
	delivered, consumed int64
	newlines            int
}

// eachJSON calls visit for every value of a JSON array or of a sequence such as JSON Lines.
func (s *source) eachJSON(visit func(v value, line int) error) error {
	j := &jsonReader{source: s}
	j.decoder = jsontext.NewDecoder(j, jsontext.AllowInvalidUTF8(true))
	inList := j.decoder.PeekKind() == '['
	if inList {
		if _, err := j.next(); err != nil {
			return j.explain(err)
		}
	}
	for !inList || j.decoder.PeekKind() != ']' {
		v, err := j.next()
		if err != nil {
			return j.explain(err)
		}
		j.updateLine(j.consumed)
		line, err := j.entryLine()
		if err != nil {
			return err
		}
		if err := j.readItems(&v, entryDepth); err != nil {
			return j.explain(err)
		}
		if err := visit(v, line); err != nil {
			return err
		}
	}
	_, err := j.next() // the closing bracket
	if err == nil {
		if _, err = j.next(); err == nil {
			err = errors.New("unexpected value after the end of the operations")
		}
	}
	return j.explain(err)
}

// Read feeds the decoder, which counts no lines and has no limit on a token.
func (j *jsonReader) Read(p []byte) (int, error) {
	const chunk = 4 << 10 // so that updateLine has little to search
	if j.delivered-j.consumed > maxToken {
		return 0, fmt.Errorf("a string or symbol is longer than %d bytes", maxToken)
	}
	n, err := j.r.Read(p[:min(len(p), chunk)])
	j.delivered += int64(n)
	j.newlines += bytes.Count(p[:n], []byte("\n"))
	return n, err
}

// updateLine sets the current line to that of an offset at or after the end of the last token.
func (j *jsonReader) updateLine(offset int64) {
	unread := j.decoder.UnreadBuffer()
	unread = unread[len(unread)-min(len(unread), int(j.delivered-offset)):]
	j.line = 1 + j.newlines - bytes.Count(unread, []byte("\n"))
}

// explain adds the line to an error. It returns nil for the end of the input between two entries.
func (j *jsonReader) explain(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	offset := j.consumed
	if unfinished := bytes.TrimLeft(j.decoder.UnreadBuffer(), ",: \t\n"); len(unfinished) > 0 {
		offset = j.delivered - int64(len(unfinished))
	}
	j.updateLine(offset)
	syntax, isSyntax := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return j.errorf("the file ends in the middle of a value")
	case !isSyntax:
		return j.errorf("%v", cmp.Or(errors.Unwrap(err), err)) // the decoder wraps an error of Read
	}
	j.updateLine(syntax.ByteOffset)
	if errors.Is(err, jsontext.ErrDuplicateName) {
		return j.errorf("the key %.40q appears twice in an object", syntax.JSONPointer.LastToken())
	}
	return j.errorf("%v", syntax.Err)
}

// next reads a scalar or a bracket. An opening bracket gives an empty list or map.
func (j *jsonReader) next() (v value, err error) {
	var raw jsontext.Value
	switch j.decoder.PeekKind() {
	case '[':
		v.kind = list
		_, err = j.decoder.ReadToken()
	case '{':
		v.kind = dict
		_, err = j.decoder.ReadToken()
	case ']', '}':
		_, err = j.decoder.ReadToken()
	default:
		if raw, err = j.decoder.ReadValue(); err == nil {
			v = j.scalar(raw)
		}
	}
	j.consumed = j.decoder.InputOffset()
	return v, err
}

func (j *jsonReader) scalar(raw jsontext.Value) value {
	switch raw.Kind() {
	case 'n':
		return value{}
	case 'f':
		return value{kind: booleanKind}
	case 't':
		return value{kind: booleanKind, n: 1}
	case '"':
		// Unquoting replaces invalid UTF-8, which could give two locks one name, so do it only for escapes.
		content := raw[1 : len(raw)-1]
		if bytes.IndexByte(content, '\\') >= 0 {
			content, _ = jsontext.AppendUnquote(nil, raw) // the decoder has validated it
		}
		return value{kind: text, text: j.word(content)}
	}
	if n, err := strconv.ParseInt(string(raw), 10, 64); err == nil {
		return value{kind: integerKind, n: n}
	}
	return value{kind: number, text: string(raw)}
}

// readItems reads the rest of a list or map that has just been opened. A scalar is already complete.
func (j *jsonReader) readItems(v *value, depth int) error {
	if depth > maxDepth {
		return fmt.Errorf("values are nested more than %d deep", maxDepth)
	}
	if v.kind != list && v.kind != dict {
		return nil
	}
	v.items = j.itemBuffer(depth)
	for k := j.decoder.PeekKind(); k != ']' && k != '}'; k = j.decoder.PeekKind() {
		if len(v.items) >= maxItems {
			return fmt.Errorf("a list has more than %d items", maxItems)
		}
		item, err := j.next()
		if err == nil {
			err = j.readItems(&item, depth+1)
		}
		if err != nil {
			return err
		}
		v.items = append(v.items, item)
	}
	j.rememberEntry(depth, v.items)
	_, err := j.next()
	return err
}
