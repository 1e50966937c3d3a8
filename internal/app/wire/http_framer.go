package wire

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// httpFramer follows HTTP/1.1, with interim replies and pipelining (RFC 9112).
type httpFramer struct {
	sent, received httpScanner
	unanswered     []framedHead
	// waiting is set while the client has asked for 100 Continue, and has neither got it nor sent its body.
	waiting bool
	closing bool
	// websocket takes over after an upgrade.
	websocket *websocketFramer
}

var (
	anyRequestLine = regexp.MustCompile(`^(\S+) .* HTTP/1\.([01])$`)
	anyStatusLine  = regexp.MustCompile(`^HTTP/1\.([01]) +(\d\d\d)`)
)

const errNotHTTP = framing.Unsupported("a protocol other than HTTP/1.0 and HTTP/1.1")

func (f *httpFramer) Request(b []byte, out *framing.Output) (err error) {
	if f.websocket != nil {
		return f.websocket.Request(b, out)
	}
	out.ToServer = append(out.ToServer, b...)
	for s := &f.sent; len(b) > 0; {
		const tlsHandshake = 0x16
		if !s.begun() && b[0] == tlsHandshake {
			return framing.ErrTLS
		}
		f.waiting = false
		if b, err = s.scan(b); err != nil {
			return err
		}
		if s.stage != afterHead {
			continue
		}
		m := anyRequestLine.FindStringSubmatch(s.head.start)
		if m == nil {
			return errNotHTTP
		}
		s.head.method, s.head.close = m[1], s.head.closes(m[2])
		f.unanswered = append(f.unanswered, s.head)
		s.beginBody(atStart)
		f.waiting = s.head.expects && s.inBody()
	}
	return nil
}

func (f *httpFramer) Reply(b []byte, out *framing.Output) (rest []byte, err error) {
	if f.websocket != nil {
		return f.websocket.Reply(b, out)
	}
	s := &f.received
	if len(f.unanswered) == 0 { // the client has gone in the middle of a request
		return nil, nil
	}
	hadHead := s.inBody()
	rest, err = s.scan(b)
	out.ToClient = append(out.ToClient, b[:len(b)-len(rest)]...)
	if err == nil && s.stage == afterHead {
		hadHead, err = f.beginReply()
	}
	if hadHead && s.stage == atStart {
		f.closing = s.head.close || f.unanswered[0].close
		f.unanswered = f.unanswered[1:]
	}
	return rest, err
}

// beginReply reads the head of a reply, and reports whether that is the final one.
func (f *httpFramer) beginReply() (final bool, err error) {
	s, method := &f.received, f.unanswered[0].method
	m := anyStatusLine.FindStringSubmatch(s.head.start)
	if m == nil {
		return false, errNotHTTP
	}
	s.head.close, s.stage = s.head.closes(m[1]), atStart
	switch code := m[2]; {
	case code == "101" && s.head.websocket:
		f.websocket = &websocketFramer{listening: true} // the server may speak first
		return false, nil
	case code == "101", method == "CONNECT" && code[0] == '2':
		return false, framing.Unsupported("a change of protocol other than to WebSocket, as for a tunnel,")
	case code[0] == '1':
		f.waiting = f.waiting && (code != "100" || len(f.unanswered) > 1)
		return false, nil
	case method != "HEAD" && code != "204" && code != "304":
		s.beginBody(untilClose)
	}
	return true, nil
}

func (f *httpFramer) IsStreaming() bool { return f.websocket != nil }

func (f *httpFramer) Unasked(b []byte, out *framing.Output) error { return f.websocket.unasked(b, out) }

func (f *httpFramer) Status() framing.Status {
	if f.websocket != nil {
		return f.websocket.Status()
	}
	due := len(f.unanswered)
	if f.sent.inBody() {
		due--
	}
	begun := f.received.begun()
	early := due == 0 && (f.waiting || begun)
	return framing.Status{
		Expecting: !f.closing && (due > 0 || early), Optional: early && !begun, Closing: f.closing,
		Replaceable: len(f.unanswered) == 0 && !f.sent.begun(),
	}
}

// httpScanner splits a stream into messages.
type httpScanner struct {
	stage httpStage
	head  framedHead
	line  []byte // an incomplete one
	left  uint64 // of the body or the chunk
}

type httpStage int

const (
	atStart httpStage = iota
	inHead
	afterHead // the framer decides whether a body follows
	inContent
	atChunk
	inChunk
	afterChunk
	inTrailer
	untilClose
)

// framedHead is what matters of the start line and the header.
type framedHead struct {
	start, method             string
	length                    uint64
	sized, chunked            bool
	close, keepAlive, expects bool
	websocket                 bool
}

// closes reports whether a message with a minor version of HTTP is the last of its connection.
func (h framedHead) closes(version string) bool { return h.close || version == "0" && !h.keepAlive }

const maxLine = 1 << 20

func (s *httpScanner) begun() bool  { return s.stage != atStart || len(s.line) > 0 }
func (s *httpScanner) inBody() bool { return s.stage > afterHead }

// beginBody takes the stage for a message that does not state its length.
func (s *httpScanner) beginBody(unsized httpStage) {
	switch {
	case s.head.chunked:
		s.stage = atChunk
	case !s.head.sized:
		s.stage = unsized
	case s.head.length == 0:
		s.stage = atStart
	default:
		s.stage, s.left = inContent, s.head.length
	}
}

// scan consumes at most one line, or one piece of a body.
func (s *httpScanner) scan(b []byte) (rest []byte, err error) {
	switch s.stage {
	case untilClose:
		return nil, nil
	case inContent, inChunk:
		n := min(s.left, uint64(len(b)))
		s.left -= n
		if s.left == 0 && s.stage == inChunk {
			s.stage = afterChunk
		} else if s.left == 0 {
			s.stage = atStart
		}
		return b[n:], nil
	}
	part, rest, whole := bytes.Cut(b, []byte("\n"))
	if len(s.line)+len(part) > maxLine {
		return rest, framing.Unsupported("a line of more than 1 MiB in an HTTP header")
	}
	s.line = append(s.line, part...)
	if !whole {
		return nil, nil
	}
	line := strings.TrimSpace(string(s.line))
	s.line = s.line[:0]
	return rest, s.takeLine(line)
}

func (s *httpScanner) takeLine(line string) error {
	switch {
	case s.stage == atStart && line != "":
		s.stage, s.head = inHead, framedHead{start: line}
	case s.stage == inHead && line != "":
		s.head.addField(strings.ToLower(line))
	case s.stage == inHead:
		s.stage = afterHead
	case s.stage == atChunk:
		digits, _, _ := strings.Cut(line, ";")
		size, err := strconv.ParseUint(strings.TrimSpace(digits), 16, 64)
		if err != nil {
			return errNotHTTP
		}
		s.stage, s.left = inChunk, size
		if size == 0 {
			s.stage = inTrailer
		}
	case s.stage == afterChunk:
		s.stage = atChunk
	case s.stage == inTrailer && line == "":
		s.stage = atStart
	}
	return nil
}

func (h *framedHead) addField(line string) {
	name, values, _ := strings.Cut(line, ":")
	for value := range strings.SplitSeq(values, ",") {
		switch value = strings.TrimSpace(value); name {
		case "content-length":
			length, err := strconv.ParseUint(value, 10, 64)
			h.length, h.sized = length, err == nil
		case "transfer-encoding":
			h.chunked = value == "chunked" // the last one counts
		case "connection":
			h.close, h.keepAlive = h.close || value == "close", h.keepAlive || value == "keep-alive"
		case "upgrade":
			h.websocket = value == "websocket"
		case "expect":
			h.expects = value == "100-continue"
		}
	}
}
