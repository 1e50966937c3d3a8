package wire

import (
	"errors"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

const (
	upgraded = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: WebSocket\r\n\r\n"
	// A client masks its frames, here with zeros.
	clientText, serverText   = "\x81\x81\x00\x00\x00\x00a", "\x81\x01b"
	clientPing, serverPong   = "\x89\x80\x00\x00\x00\x00", "\x8a\x00"
	serverPing               = "\x89\x01p"
	clientClose, serverClose = "\x88\x80\x00\x00\x00\x00", "\x88\x00"
)

func TestWebSocketFramesInAnyPieces(t *testing.T) {
	fragments := "\x02\x7e\x01\x00" + strings.Repeat("\x89", 256) + "\x80\x7f\x00\x00\x00\x00\x00\x00\x00\x01\x88"
	turns := []string{get, upgraded + serverText, clientText, serverPing + fragments, clientClose, serverClose}
	whole, _, err := follow(HTTP, turns, 1<<20)
	if pieces, _, _ := follow(HTTP, turns, 1); err != nil || pieces != whole {
		t.Errorf("error %v; whole:\n%sin pieces:\n%s", err, whole, pieces)
	}
	if !strings.Contains(whole, "Closing:true") {
		t.Errorf("the connection does not end:\n%s", whole)
	}
}

func TestWebSocketWaitsOnlyForWhatMayCome(t *testing.T) {
	f, out := &websocketFramer{}, &framing.Output{}
	for i, want := range []bool{true, true, false} {
		_ = f.Request([]byte(clientText), out)
		if f.Status().Expecting != want {
			t.Errorf("after %d messages without a reply: %+v", i+1, f.Status())
		}
	}
	_ = f.Request([]byte(clientPing), out)
	if !f.Status().Expecting {
		t.Error("a ping has a reply")
	}
	if _, err := f.Reply([]byte(serverPong), out); err != nil || f.Status().Expecting {
		t.Errorf("after the pong: %+v, %v", f.Status(), err)
	}
	if _, err := f.Reply([]byte(serverText), out); !errors.Is(err, errUnasked) {
		t.Errorf("a reply that nobody has waited for: %v", err)
	}
}
