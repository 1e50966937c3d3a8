package proxies

import (
	"reflect"
	"strings"
	"testing"
)

func TestRepliesAreCounted(t *testing.T) {
	var r replyScanner
	stream := "+OK\r\n>2\r\n$1\r\na\r\n:1\r\n%1\r\n$1\r\nk\r\n*2\r\n:1\r\n$-1\r\n:7\r\n"
	var passed strings.Builder
	for i := range len(stream) { // byte by byte: replies come in any pieces
		pass, goOn := r.feed([]byte{stream[i]}, 3)
		passed.Write(pass)
		if !goOn {
			break
		}
	}
	if want := strings.TrimSuffix(stream, ":7\r\n"); passed.String() != want {
		t.Errorf("before the third reply %q passed, want %q", passed.String(), want)
	}
	var q requestScanner
	if got := q.feed([]byte("*2\r\n$3\r\nGET\r\n$1\r\nk\r\nPING\r\n*1\r\n$4\r\nTI")); !reflect.DeepEqual(got, []string{"GET", "PING"}) {
		t.Errorf("the requests are %q", got)
	}
	if got := q.feed([]byte("ME\r\n")); !reflect.DeepEqual(got, []string{"TIME"}) {
		t.Errorf("the request in two pieces is %q", got)
	}
}
