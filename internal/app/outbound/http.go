package outbound

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/wiremock"
)

// encodeResponse returns the bytes with which a response answers a request.
func encodeResponse(r wiremock.Response, request *http.Request) []byte {
	if r.Status == http.StatusNoContent || r.Status == http.StatusNotModified {
		r.Body = ""
	}
	var b bytes.Buffer
	whole := http.Response{
		StatusCode: r.Status, ProtoMajor: 1, ProtoMinor: 1, Header: r.Header, Request: request, Close: request.Close,
		ContentLength: int64(len(r.Body)), Body: io.NopCloser(strings.NewReader(r.Body)),
	}
	_ = whole.Write(&b) // a buffer does not fail
	return b.Bytes()
}

func readResponse(mock io.Reader, request *http.Request) (wiremock.Response, error) {
	r, err := http.ReadResponse(bufio.NewReader(mock), request)
	if err != nil {
		return wiremock.Response{}, err
	}
	body, err := io.ReadAll(r.Body)
	for _, name := range []string{"Connection", "Date"} { // the mock's date is in real time
		r.Header.Del(name)
	}
	return wiremock.Response{Status: r.StatusCode, Header: r.Header, Body: string(body)}, err
}

// encode returns the bytes of the call for a mock.
func (c *Call) encode() []byte {
	r := c.request.Clone(c.request.Context())
	r.Body = io.NopCloser(strings.NewReader(c.request.Text))
	r.ContentLength, r.TransferEncoding = int64(len(c.request.Text)), nil
	r.Header.Del("Expect")
	var b bytes.Buffer
	_ = r.Write(&b) // a buffer does not fail
	return b.Bytes()
}

var (
	errHTTP2   = errors.New("HTTP/2 is not supported: let the client use HTTP/1.1")
	errTunnel  = errors.New("a tunnel through a proxy is not supported: turn the proxy off for the test")
	errUpgrade = errors.New("a WebSocket is not supported: name a test server for it with --real")
)

// readRequest reads the next HTTP request.
func (c *Conn) readRequest(r *bufio.Reader) error {
	if err := peekMethod(r); err != nil {
		return err
	}
	request, err := http.ReadRequest(r)
	switch {
	case err != nil:
		return err
	case request.ProtoMajor > 1:
		return errHTTP2
	case request.Method == http.MethodConnect:
		return errTunnel
	case strings.EqualFold(request.Header.Get("Upgrade"), "websocket"):
		return errUpgrade
	}
	c.provider.protocols[c.address] = httpProtocol
	if strings.EqualFold(request.Header.Get("Expect"), "100-continue") {
		c.reply("HTTP/1.1 100 Continue\r\n")
	}
	var body strings.Builder
	body.Grow(int(min(max(request.ContentLength, 0), MaxCallSize)))
	if _, err := io.Copy(&body, request.Body); err != nil {
		return err
	}
	if request.Host == "" {
		request.Host = c.address
	}
	host := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(request.Host), ":80"), ":443")
	target := host + "/" + strings.TrimPrefix(request.URL.EscapedPath(), "/")
	whole := &wiremock.Request{Request: request, Text: body.String(), UsesTLS: c.usesTLS}
	call := &Call{Method: request.Method, Target: target, request: whole, worker: c.Worker}
	c.parsed = append(c.parsed, message{call: call})
	return nil
}

// peekMethod fails unless a method comes next. The parser would wait for the end of a line, which a binary protocol
// may never send.
func peekMethod(r *bufio.Reader) error {
	const maxMethod = 20
	for n := 1; n <= maxMethod; n++ {
		start, err := r.Peek(n)
		if err != nil {
			return err
		}
		switch last := start[n-1]; {
		case last == ' ' && n > 1:
			return nil
		case last < 'A' || last > 'Z':
			return ErrOtherProtocol
		}
	}
	return ErrOtherProtocol
}
