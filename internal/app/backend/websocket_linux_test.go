package backend

import (
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

const (
	upgraded = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: WebSocket\r\n\r\n"
	// A client masks its frames, here with zeros.
	clientText, serverText   = "\x81\x81\x00\x00\x00\x00a", "\x81\x01b"
	clientPing, serverPong   = "\x89\x80\x00\x00\x00\x00", "\x8a\x00"
	serverPing, clientPong   = "\x89\x01p", "\x8a\x81\x00\x00\x00\x00p"
	clientClose, serverClose = "\x88\x80\x00\x00\x00\x00", "\x88\x00"
)

func TestWebSocketFramesInAnyPieces(t *testing.T) {
	fragments := "\x02\x7e\x01\x00" + strings.Repeat("\x89", 256) + "\x80\x7f\x00\x00\x00\x00\x00\x00\x00\x01\x88"
	turns := []string{get, upgraded + serverText, clientText, serverPing + fragments, clientClose, serverClose}
	whole, _, err := follow(wire.HTTP, turns, 1<<20)
	if pieces, _, _ := follow(wire.HTTP, turns, 1); err != nil || pieces != whole {
		t.Errorf("error %v; whole:\n%sin pieces:\n%s", err, whole, pieces)
	}
	if !strings.Contains(whole, "closing:true") {
		t.Errorf("the connection does not end:\n%s", whole)
	}
}

func TestWebSocketWaitsOnlyForWhatMayCome(t *testing.T) {
	f, out := &websocketFramer{}, &output{}
	for i, want := range []bool{true, true, false} {
		_ = f.request([]byte(clientText), out)
		if f.status().expecting != want {
			t.Errorf("after %d messages without a reply: %+v", i+1, f.status())
		}
	}
	_ = f.request([]byte(clientPing), out)
	if !f.status().expecting {
		t.Error("a ping has a reply")
	}
	if _, err := f.reply([]byte(serverPong), out); err != nil || f.status().expecting {
		t.Errorf("after the pong: %+v, %v", f.status(), err)
	}
	if _, err := f.reply([]byte(serverText), out); !errors.Is(err, errUnasked) {
		t.Errorf("a reply that nobody has waited for: %v", err)
	}
}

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
		ready, _ = unix.Poll([]unix.PollFd{{Fd: int32(c.fd), Events: unix.POLLIN}}, -1)
	}
	wantReply(t, c, clientClose, "")
	if _, _, err := c.network.Finish(); !errors.Is(err, errUnasked) {
		t.Errorf("the run ends with %v", err)
	}
}
