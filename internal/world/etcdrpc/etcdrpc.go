// Package etcdrpc finds the RPCs in what a client sends to etcd, so that the simulator can aim a fault at one.
package etcdrpc

import (
	"bytes"
	"encoding/binary"
	"path"
	"regexp"

	"golang.org/x/net/http2/hpack"

	"github.com/holdfast-io/holdfast/internal/world/framing"
	"github.com/holdfast-io/holdfast/internal/world/sim"
)

// From RFC 9113.
const (
	http2Preface    = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeaderSize = 9
	maxFrameSize    = frameHeaderSize + 1<<24
	headerTableSize = 4096

	frameData, frameHeaders, frameReset, frameContinuation = 0, 1, 3, 9

	flagEndStream, flagEndHeaders, flagPadded, flagPriority = 0x1, 0x4, 0x8, 0x20
)

func frameSize(header []byte) int { return frameHeaderSize + int(binary.BigEndian.Uint32(header)>>8) }

var (
	wholeFrame = framing.Format{Header: frameHeaderSize, Size: frameSize, Kept: maxFrameSize}
	frameStart = framing.Format{Header: frameHeaderSize, Size: frameSize, Kept: frameHeaderSize}
	// A gRPC message has a flag and its length before it.
	grpcMessage = framing.Format{
		Header: 5, Kept: 5, Size: func(h []byte) int { return 5 + int(binary.BigEndian.Uint32(h[1:])) },
	}
)

// frame is a frame of HTTP/2, or its header.
type frame []byte

func (f frame) kind() byte         { return f[3] }
func (f frame) has(flag byte) bool { return f[4]&flag != 0 }
func (f frame) stream() uint32     { return binary.BigEndian.Uint32(f[5:]) &^ (1 << 31) }

// content returns the data or the headers of a frame, without its padding and its priority.
func (f frame) content() []byte {
	const prioritySize = 5
	b := f[frameHeaderSize:]
	if f.has(flagPadded) && len(b) > 0 {
		b = b[1:max(1, len(b)-int(b[0]))]
	}
	if f.has(flagPriority) {
		b = b[min(prioritySize, len(b)):]
	}
	return b
}

// protocol finds the RPCs on a client's connection. Each message of a stream is a request, so that each
// keep-alive of a lease is one. It implements [sim.Protocol].
type protocol struct {
	// prefaceSeen counts the bytes that agree with the preface, and isGateway is set if one does not.
	prefaceSeen int
	isGateway   bool

	sent, received framing.Scanner
	headers        *hpack.Decoder
	// opening is the stream whose headers are being decoded.
	opening uint32
	calls   map[uint32]*rpc
}

// rpc is a stream on which the client may send further messages.
type rpc struct {
	method   string
	messages framing.Scanner
}

// NewProtocol returns the protocol of a new connection.
func NewProtocol() sim.Protocol {
	p := &protocol{calls: map[uint32]*rpc{}}
	p.headers = hpack.NewDecoder(headerTableSize, func(h hpack.HeaderField) {
		if h.Name == ":path" {
			p.calls[p.opening] = &rpc{method: path.Base(h.Value)}
		}
	})
	return p
}

func (p *protocol) Requests(chunk []byte) (all []sim.StoreRequest) {
	n := min(len(http2Preface)-p.prefaceSeen, len(chunk))
	p.isGateway = p.isGateway || string(chunk[:n]) != http2Preface[p.prefaceSeen:][:n]
	if p.isGateway {
		return gatewayRequests(chunk)
	}
	p.prefaceSeen += n
	for chunk = chunk[n:]; len(chunk) > 0; {
		var f frame
		if f, chunk = p.sent.Scan(chunk, wholeFrame); f != nil {
			all = append(all, p.follow(f)...)
		}
	}
	return all
}

// follow returns the requests that a frame of the client completes.
func (p *protocol) follow(f frame) (all []sim.StoreRequest) {
	switch call := p.calls[f.stream()]; {
	case f.kind() == frameHeaders, f.kind() == frameContinuation:
		p.opening = f.stream()
		_, _ = p.headers.Write(f.content()) // the server closes a connection whose headers are malformed
		if f.has(flagEndHeaders) {
			_ = p.headers.Close()
		}
	case f.kind() == frameReset:
		delete(p.calls, f.stream())
	case f.kind() == frameData && call != nil:
		for data := f.content(); len(data) > 0; {
			var message []byte
			if message, data = call.messages.Scan(data, grpcMessage); message != nil {
				all = append(all, sim.StoreRequest{Name: call.method, Stream: f.stream()})
			}
		}
		if f.has(flagEndStream) {
			delete(p.calls, f.stream())
		}
	}
	return all
}

// Replies takes a message or an error for a reply. The first headers of a stream may come long before either.
func (p *protocol) Replies(chunk []byte) (streams []uint32) {
	if p.isGateway {
		return []uint32{0}
	}
	for len(chunk) > 0 {
		var f frame
		if f, chunk = p.received.Scan(chunk, frameStart); f == nil {
			break
		}
		isTrailer := f.kind() == frameHeaders && f.has(flagEndStream)
		if f.kind() == frameData || isTrailer {
			streams = append(streams, f.stream())
		}
	}
	return streams
}

// gatewayLine matches the first line of a request to etcd's JSON gateway.
var gatewayLine = regexp.MustCompile(`^POST /v3\w*/(\S+) HTTP/1`)

// gatewayMethods has the RPC behind each path of the gateway that a lock may use.
var gatewayMethods = map[string]string{
	"kv/range": "Range", "kv/put": "Put", "kv/deleterange": "DeleteRange", "kv/txn": "Txn", "watch": "Watch",
	"lease/grant": "LeaseGrant", "lease/keepalive": "LeaseKeepAlive", "lease/revoke": "LeaseRevoke",
	"lease/timetolive": "LeaseTimeToLive", "lock/lock": "Lock", "lock/unlock": "Unlock",
	"kv/lease/revoke": "LeaseRevoke", "kv/lease/timetolive": "LeaseTimeToLive",
}

// gatewayRequests returns the request that a chunk begins. HTTP/1 has one at a time, so each begins a chunk.
func gatewayRequests(chunk []byte) []sim.StoreRequest {
	line, _, _ := bytes.Cut(chunk, []byte("\r\n"))
	if m := gatewayLine.FindSubmatch(line); m != nil && gatewayMethods[string(m[1])] != "" {
		return []sim.StoreRequest{{Name: gatewayMethods[string(m[1])]}}
	}
	return nil
}
