package offline

import (
	"net"
	"testing"
	"testing/synctest"
)

func TestOnlyAConfinedBubbleIsBlocked(t *testing.T) {
	Enable()
	Enforce()
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	address := server.Addr().String()
	dial := func(t *testing.T) {
		conn, err := net.DialTCP("tcp", nil, server.Addr().(*net.TCPAddr))
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.Close()
	}
	outcome := make(chan string, 1)
	report := func(address string) { outcome <- address }
	go synctest.Test(new(testing.T), func(t *testing.T) { // it never returns
		Confine(Policy{Blocked: report})
		dial(t)
		report("nothing")
	})
	if got := <-outcome; got != address {
		t.Fatalf("%s was blocked, want %s", got, address)
	}
	// The blocked goroutine is still in its call, and must not be taken for any of these.
	dial(t)
	synctest.Test(t, dial)
	synctest.Test(t, func(t *testing.T) {
		Confine(Policy{Allows: func(to string) bool { return to == address }, Blocked: report})
		dial(t)
	})
}
