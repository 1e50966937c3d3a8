package wire

import (
	"fmt"
	"testing"
)

// sized returns the end of a head, and a body.
func sized(body string) string { return fmt.Sprintf("Content-Length: %d\r\n\r\n%s", len(body), body) }

func chunked(body string) string {
	return fmt.Sprintf("Transfer-Encoding: chunked\r\n\r\n%x;a=b\r\n%s\r\n0\r\nTrailer: 1\r\n\r\n", len(body), body)
}

const innerRequest, innerReply = "DELETE /no HTTP/1.1\r\n\r\n", "HTTP/1.1 500 No\r\n\r\n"

var httpConversations = []conversation{
	{"bodies that look like heads", HTTP, []turn{
		{"POST /pay?key=Zq7 HTTP/1.1\r\nAuthorization: Zq7\r\n" + sized(innerRequest), "POST /pay", "HTTP/1.1 201 Created\r\n" + sized(innerReply), []string{"201"}},
		{"PUT /a HTTP/1.1\r\n" + chunked(innerRequest), "PUT /a", "HTTP/1.1 200 OK\r\n" + chunked(innerReply), []string{"200"}},
		{"GET /b HTTP/1.0\r\n\r\n", "GET /b", "HTTP/1.0 404 No\r\n\r\n" + innerReply, []string{"404"}},
	}},
	{"interim replies", HTTP, []turn{
		{"POST /a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n", "POST /a", "HTTP/1.1 100 Continue\r\n\r\n", nil},
		{"ab", "", "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\n" + sized(""), []string{"200"}},
	}},
	{"a pipeline of replies without bodies", HTTP, []turn{{
		"HEAD /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\nDELETE /c HTTP/1.1\r\n\r\nGET /d HTTP/1.1\r\n\r\n", "HEAD /a; GET /b; DELETE /c; GET /d",
		"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nHTTP/1.1 304 Same\r\nContent-Length: 99\r\n\r\nHTTP/1.1 204 None\r\n\r\nHTTP/1.1 200 OK\r\n" + sized("a"),
		[]string{"200", "304", "204", "200"},
	}}},
	{"an upgrade", HTTP, []turn{
		{"GET /ws HTTP/1.1\r\nUpgrade: websocket\r\n\r\n", "GET /ws", "HTTP/1.1 101 Switching\r\n\r\n", []string{"101"}},
		{innerRequest, "", innerReply, nil},
	}},
}

func TestEffectsOfHTTPMethods(t *testing.T) {
	for method, want := range map[string]Effect{"HEAD": Reads, "GET": MayWrite, "PROPFIND": MayWrite, "M-SEARCH": MayWrite, "POST": Writes} {
		if got := NewDecoder(HTTP).Request([]byte(method + " / HTTP/1.1\r\n\r\n")).Effect; got != want {
			t.Errorf("%s has the effect %d, want %d", method, got, want)
		}
	}
}
