// Package infile reads user-supplied text files. It accepts byte-order marks, UTF-16, any line endings
// and gzip.
//
// It is independent of file formats. The readers of scenarios, histories and baselines all use it.
package infile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Problem is an error in a file that does not depend on its format.
type Problem struct {
	// Line counts from 1; 0 is the file as a whole.
	Line int
	// Says describes the problem and how to fix it.
	Says string
}

// Error returns the message, with the line number if there is one.
func (p *Problem) Error() string {
	if p.Line == 0 {
		return p.Says
	}
	return fmt.Sprintf("line %d: %s", p.Line, p.Says)
}

// Reader decodes the text of a file.
type Reader struct {
	src    io.Reader
	opened bool
	err    error
	most   int64
	read   int64
	// cr is set if the previous byte was a carriage return, already returned as a newline.
	cr bool
}

// Text returns a Reader that converts r to UTF-8 with \n line endings and no byte-order mark. It reads
// r incrementally, so r may be a stream. More than limit bytes of text are an error.
func Text(r io.Reader, limit int64) *Reader { return &Reader{src: r, most: limit} }

// Read implements [io.Reader]. The first error is final.
func (t *Reader) Read(p []byte) (int, error) {
	if !t.opened {
		t.opened = true
		t.src, t.err = open(t.src)
	}
	for t.err == nil && len(p) > 0 {
		n, err := t.src.Read(p)
		t.err = gzipError(err)
		n = t.lines(p[:n])
		if t.read += int64(n); t.read > t.most {
			t.err = TooLarge(t.most)
			return 0, t.err
		}
		if n > 0 {
			return n, nil
		}
	}
	return 0, t.err
}

// TooLarge returns the error for a file of more than limit bytes.
func TooLarge(limit int64) error {
	return &Problem{Says: fmt.Sprintf("the file is larger than the limit of %s: is this the right file?", size(limit))}
}

// size formats a number of bytes.
func size(n int64) string {
	for _, unit := range []struct {
		name string
		of   int64
	}{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}} {
		if n >= unit.of {
			return fmt.Sprintf("%d %s", n/unit.of, unit.name)
		}
	}
	return fmt.Sprintf("%d bytes", n)
}

// lines converts line endings to \n in place, and returns the new length.
func (t *Reader) lines(p []byte) int {
	if len(p) == 0 || !t.cr && bytes.IndexByte(p, '\r') < 0 {
		return len(p)
	}
	to := 0
	for _, b := range p {
		switch {
		case b == '\n' && t.cr: // the \n of a \r\n
			t.cr = false
			continue
		case b == '\r':
			t.cr, b = true, '\n'
		default:
			t.cr = false
		}
		p[to] = b
		to++
	}
	return to
}

// gzipError converts the error of a corrupt or truncated gzip file to a Problem.
func gzipError(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, gzip.ErrChecksum) || errors.Is(err, gzip.ErrHeader) {
		return &Problem{Says: fmt.Sprintf("the gzip file is corrupt or truncated (%v): copy it again", err)}
	}
	return err
}

// open returns a reader of the text in src, in UTF-8.
func open(src io.Reader) (io.Reader, error) {
	const gzipMark = "\x1f\x8b"
	in := bufio.NewReader(src)
	head, err := in.Peek(len(gzipMark))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	src = in
	if string(head) == gzipMark {
		if src, err = gzip.NewReader(in); err != nil {
			return nil, gzipError(err)
		}
	}
	return transform.NewReader(src, unicode.BOMOverride(transform.Nop)), nil
}
