package etcdrpc

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"golang.org/x/net/http2/hpack"

	"github.com/holdfast-io/holdfast/internal/world/sim"
)

func frameOf(kind, flags byte, stream uint32, payload string) string {
	b := binary.BigEndian.AppendUint32(nil, uint32(len(payload))<<8|uint32(kind))
	return string(binary.BigEndian.AppendUint32(append(b, flags), stream)) + payload
}

func TestEachMessageOfAnRPCIsARequest(t *testing.T) {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block) // it refers to a path that it has sent before by a number
	headers := func(method string) string {
		block.Reset()
		if err := encoder.WriteField(hpack.HeaderField{Name: ":path", Value: "/etcdserverpb." + method}); err != nil {
			t.Fatal(err)
		}
		return block.String()
	}
	const message, ping = "\x00\x00\x00\x00\x02ab", 6
	sent := http2Preface + frameOf(ping, 0, 0, "12345678") +
		frameOf(frameHeaders, flagEndHeaders, 1, headers("Lease/LeaseKeepAlive")) + frameOf(frameData, 0, 1, message)
	txn := headers("KV/Txn")
	sent += frameOf(frameHeaders, flagPriority, 3, "12345"+txn[:4]) +
		frameOf(frameContinuation, flagEndHeaders, 3, txn[4:]) +
		frameOf(frameData, flagPadded, 3, "\x02"+message[:6]+"..") +
		frameOf(frameData, 0, 1, message) + frameOf(frameData, flagEndStream, 3, message[6:]) +
		frameOf(frameHeaders, flagEndHeaders, 5, headers("KV/Txn")) + frameOf(frameData, flagEndStream, 5, message)
	for _, size := range []int{1, 10, len(sent)} {
		var got []sim.StoreRequest
		p := NewProtocol()
		for chunk := range slices.Chunk([]byte(sent), size) {
			got = append(got, p.Requests(chunk)...)
		}
		if want := "[{LeaseKeepAlive 1} {LeaseKeepAlive 1} {Txn 3} {Txn 5}]"; fmt.Sprint(got) != want {
			t.Errorf("in chunks of %d: got %v, want %s", size, got, want)
		}
	}
}

func TestAMessageOrAnErrorAnswersAnRPC(t *testing.T) {
	received := frameOf(frameHeaders, flagEndHeaders, 1, "h") + frameOf(frameData, 0, 3, "message") +
		frameOf(frameHeaders, flagEndHeaders|flagEndStream, 5, "error")
	if got, want := NewProtocol().Replies([]byte(received)), []uint32{3, 5}; !slices.Equal(got, want) {
		t.Errorf("the streams %v are answered, want %v", got, want)
	}
}

func TestARequestToTheGatewayHasTheNameOfItsRPC(t *testing.T) {
	p := NewProtocol()
	var got []sim.StoreRequest
	for _, chunk := range []string{"POST /v3/lease/grant HTTP/1.1\r\n\r\n", "{}", "POST /v3beta/kv/txn HTTP/1.1\r\n"} {
		got = append(got, p.Requests([]byte(chunk))...)
	}
	if want := "[{LeaseGrant 0} {Txn 0}]"; fmt.Sprint(got) != want || len(p.Replies([]byte("HTTP/1.1 200"))) != 1 {
		t.Errorf("got %v, want %s and a reply", got, want)
	}
}
