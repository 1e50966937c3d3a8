// Package incremental runs code that expects a blocking [io.Reader], such as the parsers of the standard library, on
// bytes as they arrive. The code runs only while its caller waits, so the order of its effects is fixed.
package incremental

import (
	"io"
	"iter"
)

// Parser is a function that is suspended until more bytes arrive. It is not safe for concurrent use.
type Parser struct {
	unread []byte
	resume func() (struct{}, bool)
	stop   func()
}

// New returns a parser that first calls parse when it is fed. It must be stopped.
func New(parse func(io.Reader)) *Parser {
	p := &Parser{}
	p.resume, p.stop = iter.Pull(func(suspend func(struct{}) bool) { parse(reader{p, suspend}) })
	return p
}

// Feed returns when the function has read b and waits for more, or has returned.
func (p *Parser) Feed(b []byte) {
	p.unread = b
	p.resume()
	p.unread = nil
}

// Stop ends the function's input, and returns when the function has.
func (p *Parser) Stop() { p.stop() }

type reader struct {
	parser  *Parser
	suspend func(struct{}) bool
}

func (r reader) Read(b []byte) (int, error) {
	p := r.parser
	for len(p.unread) == 0 {
		if !r.suspend(struct{}{}) {
			return 0, io.EOF
		}
	}
	n := copy(b, p.unread)
	p.unread = p.unread[n:]
	return n, nil
}
