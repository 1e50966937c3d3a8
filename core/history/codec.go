package history

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/holdfast-io/holdfast/core/files/infile"
)

// MaxLine is the longest line that a decoder accepts, in bytes. Real lines are a few hundred
// bytes long; the limit keeps an unrelated file from being read into memory as one line.
const MaxLine = 1 << 20

// MaxFile is the maximum size of a history file in bytes: about seven million events. A run
// produces at most half a million.
const MaxFile = 1 << 30

// ErrTruncated is wrapped by the error for a truncated file, such as one left by a run that
// crashed while writing. The file ends in the middle of a line or has fewer events than its
// header declares.
var ErrTruncated = errors.New("truncated")

// Encoder writes a history as JSON lines. The encoding is deterministic.
type Encoder struct {
	w    io.Writer
	line int
	buf  []byte // reused between lines
}

// NewEncoder writes the header and returns an encoder for the events. It fills in the schema
// if the header has none.
//
// Each line is written with one Write call, so a crash truncates at most the last line. Pass a
// bufio.Writer if that does not matter.
func NewEncoder(w io.Writer, h Header) (*Encoder, error) {
	if h.Schema == "" {
		h.Schema = Schema
	}
	e := &Encoder{w: w}
	b, err := encodeLine(h)
	if err != nil {
		return nil, fmt.Errorf("line 1: %w", err)
	}
	return e, e.write(b)
}

// Encode writes one event. It returns an error and writes nothing unless exactly one part of
// the event is set.
func (e *Encoder) Encode(ev Event) error { return e.encode(&ev) }

func (e *Encoder) encode(ev *Event) error {
	if err := ev.checkOnePart(); err != nil {
		return fmt.Errorf("line %d: %w", e.line+1, err)
	}
	e.buf = append(appendEvent(e.buf[:0], ev), '\n')
	return e.write(e.buf)
}

func (e *Encoder) write(b []byte) error {
	e.line++
	if len(b) > MaxLine {
		return fmt.Errorf("line %d: longer than %d bytes", e.line, MaxLine)
	}
	if _, err := e.w.Write(b); err != nil {
		return fmt.Errorf("line %d: %w", e.line, err)
	}
	return nil
}

// encodeLine returns v as JSON with a trailing newline. HTML escaping is off, so that a link
// such as "c1->n2" stays readable.
func encodeLine(v any) ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

// checkOnePart returns an error unless exactly one part of the event is set.
func (e *Event) checkOnePart() error {
	parts := 0
	for _, set := range []bool{
		e.Op != nil, e.Nemesis != nil, e.Server != nil, e.Resource != nil, e.Stall != nil, e.Entry != nil,
		e.Request != nil,
	} {
		if set {
			parts++
		}
	}
	if parts != 1 {
		return fmt.Errorf("an event must have exactly one of op, nemesis, server, resource, stall, entry "+
			"and request; this one has %d", parts)
	}
	return nil
}

// Decoder reads a history as JSON lines, one event at a time.
type Decoder struct {
	r      *bufio.Reader
	line   int
	header Header
	events int // number declared by the header, or 0
	err    error
}

// NewDecoder reads the header and returns a decoder for the events. Errors include the line
// number. The input may have been re-encoded by an editor or compressed with gzip; see package
// infile.
func NewDecoder(r io.Reader) (*Decoder, error) {
	d := &Decoder{r: bufio.NewReaderSize(infile.Text(r, MaxFile), 1<<16)}
	b, err := d.next()
	if err == io.EOF {
		return nil, errors.New("line 1: the file is empty: the program that wrote it stopped before writing the header")
	}
	if err != nil {
		return nil, err
	}
	// Read the schema first, so that a header of another version is reported as such
	// and not as having an unknown field.
	var s struct {
		Schema string `json:"schema"`
	}
	if err := json.NewDecoder(bytes.NewReader(b)).Decode(&s); err != nil {
		return nil, fmt.Errorf("line 1: cannot parse the header: %w", infile.InLine(b, err))
	}
	if s.Schema != Schema {
		return nil, fmt.Errorf("line 1: the schema is %q, want %q", s.Schema, Schema)
	}
	if err := decodeStrict(b, &d.header); err != nil {
		return nil, fmt.Errorf("line 1: cannot parse the header: %w", err)
	}
	d.events, d.header.Events = d.header.Events, 0 // describes the file, not the run
	return d, nil
}

// Header returns the first line.
func (d *Decoder) Header() Header { return d.header }

// Line returns the number of the last line read. The header is line 1.
func (d *Decoder) Line() int { return d.line }

// Decode returns the next event, or io.EOF after the last one. Any other error includes the
// line number and is final: the rest of the file is not read.
func (d *Decoder) Decode() (Event, error) {
	if d.err != nil {
		return Event{}, d.err
	}
	e, err := d.decode()
	d.err = err
	return e, err
}

func (d *Decoder) decode() (Event, error) {
	b, err := d.next()
	have := d.line - 1
	switch {
	case err == io.EOF && have < d.events:
		return Event{}, fmt.Errorf("line %d: %w: the file ends after %d events, but its header declares %d", d.line+1, ErrTruncated, have, d.events)
	case err != nil:
		return Event{}, err
	case d.events > 0 && have > d.events:
		return Event{}, fmt.Errorf("line %d: the file has more events than the %d that its header declares", d.line, d.events)
	}
	var e Event
	if err := decodeStrict(b, &e); err != nil {
		return Event{}, fmt.Errorf("line %d: %w", d.line, err)
	}
	if err := e.checkOnePart(); err != nil {
		return Event{}, fmt.Errorf("line %d: %w", d.line, err)
	}
	return e, nil
}

// next returns one line without its newline. The bytes are valid until the
// next call.
func (d *Decoder) next() ([]byte, error) {
	b, err := d.r.ReadSlice('\n')
	if err == bufio.ErrBufferFull {
		b, err = d.readLongLine(bytes.Clone(b))
	}
	switch {
	case err == io.EOF && len(bytes.TrimSpace(b)) == 0:
		return nil, io.EOF
	case err == io.EOF && !json.Valid(b): // a complete last line may lack its newline
		d.line++
		return nil, fmt.Errorf("line %d: %w: the file ends in the middle of a line", d.line, ErrTruncated)
	case err != nil && err != io.EOF:
		return nil, fmt.Errorf("line %d: %w", d.line+1, err)
	}
	d.line++
	b = bytes.TrimSuffix(b, []byte("\n"))
	switch {
	case !utf8.Valid(b):
		return nil, fmt.Errorf("line %d: invalid UTF-8: the file uses another encoding; save it as UTF-8", d.line)
	case len(bytes.TrimSpace(b)) > 0:
		return b, nil
	case d.onlyBlankLinesLeft():
		d.line--
		return nil, io.EOF
	}
	return nil, fmt.Errorf("line %d: the line is empty", d.line)
}

// onlyBlankLinesLeft reports whether the rest of the input is blank.
func (d *Decoder) onlyBlankLinesLeft() bool {
	for {
		b, err := d.r.ReadByte()
		switch {
		case err != nil:
			return err == io.EOF
		case b != '\n' && b != ' ' && b != '\t':
			return false
		}
	}
}

// readLongLine reads the rest of a line that is longer than the buffer.
func (d *Decoder) readLongLine(line []byte) ([]byte, error) {
	for {
		more, err := d.r.ReadSlice('\n')
		line = append(line, more...)
		if len(line) > MaxLine {
			return nil, fmt.Errorf("the line is longer than %d bytes", MaxLine)
		}
		if err != bufio.ErrBufferFull {
			return line, err
		}
	}
}

// decodeStrict decodes one JSON value, rejecting unknown fields and trailing text.
func decodeStrict(b []byte, v any) error {
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.DisallowUnknownFields()
	if err := dec.Decode(v); err != nil {
		return infile.InLine(b, err)
	}
	if _, err := dec.Token(); err != io.EOF {
		return errors.New("unexpected text after the JSON value")
	}
	return nil
}

// ReadAll reads a whole history. If an error occurs after the header, it returns the error
// together with the events before the bad line, so that the caller can still check what a
// crashed run recorded.
func ReadAll(r io.Reader) (*History, error) {
	d, err := NewDecoder(r)
	if err != nil {
		return nil, err
	}
	h := &History{Header: d.Header()}
	for {
		e, err := d.Decode()
		if err == io.EOF {
			return h, nil
		}
		if err != nil {
			return h, err
		}
		h.Events = append(h.Events, e)
	}
}

// WriteAll writes a whole history. The header declares the number of events, so that
// truncation can be detected.
func WriteAll(w io.Writer, h *History) error {
	buf := bufio.NewWriterSize(w, 1<<16)
	if err := writeLines(buf, h); err != nil {
		return err
	}
	return buf.Flush()
}

func writeLines(w io.Writer, h *History) error {
	header := h.Header
	header.Events = len(h.Events)
	e, err := NewEncoder(w, header)
	if err != nil {
		return err
	}
	for i := range h.Events {
		if err := e.encode(&h.Events[i]); err != nil {
			return err
		}
	}
	return nil
}

// SHA256 returns the hash of the encoded history in hex; two runs with the same hash have
// identical files. It returns "" if the history cannot be encoded.
func (h *History) SHA256() string {
	sum := sha256.New()
	if buf := bufio.NewWriter(sum); writeLines(buf, h) != nil || buf.Flush() != nil {
		return ""
	}
	return hex.EncodeToString(sum.Sum(nil))
}

// usualLine is a little more than the average length of a line, in bytes.
const usualLine = 180

// Encode returns what [WriteAll] writes, and what [History.SHA256] returns.
func (h *History) Encode() (file []byte, sum string, err error) {
	b := bytes.NewBuffer(make([]byte, 0, (len(h.Events)+10)*usualLine))
	if err := writeLines(b, h); err != nil {
		return nil, "", err
	}
	return b.Bytes(), fmt.Sprintf("%x", sha256.Sum256(b.Bytes())), nil
}
