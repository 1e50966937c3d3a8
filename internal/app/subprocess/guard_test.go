//go:build linux

package subprocess

import (
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
)

// TestDialHelper is the Go program of a setup or a check: it connects to the address in DIAL.
func TestDialHelper(t *testing.T) {
	address := strings.TrimPrefix(os.Getenv("DIAL"), "redis://")
	if address == "" {
		return
	}
	network := "tcp"
	if strings.HasPrefix(address, "/") {
		network = "unix"
	}
	conn, err := net.Dial(network, address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if os.Getenv("DIAL") == os.Getenv(redisVariable) {
		fmt.Fprint(conn, "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n")
		if _, err := conn.Read(make([]byte, 16)); err != nil {
			t.Fatal(err)
		}
	}
}
