package wire

import (
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

type http1 struct {
	sent, received httpStream
	methods        []string // of the requests that have no final reply yet
}

var (
	// The query, the headers and the body are left out, because they carry credentials.
	requestLine = regexp.MustCompile(`^([A-Za-z][\w-]*) ([^ ?#]*)\S* HTTP/1\.[01]$`)
	statusLine  = regexp.MustCompile(`^HTTP/1\.[01] (\d{3})`)
)

// httpEffects lacks GET, with which services also send messages and start jobs.
var httpEffects = map[string]Effect{
	"HEAD": Reads, "OPTIONS": Reads, "TRACE": Reads,
	"POST": Writes, "PUT": Writes, "PATCH": Writes, "DELETE": Writes,
}

// Request returns a request when its head is complete, because the reply may precede the body.
func (d *http1) Request(b []byte) (r Request) {
	d.sent.write(b)
	for {
		h, ok := d.sent.next(requestLine)
		if !ok {
			return r
		}
		d.sent.skipBody(h, 0)
		method, path := h.start[1], h.start[2]
		effect, known := httpEffects[method]
		if !known {
			effect = MayWrite
		}
		var shown Phrase
		shown.own(printable(method) + " ")
		shown.data(path)
		text := printable(method + " " + path)
		r.add(text, shown, effect, trace.Op{Verb: matchVerbs(httpVerbs, text)})
		r.Op.Verb = matchVerbs(httpVerbs, r.Text)
		r.Replies++
		d.methods = append(d.methods, method)
	}
}

// Replies summarizes a reply by its status, as soon as its head is complete.
func (d *http1) Replies(b []byte) (replies []Reply) {
	d.received.write(b)
	for {
		h, ok := d.received.next(statusLine)
		if !ok {
			return replies
		}
		status := h.start[1]
		if status[0] == '1' && status != "101" || len(d.methods) == 0 {
			continue
		}
		switch method := d.methods[0]; {
		case status == "101", method == "CONNECT" && status[0] == '2': // another protocol follows
			d.sent.skip, d.received.skip = untilClosed, untilClosed
		case method != "HEAD" && status != "204" && status != "304":
			d.received.skipBody(h, untilClosed)
		}
		d.methods, d.received.body = d.methods[1:], nil
		replies = append(replies, plainReply(status))
	}
}

// ResponseDecoder is a decoder for HTTP that keeps the start of a body.
type ResponseDecoder interface {
	Decoder
	// Body returns the start of the latest reply's body, as far as it has been decoded.
	Body() []byte
}

// NewResponseDecoder returns a decoder that keeps so many bytes of each reply's body.
func NewResponseDecoder(bodyLength int) ResponseDecoder {
	return &http1{received: httpStream{maxBody: bodyLength}}
}

func (d *http1) Body() []byte { return d.received.body }

const untilClosed = math.MaxInt

// httpHead is the start line and what the headers say about the body.
type httpHead struct {
	start           []string // the groups of the start line
	length          int
	sized, inChunks bool
}

// httpStream finds the heads of the messages in one direction.
type httpStream struct {
	stream
	head     httpHead
	skip     int // the rest of a body or a chunk
	inChunks bool
	// body has up to maxBody bytes of the latest body.
	body    []byte
	maxBody int
}

// next returns the next complete head. Lines before a start line, such as trailers, are skipped.
func (s *httpStream) next(startLine *regexp.Regexp) (httpHead, bool) {
	for {
		content := s.take(s.skip)
		s.skip -= len(content)
		s.body = append(s.body, content[:min(len(content), s.maxBody-len(s.body))]...)
		line, ok := s.line()
		switch {
		case !ok:
			return httpHead{}, false
		case s.inChunks:
			s.beginChunk(line)
		case s.head.start == nil:
			s.head.start = startLine.FindStringSubmatch(line)
		case line != "":
			s.head.addHeader(line)
		default:
			head := s.head
			s.head = httpHead{}
			return head, true
		}
	}
}

func (s *httpStream) beginChunk(line string) {
	if line == "" { // the end of the previous chunk
		return
	}
	digits, _, _ := strings.Cut(line, ";")
	size, _ := strconv.ParseUint(strings.TrimSpace(digits), 16, 31) // a malformed size ends the body
	s.skip, s.inChunks = int(size), size > 0
}

// skipBody skips the body that follows a head, or so many bytes if the head gives no length.
func (s *httpStream) skipBody(h httpHead, otherwise int) {
	switch {
	case h.inChunks:
		s.inChunks = true
	case h.sized:
		s.skip = h.length
	default:
		s.skip = otherwise
	}
}

func (h *httpHead) addHeader(line string) {
	name, value, _ := strings.Cut(strings.ToLower(line), ":")
	switch value = strings.TrimSpace(value); name {
	case "content-length":
		length, err := strconv.Atoi(value)
		h.length, h.sized = length, err == nil && length >= 0
	case "transfer-encoding":
		h.inChunks = strings.HasSuffix(value, "chunked")
	}
}
