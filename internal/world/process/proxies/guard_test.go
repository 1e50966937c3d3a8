package proxies

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// The requests arrive byte by byte, and the server uses TLS.
func TestGuardSendsNoByteOfARefusedRequest(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	defer certified.Close()
	server, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: certified.TLS.Certificates})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	trust := &tls.Config{RootCAs: certified.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs, ServerName: "127.0.0.1"}
	guard := Guard{Addr: server.Addr().String(), TLS: trust, Allow: func(args []string) []string {
		if args[1] != "own" {
			return nil
		}
		return args
	}}
	relay, err := guard.Start("guard", "127.0.0.1", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer relay.Close()
	client, err := net.Dial("tcp", relay.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	send := func(requests []byte) {
		for i := range requests {
			if _, err := client.Write(requests[i : i+1]); err != nil {
				t.Fatal(err)
			}
		}
	}
	allowed := append(resp.Command("SET", "own", "a\r\nb"), "DEL own\r\n"...)
	send(allowed)
	conn, err := server.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	got := make([]byte, len(allowed))
	if _, err := io.ReadFull(conn, got); err != nil || string(got) != string(allowed) {
		t.Fatalf("got %q, %v", got, err)
	}
	send(resp.Command("DEL", "billing"))
	if n, err := conn.Read(got); err == nil {
		t.Errorf("the server has received %q", got[:n])
	}
}
