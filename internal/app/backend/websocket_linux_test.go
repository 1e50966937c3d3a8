package backend

import (
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

const (
	upgraded = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: WebSocket\r\n\r\n"
	// A client masks its frames, here with zeros.
	clientText, serverText = "\x81\x81\x00\x00\x00\x00a", "\x81\x01b"
	serverPing, clientPong = "\x89\x01p", "\x8a\x81\x00\x00\x00\x00p"
	clientClose            = "\x88\x80\x00\x00\x00\x00"
)

func TestWebSocketPassesThrough(t *testing.T) {
	c := dialHTTP(t, func(c net.Conn, _ *http.Request) {
		_, _ = io.WriteString(c, upgraded)
		for _, turn := range [][2]string{{clientText, serverPing}, {clientPong, serverText}} {
			got := make([]byte, len(turn[0]))
			if _, err := io.ReadFull(c, got); err != nil || string(got) != turn[0] {
				t.Errorf("the server got %q, %v, want %q", got, err, turn[0])
			}
			_, _ = io.WriteString(c, turn[1])
		}
		_, _ = io.Copy(io.Discard, c)
	})
	wantReply(t, c, get, upgraded)
	wantReply(t, c, clientText, serverText)
}

func TestWebSocketMessageThatNobodyAskedForIsUnsupported(t *testing.T) {
	push := make(chan struct{})
	c := dialHTTP(t, func(c net.Conn, _ *http.Request) {
		_, _ = io.WriteString(c, upgraded)
		<-push
		_, _ = io.WriteString(c, serverText)
	}).(*conn)
	wantReply(t, c, get, upgraded)
	close(push)
	for ready := 0; ready <= 0; {
		ready, _ = unix.Poll([]unix.PollFd{{Fd: int32(c.Descriptor()), Events: unix.POLLIN}}, -1)
	}
	wantReply(t, c, clientClose, "")
	_, _, err := c.network.Finish()
	if !errors.Is(err, errors.ErrUnsupported) || !strings.Contains(err.Error(), "on its own") {
		t.Errorf("the run ends with %v", err)
	}
}
