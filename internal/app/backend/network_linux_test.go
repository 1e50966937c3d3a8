package backend

import (
	"io"
	"net"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// TestLoginTimeoutFailsTheRun has a server that greets and hangs up before the client logs in.
func TestLoginTimeoutFailsTheRun(t *testing.T) {
	const greeting, login = "\x01\x00\x00\x00\x0a", "\x01\x00\x00\x01x"
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		if server, err := listener.Accept(); err == nil {
			_, _ = io.WriteString(server, greeting)
			_ = server.Close()
		}
	}()
	address := listener.Addr().String()
	n := NewNetwork(t.Context(), []Server{{Protocol: wire.MySQL, Address: address}}, nil)
	c, _, err := n.Dial(address)
	if err != nil {
		t.Fatal(err)
	}
	for ready := 0; ready <= 0; { // until the hangup has arrived
		ready, _ = unix.Poll([]unix.PollFd{{Fd: int32(c.(*conn).Descriptor()), Events: unix.POLLIN}}, -1)
	}
	_, _ = io.WriteString(c, login)
	if _, _, err := n.Finish(); err == nil || !strings.Contains(err.Error(), "connect_timeout") {
		t.Errorf("the run's failure is %v, want advice on connect_timeout", err)
	}
}
