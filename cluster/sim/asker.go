package sim

import (
	"bufio"
	"io"
	"strconv"

	"github.com/alicebob/miniredis/v2/server"
)

// asker is who gets the reply to a command: a client, a script, or nobody. The
// replies that locks see most are written here, since a node answers one at a time
// and needs neither the lock of miniredis's peer nor package fmt.
type asker struct {
	*server.Peer
	w *bufio.Writer
}

// newAsker is one whose replies go to w. What is behind it is memory, so a buffer
// before that has nothing to save.
func newAsker(w io.Writer) *asker {
	buf := bufio.NewWriterSize(w, 64)
	return &asker{Peer: server.NewPeer(buf), w: buf}
}

// WriteRaw writes a reply as it is. An error is one of memory, as in all of these.
func (a *asker) WriteRaw(s string) { _, _ = a.w.WriteString(s) }

// Flush hands on what was written.
func (a *asker) Flush() { _ = a.w.Flush() }

// WriteOK writes the status OK.
func (a *asker) WriteOK() { a.WriteRaw("+OK\r\n") }

// WriteInt writes an integer.
func (a *asker) WriteInt(n int) { a.number(':', n) }

// WriteLen begins an array.
func (a *asker) WriteLen(n int) { a.number('*', n) }

// WriteBulk writes a string.
func (a *asker) WriteBulk(s string) {
	a.number('$', len(s))
	a.WriteRaw(s)
	a.WriteRaw("\r\n")
}

// WriteNull writes that there is nothing.
func (a *asker) WriteNull() {
	if a.Resp3 {
		a.WriteRaw("_\r\n")
		return
	}
	a.WriteRaw("$-1\r\n")
}

func (a *asker) number(mark byte, n int) {
	b := strconv.AppendInt(append(a.w.AvailableBuffer(), mark), int64(n), 10)
	_, _ = a.w.Write(append(b, "\r\n"...))
}
