package sim

import (
	"bufio"
	"io"
	"strconv"

	"github.com/alicebob/miniredis/v2/server"
)

// replyWriter receives the reply to a command, for a client or a script, or to discard it. It writes the
// most common replies itself for speed: a node answers one command at a time, so it needs neither the
// mutex of miniredis's peer nor package fmt.
type replyWriter struct {
	*server.Peer
	w   *bufio.Writer
	out *errorWatcher
}

// errorWatcher notices a reply that is an error, whether the node or miniredis has written it.
type errorWatcher struct {
	io.Writer
	isAtStart bool
	problem   string // the beginning of the error
}

func (e *errorWatcher) Write(b []byte) (int, error) {
	if e.isAtStart && len(b) > 0 && b[0] == '-' {
		e.problem = string(b[1:])
	}
	e.isAtStart = false
	return e.Writer.Write(b)
}

// newReplyWriter returns a replyWriter that writes to w. The buffer is small because w is in memory.
func newReplyWriter(w io.Writer) *replyWriter {
	out := &errorWatcher{Writer: w}
	buf := bufio.NewWriterSize(out, 64)
	return &replyWriter{Peer: server.NewPeer(buf), w: buf, out: out}
}

// beginReply marks the start of a reply for [replyWriter.replyError].
func (a *replyWriter) beginReply() {
	a.Flush()
	a.out.isAtStart, a.out.problem = true, ""
}

// replyError returns the beginning of the current reply if that is an error, and otherwise "".
func (a *replyWriter) replyError() string {
	a.Flush()
	return a.out.problem
}

// WriteRaw writes s unchanged. Like the other methods it ignores errors, since it writes to memory.
func (a *replyWriter) WriteRaw(s string) { _, _ = a.w.WriteString(s) }

// Flush flushes the buffer.
func (a *replyWriter) Flush() { _ = a.w.Flush() }

// WriteOK writes the status OK.
func (a *replyWriter) WriteOK() { a.WriteRaw("+OK\r\n") }

// WriteInt writes an integer.
func (a *replyWriter) WriteInt(n int) { a.number(':', n) }

// WriteLen begins an array.
func (a *replyWriter) WriteLen(n int) { a.number('*', n) }

// WriteBulk writes a string.
func (a *replyWriter) WriteBulk(s string) {
	a.number('$', len(s))
	a.WriteRaw(s)
	a.WriteRaw("\r\n")
}

// WriteVerbatim writes text for people, which has a type of its own in RESP3.
func (a *replyWriter) WriteVerbatim(s string) {
	if !a.Resp3 {
		a.WriteBulk(s)
		return
	}
	s = "txt:" + s
	a.number('=', len(s))
	a.WriteRaw(s + "\r\n")
}

// WriteNull writes a null reply.
func (a *replyWriter) WriteNull() {
	if a.Resp3 {
		a.WriteRaw("_\r\n")
		return
	}
	a.WriteRaw("$-1\r\n")
}

func (a *replyWriter) number(mark byte, n int) {
	b := strconv.AppendInt(append(a.w.AvailableBuffer(), mark), int64(n), 10)
	_, _ = a.w.Write(append(b, "\r\n"...))
}
