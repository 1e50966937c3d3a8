package wire

import (
	"hash/crc32"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// AddCall adds a call that package outbound has parsed. Its content is compared, and only its summary is shown.
func (r *Request) AddCall(text, summary, content string, effect Effect, verb trace.Verb) {
	var shown Phrase
	shown.data(summary)
	r.add(printable(text), shown, effect, trace.Op{Verb: verb})
	r.Op.Verb |= verb
	for piece := make([]byte, 4096); content != ""; { // a large body is not copied whole
		n := copy(piece, content)
		r.Parameters, content = crc32.Update(r.Parameters, crc32.IEEETable, piece[:n]), content[n:]
	}
	r.Replies++
}

// StatusReply returns the reply to such a call.
func StatusReply(status string) Reply { return plainReply(status) }
