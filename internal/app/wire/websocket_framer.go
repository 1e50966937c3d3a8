package wire

import (
	"encoding/binary"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// websocketFramer follows a WebSocket (RFC 6455). That protocol does not specify whether a message has a
// reply, so every reply is optional, and takes as long as [optionalTimeout] to rule out. A client
// that only reports events would make each run slow, so the framer stops waiting for such a client.
type websocketFramer struct {
	sent, received frameScanner
	// listening is true while the server's messages count as replies.
	listening bool
	// unanswered counts the client's messages since the server's latest message.
	unanswered int
	// pongs counts the client's pings that the server has yet to answer.
	pongs int

	clientClosed, serverClosed bool
}

// maxUnanswered is after how many messages without a reply a client is taken to expect none.
const maxUnanswered = 2

// When such a message arrives is a matter of real time, so no seed could repeat the run.
const errUnasked = framing.Unsupported("a WebSocket message that the server sends on its own")

// The opcodes of control frames. Those of messages are lower.
const (
	opClose = 8
	opPing  = 9
	opPong  = 10
)

func (f *websocketFramer) Request(b []byte, out *framing.Output) error {
	out.ToServer = append(out.ToServer, b...)
	f.listening = false
	for len(b) > 0 {
		var complete bool
		switch b, complete = f.sent.scan(b); {
		case !complete:
		case f.sent.opcode() == opClose:
			f.clientClosed = true
		case f.sent.opcode() == opPing:
			f.pongs++
		case f.sent.opcode() < opClose && !f.sent.inMessage:
			f.listening = f.unanswered < maxUnanswered
			f.unanswered++
		}
	}
	return nil
}

func (f *websocketFramer) Reply(b []byte, out *framing.Output) (rest []byte, err error) {
	s := &f.received
	rest, complete := s.scan(b)
	if s.opcode() != opPing {
		out.ToClient = append(out.ToClient, b[:len(b)-len(rest)]...)
	}
	switch {
	case s.opcode() < opClose && !f.listening && !f.isDue():
		return rest, errUnasked
	case !complete:
	case s.opcode() == opPing: // it keeps the connection alive in real time, of which the client knows nothing
		f.answerPing(out)
	case s.opcode() == opPong:
		f.pongs = max(f.pongs-1, 0)
	case s.opcode() == opClose:
		f.serverClosed, f.listening = true, false
	default:
		f.unanswered = 0
	}
	return rest, nil
}

func (f *websocketFramer) answerPing(out *framing.Output) {
	const final, masked = 0x80, 0x80
	if payload := f.received.control; len(f.sent.header) == 0 && !f.clientClosed {
		out.ToServer = append(out.ToServer, final|opPong, masked|byte(len(payload)), 0, 0, 0, 0)
		out.ToServer = append(out.ToServer, payload...)
	}
}

// unasked takes what the server has sent since the client stopped waiting for replies.
func (f *websocketFramer) unasked(b []byte, out *framing.Output) (err error) {
	f.listening, f.pongs = false, 0
	for len(b) > 0 && err == nil {
		b, err = f.Reply(b, out)
	}
	return err
}

// isDue reports whether the server owes the client a control frame.
func (f *websocketFramer) isDue() bool { return !f.serverClosed && (f.pongs > 0 || f.clientClosed) }

func (f *websocketFramer) Status() framing.Status {
	begun := len(f.received.header) > 0 || f.received.inMessage
	return framing.Status{
		Expecting: f.listening || f.isDue() || begun, Optional: !begun,
		Closing: f.clientClosed && f.serverClosed,
	}
}

// frameScanner splits one direction of a WebSocket into frames.
type frameScanner struct {
	// header is what has been seen of the current frame's header. It is empty between frames.
	header []byte
	// first and control are the first byte of the current or latest frame, and its payload if it is a ping.
	first   byte
	control []byte
	left    uint64 // of the payload
	// inMessage is true between the fragments of a message.
	inMessage bool
}

const maxControlPayload = 125

func (s *frameScanner) opcode() byte { return s.first & 0x0f }

// scan consumes b, which is not empty, up to the end of a frame, and reports whether it has reached that.
func (s *frameScanner) scan(b []byte) (rest []byte, complete bool) {
	if len(s.header) == 0 {
		s.first, s.control = b[0], s.control[:0]
	}
	for len(s.header) < s.headerSize() {
		if len(b) == 0 {
			return nil, false
		}
		s.header, b = append(s.header, b[0]), b[1:]
		if len(s.header) == s.headerSize() {
			s.left = s.payloadSize()
		}
	}
	n := int(min(s.left, uint64(len(b))))
	if s.opcode() == opPing {
		s.control = append(s.control, b[:min(n, maxControlPayload-len(s.control))]...)
	}
	if s.left -= uint64(n); s.left > 0 {
		return nil, false
	}
	if s.opcode() < opClose {
		s.inMessage = s.first&0x80 == 0
	}
	s.header = s.header[:0]
	return b[n:], true
}

// The lengths that stand for a longer field of two and of eight bytes.
const (
	length16 = 126
	length64 = 127
)

// headerSize returns the size of the header, as far as its bytes so far show.
func (s *frameScanner) headerSize() int {
	size := 2
	if len(s.header) < size {
		return size
	}
	switch s.header[1] & 0x7f {
	case length16:
		size += 2
	case length64:
		size += 8
	}
	if isMasked := s.header[1]&0x80 != 0; isMasked {
		size += 4
	}
	return size
}

func (s *frameScanner) payloadSize() uint64 {
	switch length := s.header[1] & 0x7f; length {
	case length16:
		return uint64(binary.BigEndian.Uint16(s.header[2:]))
	case length64:
		return binary.BigEndian.Uint64(s.header[2:])
	default:
		return uint64(length)
	}
}
