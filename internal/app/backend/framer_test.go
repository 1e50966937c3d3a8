package backend

import (
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

func pgMessage(kind byte, body string) string {
	return string(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body)))) + body
}

func pg(kinds string) (b string) {
	for _, kind := range []byte(kinds) {
		b += pgMessage(kind, "\x00\x00\x00\x00")
	}
	return b
}

func packet(sequence byte, payload string) string {
	return string(binary.LittleEndian.AppendUint32(nil, uint32(len(payload))|uint32(sequence)<<24)) + payload
}

// The beginnings of a connection.
func postgres(turns ...string) []string {
	return append([]string{"\x00\x00\x00\x08\x00\x03\x00\x00", pg("RSKZ")}, turns...)
}

func mysql(turns ...string) []string {
	return append([]string{"", packet(0, "\x0a"), packet(1, "\x00\x02\x00\x00"), packet(2, "\x00")}, turns...)
}

var (
	query, uptime = packet(0, "\x03q"), packet(1, "Uptime: 1")
	columns       = packet(1, "\x01") + packet(2, "\x03def") + packet(3, "\xfe\x00\x00\x0a\x00")
)

const (
	get, ok = "GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
	expect  = "PUT / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n"
	proceed = "HTTP/1.1 100 Continue\r\n\r\n"
	chunked = "Transfer-Encoding: gzip, chunked\r\n\r\n1;a=b\r\n\n\r\n0\r\nSum: 1\r\n\r\n"
)

// dialog has requests and replies in turn. Each reply is complete with its last byte, unless the
// dialog ends in something unsupported.
type dialog struct {
	name, protocol string
	turns          []string
	unsupported    string
}

var dialogs = []dialog{
	{"queries", wire.Postgres, postgres(pg("Q"), pg("TDCZ"), pg("PBDES"), pg("12nCZ")), ""},
	{"error before Sync", wire.Postgres, postgres(pg("PDH"), pg("1tT"), pg("BEH"), pg("E"), pg("BES"), pg("Z")), ""},
	{"pipeline", wire.Postgres, postgres(pg("PBE"), "", pg("SPBESPB"), pg("1EZ12CZ"), pg("ES"), pg("12CZ")), ""},
	{"COPY", wire.Postgres, postgres(pg("Q"), pg("G"), pg("dd"), "", pg("dc"), pg("CG"), pg("f"), pg("EZ")), ""},
	{"COPY with its data at once", wire.Postgres, postgres(pg("Qddc"), pg("GCZ"), pg("Qd"), pg("G"), pg("c"), pg("CZ")), ""},
	{"COPY that is refused", wire.Postgres, postgres(pg("Qd"), pg("EZ"), pg("dc"), "", pg("Q"), pg("CZ")), ""},
	{"COPY ignores Sync", wire.Postgres, postgres(pg("PBES"), pg("12G"), pg("dcS"), pg("CZ")), ""},
	{"COPY TO", wire.Postgres, postgres(pg("Q"), pg("HddcCZ")), ""},
	{"LISTEN", wire.Postgres, postgres(pg("Q"), pgMessage('C', "LISTEN\x00")+pg("Z"), pg("Q"), pg("CAZ")), ""},
	{"notification without LISTEN", wire.Postgres, postgres(pg("Q"), pg("A")), "LISTEN"},
	{"replication", wire.Postgres, postgres(pg("Q"), pg("W")), "replication"},
	{"TLS at once", wire.Postgres, []string{"\x16\x03\x01", ""}, "TLS"},

	{"query", wire.MySQL, mysql(query, packet(1, "\x00")+uptime), ""},
	{"half a request", wire.MySQL, mysql(query+query[:5], "", query[5:], packet(1, "\x00")+packet(1, "\x00")+uptime), ""},
	{"the client's own COM_STATISTICS", wire.MySQL, mysql(packet(0, "\x09"), uptime+uptime), ""},
	{"rows that begin with NULL", wire.MySQL, mysql(query, columns+packet(4, "\x00")+packet(1, "\xfb")+packet(2, "\xfe")+uptime), ""},
	{"file", wire.MySQL, mysql(query, packet(1, "\xfba.csv")), "LOAD DATA LOCAL"},
	{"file after rows", wire.MySQL, mysql(query, columns+packet(4, "\x011")+packet(5, "\xfe")+packet(6, "\xfba.csv")), "LOAD DATA LOCAL"},
	{"TLS that was not offered", wire.MySQL, []string{"", packet(0, "\x0a"), packet(1, "\x00\x0a\x00\x00"), ""}, "TLS"},

	{"chunks", wire.HTTP, []string{"POST /100% HTTP/1.1\r\n" + chunked[:40], "", chunked[40:], "HTTP/1.1 200 OK\r\n" + chunked}, ""},
	{"HEAD", wire.HTTP, []string{"HEAD / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"}, ""},
	{"no content", wire.HTTP, []string{get, "HTTP/1.1 204 No\r\n\r\n", get, "HTTP/1.1 304 No\r\nContent-Length: 9\r\n\r\n"}, ""},
	{"hints", wire.HTTP, []string{get, "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n" + ok}, ""},
	{"Expect", wire.HTTP, []string{expect, proceed, "x", ok, expect + "x", proceed + ok, expect, ok, "x", "", get, ok}, ""},
	{"pipelining", wire.HTTP, []string{get + "HEAD / HTTP/1.1\r\n\r\n" + get, ok + strings.TrimSuffix(ok, "ok") + ok}, ""},
	{"upgrade", wire.HTTP, []string{get, "HTTP/1.1 101 Switching\r\n\r\n"}, "WebSocket"},
	{"tunnel", wire.HTTP, []string{"CONNECT a:443 HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\n\r\n"}, "tunnel"},
	{"HTTP/2", wire.HTTP, []string{"PRI * HTTP/2.0\r\n\r\n", ""}, "other than HTTP/1.0"},
	{"TLS", wire.HTTP, []string{"\x16\x03\x01", ""}, "TLS"},
}

// follow feeds a framer in pieces of a size, as a connection does. It returns all that the framer
// did, and the numbers of the replies that it took to be shorter or longer.
func follow(protocol string, turns []string, size int) (log string, wrong []int, err error) {
	f := newFramer(Server{Protocol: protocol})
	for i := 0; i < len(turns); i += 2 {
		var out output
		for piece := range slices.Chunk([]byte(turns[i]), size) {
			if err := f.request(piece, &out); err != nil {
				return log, wrong, err
			}
		}
		left := 0
		for piece := range slices.Chunk([]byte(turns[i+1]), size) {
			for len(piece) > 0 && f.status().expecting {
				if piece, err = f.reply(piece, &out); err != nil {
					return log, wrong, err
				}
			}
			left += len(piece)
		}
		if left > 0 || f.status().expecting {
			wrong = append(wrong, i/2)
		}
		log += fmt.Sprintf("%q %q %+v %d\n", out.toServer, out.toClient, f.status(), left)
	}
	return log, wrong, nil
}

func TestReplyIsCompleteWithItsLastByte(t *testing.T) {
	for _, d := range dialogs {
		log, wrong, err := follow(d.protocol, d.turns, 1)
		if len(wrong) > 0 {
			t.Errorf("%s, %s: the replies %v end elsewhere:\n%s", d.protocol, d.name, wrong, log)
		}
		if errors.Is(err, errors.ErrUnsupported) != (d.unsupported != "") || !strings.Contains(fmt.Sprint(err), d.unsupported) {
			t.Errorf("%s, %s: error %v, want %q", d.protocol, d.name, err, d.unsupported)
		}
	}
}

// A continuation may look like a command that has no answer, or like the end of the reply.
func TestMySQLContinuationIsPartOfItsPacket(t *testing.T) {
	filler := strings.Repeat("x", 0xffffff-1)
	f, out := &mysqlFramer{greeted: true, sentLogin: true, ready: true}, &output{}
	for i, part := range []string{packet(0, "\x03"+filler), packet(0, "\x19")} {
		if err := f.request([]byte(part), out); err != nil || f.status().expecting != (i == 1) {
			t.Fatalf("after packet %d: %+v, %v", i, f.status(), err)
		}
	}
	reply := packet(0, "\xfe"+filler) + uptime
	for rest := []byte(reply + uptime); len(rest) > 0 && f.status().expecting; {
		rest, _ = f.reply(rest, out)
	}
	if string(out.toClient) != reply || f.status().expecting {
		t.Errorf("the client gets %d of %d bytes: %+v", len(out.toClient), len(reply), f.status())
	}
}

func TestFramersDoNotKeepLargeMessages(t *testing.T) {
	const pieces, size = 256, 64 << 10
	for _, d := range []dialog{
		{protocol: wire.Postgres, turns: postgres(pg("Q"), "D\x3f\xff\xff\xff")},
		{protocol: wire.HTTP, turns: []string{get, "HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n"}},
		{protocol: wire.HTTP, turns: []string{get, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffffff\r\n"}},
	} {
		f, out, piece := newFramer(Server{Protocol: d.protocol}), &output{toClient: make([]byte, 0, 2*size)}, make([]byte, size)
		for turn := range slices.Chunk(d.turns, 2) {
			_ = f.request([]byte(turn[0]), out)
			for rest := []byte(turn[1]); len(rest) > 0; {
				rest, _ = f.reply(rest, out)
			}
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for range pieces {
			out.toClient = out.toClient[:0]
			_, _ = f.reply(piece, out)
		}
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > pieces*size/16 || len(out.toClient) != size || !f.status().expecting {
			t.Errorf("%q: %d bytes allocated, %d passed on, %+v", d.turns, allocated, len(out.toClient), f.status())
		}
	}
}

// FuzzFramers checks that nothing panics, that the pieces in which bytes come do not matter, and
// that a framer invents few bytes.
func FuzzFramers(f *testing.F) {
	for _, d := range dialogs {
		turns := append(make([]string, 2), d.turns...)[len(d.turns)-2:]
		f.Add(turns[0], turns[1], turns[2], turns[3], uint8(0))
	}
	f.Fuzz(func(t *testing.T, request1, reply1, request2, reply2 string, size uint8) {
		own := []string{request1, reply1, request2, reply2}
		for protocol, login := range map[string][]string{wire.Postgres: postgres(), wire.MySQL: mysql(), wire.HTTP: nil} {
			for _, turns := range [][]string{own, slices.Concat(login, own)} {
				whole, _, wholeErr := follow(protocol, turns, 1<<30)
				split, _, splitErr := follow(protocol, turns, int(size)+1)
				if whole != split || wholeErr != splitErr {
					t.Fatalf("%s at once: %v\n%s\nin pieces: %v\n%s", protocol, wholeErr, whole, splitErr, split)
				}
				if limit := 16*len(strings.Join(turns, "")) + 200*len(turns); len(whole) > limit {
					t.Fatalf("%s: %q became\n%s", protocol, turns, whole)
				}
			}
		}
	})
}
