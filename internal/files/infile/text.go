// Package infile reads the files that a user names, as people and programs save
// them. A byte-order mark, UTF-16, the line ends of another system and gzip change
// nothing; what is no text is called by its name, with what to do about it.
//
// It knows no format. What a scenario, a history or a baseline is, its own package
// says, and hands every file through here first.
package infile

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Problem is what is wrong with a file before its format matters.
type Problem struct {
	// Line counts from 1; 0 is the file as a whole.
	Line int
	// Says names the thing and what to do about it.
	Says string
}

// Error names the line, where there is one.
func (p *Problem) Error() string {
	if p.Line == 0 {
		return p.Says
	}
	return fmt.Sprintf("line %d: %s", p.Line, p.Says)
}

// Reader gives the text of a file.
type Reader struct {
	src    io.Reader
	opened bool
	err    error
	most   int64
	read   int64
	// cr says that the byte before was a carriage return, which has been given as
	// the end of a line already.
	cr bool
}

// Text gives what r holds as UTF-8 without a byte-order mark, with \n at the end of
// lines. It reads no more of r than is asked for, so r may be a stream. More than
// most bytes of text are an error.
func Text(r io.Reader, most int64) *Reader { return &Reader{src: r, most: most} }

// Read gives text. The first error is final; what is no text is a [*Problem].
func (t *Reader) Read(p []byte) (int, error) {
	if !t.opened {
		t.opened = true
		t.src, t.err = open(t.src)
	}
	for t.err == nil && len(p) > 0 {
		n, err := t.src.Read(p)
		t.err = cut(err)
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

// TooLarge is the refusal of what has more than most bytes.
func TooLarge(most int64) error {
	return &Problem{Says: fmt.Sprintf("the file is larger than the limit of %s: is this the right file?", size(most))}
}

// size is a limit in words.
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

// lines makes every line end one \n, in place.
func (t *Reader) lines(p []byte) int {
	if len(p) == 0 || !t.cr && bytes.IndexByte(p, '\r') < 0 {
		return len(p)
	}
	to := 0
	for _, b := range p {
		switch {
		case b == '\n' && t.cr: // the end of this line has been given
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

// cut says of a compressed file that breaks off what it is. A plain one just ends.
func cut(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, gzip.ErrChecksum) || errors.Is(err, gzip.ErrHeader) {
		return &Problem{Says: fmt.Sprintf("the gzip file is corrupt or truncated (%v): copy it again", err)}
	}
	return err
}

// marks of the encodings. The longer ones come first, since one begins as another.
var marks = []struct {
	mark, name string
	order      unicode.Endianness
	wide       bool
}{
	{mark: "\xff\xfe\x00\x00", name: "UTF-32"},
	{mark: "\x00\x00\xfe\xff", name: "UTF-32"},
	{mark: "\xef\xbb\xbf", name: "UTF-8"},
	{mark: "\xff\xfe", name: "UTF-16", order: unicode.LittleEndian, wide: true},
	{mark: "\xfe\xff", name: "UTF-16", order: unicode.BigEndian, wide: true},
}

// open looks at the beginning of a file and gives what follows as UTF-8.
func open(src io.Reader) (io.Reader, error) {
	head, src, err := begin(src)
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(head, []byte(gzipMark)) {
		z, err := gzip.NewReader(src)
		if err != nil {
			return nil, cut(err)
		}
		if head, src, err = begin(z); err != nil {
			return nil, cut(err)
		}
	}
	for _, m := range marks {
		if !bytes.HasPrefix(head, []byte(m.mark)) {
			continue
		}
		switch {
		case m.wide:
			// Its decoder takes the mark off, and replaces half characters.
			return transform.NewReader(src, unicode.UTF16(m.order, unicode.ExpectBOM).NewDecoder()), nil
		case m.name == "UTF-8":
			_, err := io.CopyN(io.Discard, src, int64(len(m.mark)))
			return src, err
		}
		return nil, &Problem{Says: "this is text in " + m.name + ": save it as UTF-8"}
	}
	if p := foreign(head); p != nil {
		return nil, p
	}
	return src, nil
}

// begin reads the first bytes, which the reader that it returns gives again. It
// waits for four, the longest mark, and for no more: a live history may have no
// second line yet.
func begin(src io.Reader) ([]byte, io.Reader, error) {
	head := make([]byte, 1<<10)
	n, err := io.ReadAtLeast(src, head, 4)
	if err != nil && !errors.Is(err, io.EOF) && !(errors.Is(err, io.ErrUnexpectedEOF) && n > 0) {
		return nil, nil, err
	}
	head = head[:n]
	return head, io.MultiReader(bytes.NewReader(head), src), nil
}
