package backend

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

const (
	get, ok = "GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
	expect  = "PUT / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n"
)

// dialHTTP connects to a server that handles each connection with serve, and then closes it.
func dialHTTP(t *testing.T, serve func(net.Conn, *http.Request)) net.Conn {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var server sync.WaitGroup
	server.Go(func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			if r, err := http.ReadRequest(bufio.NewReader(c)); err == nil {
				serve(c, r)
			}
			_ = c.Close()
		}
	})
	address := listener.Addr().String()
	n := NewNetwork(t.Context(), []Server{{Protocol: wire.HTTP, Address: address}}, nil)
	t.Cleanup(func() {
		if _, _, err := n.Finish(); err != nil {
			t.Error(err)
		}
		_ = listener.Close()
		server.Wait()
	})
	c, _, err := n.Dial(address)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func wantReply(t *testing.T, c net.Conn, request, want string) {
	t.Helper()
	if _, err := io.WriteString(c, request); err != nil {
		t.Fatal(err)
	}
	got := make([]byte, len(want))
	if n, err := io.ReadFull(c, got); err != nil || string(got) != want {
		t.Fatalf("got %d bytes, %.60q, %v; want %d, %.60q", n, got, err, len(want), want)
	}
}

func TestServerMayReplyWhileItReads(t *testing.T) {
	body := strings.Repeat("x", 32<<20) // more than the kernel buffers
	header := fmt.Sprintf("Content-Length: %d\r\n\r\n", len(body))
	c := dialHTTP(t, func(c net.Conn, r *http.Request) {
		_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\n"+header)
		_, _ = io.Copy(c, r.Body)
	})
	wantReply(t, c, "PUT / HTTP/1.1\r\n"+header+body, "HTTP/1.1 200 OK\r\n"+header+body)
}

func TestServerMayIgnoreExpect(t *testing.T) {
	c := dialHTTP(t, func(c net.Conn, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		_, _ = io.WriteString(c, ok)
	})
	wantReply(t, c, expect, "")
	wantReply(t, c, "x", ok)
}

func TestIdleConnectionOutlivesTheServersTimeout(t *testing.T) {
	c := dialHTTP(t, func(c net.Conn, _ *http.Request) { _, _ = io.WriteString(c, ok) })
	wantReply(t, c, get, ok)
	for ready := 0; ready <= 0; { // until the hangup has arrived
		ready, _ = unix.Poll([]unix.PollFd{{Fd: int32(c.(*conn).Descriptor()), Events: unix.POLLIN}}, -1)
	}
	wantReply(t, c, get, ok)
}
