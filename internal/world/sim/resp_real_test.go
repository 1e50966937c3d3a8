//go:build integration

package sim

import (
	"io"
	"net"
	"strings"
	"testing"
)

// TestRequestsAreParsedAsByRedis compares all that both send on a connection.
func TestRequestsAreParsedAsByRedis(t *testing.T) {
	p := newPair(t)
	large, long := strings.Repeat("v", 3<<20), strings.Repeat("1", maxInline+1)
	for _, request := range []string{
		string(encode([]string{"SET", "k", large})) + "STRLEN k\r\nGET k\r\n",
		"PING\r\n", "ping\n", "\r\n \t\r\n\nPING\r\n", "  ECHO \t a\vb  \r\n", "ECHO a\r\n*1\r\n$4\r\nPING\r\n", "nonsense a\r\n",
		`ECHO "a b\n\x41\xzz\"\q"` + "\r\n", `ECHO 'a\'b\n'` + "\r\n", `ECHO a"b c"` + "\r\n", "ECHO \"\"\r\n",
		"ECHO \"a\r\n", "ECHO 'a'b\r\n", "ECHO \"a\\\r\n", "ECHO " + long[:60_000] + "\r\n", long,
		"*0\r\n*-1\r\n*-7\r\nPING\r\n", "*x\r\n", "*+1\r\n", "*01\r\n", "*\r\n", "*2147483648\r\n", "*1048577\r\n", "*" + long[1:],
		"*1\r\n:1\r\n", "*1\r\n\r\n", "*1\r\n$-1\r\n", "*1\r\n$536870913\r\n", "*1\r\n$536870912\r\n", "*1\r\n$" + long[1:],
		"*1\rx$4\rxPINGxx", "*1\n$4\nPING\n",
	} {
		conn := p.real.dial(t)
		got := p.node.newSession("c1").feed(request).reply
		if _, err := io.WriteString(conn, request); err != nil {
			t.Fatal(err)
		}
		want := make([]byte, len(got))
		if len(got) > maxInline { // Redis drops what it has not sent when the client closes
			_, _ = io.ReadFull(conn, want)
		} else {
			_ = conn.Conn.(*net.TCPConn).CloseWrite()
			want, _ = io.ReadAll(conn)
		}
		if !sameReply(string(want), string(got)) {
			t.Errorf("%.60q:\n  Redis %.100q\n  sim   %.100q", request, want, got)
		}
	}
}
