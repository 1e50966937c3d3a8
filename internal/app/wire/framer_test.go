package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

func pgKinds(kinds string) (b string) {
	for _, kind := range []byte(kinds) {
		b += pg(kind, "\x00\x00\x00\x00")
	}
	return b
}

func packet(sequence byte, payload string) string {
	return string(binary.LittleEndian.AppendUint32(nil, uint32(len(payload))|uint32(sequence)<<24)) + payload
}

// The beginnings of a connection.
func postgresTurns(turns ...string) []string {
	return append([]string{"\x00\x00\x00\x08\x00\x03\x00\x00", pgKinds("RSKZ")}, turns...)
}

func mysqlTurns(turns ...string) []string {
	return append([]string{"", packet(0, "\x0a"), packet(1, "\x00\x02\x00\x00"), packet(2, "\x00")}, turns...)
}

var (
	myQuery, uptime = packet(0, "\x03q"), packet(1, "Uptime: 1")
	columns         = packet(1, "\x01") + packet(2, "\x03def") + packet(3, "\xfe\x00\x00\x0a\x00")
)

const (
	get, ok     = "GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
	expect      = "PUT / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n"
	proceed     = "HTTP/1.1 100 Continue\r\n\r\n"
	chunkedBody = "Transfer-Encoding: gzip, chunked\r\n\r\n1;a=b\r\n\n\r\n0\r\nSum: 1\r\n\r\n"
)

// dialog has requests and replies in turn. Each reply is complete with its last byte, unless the
// dialog ends in something unsupported.
type dialog struct {
	name, protocol string
	turns          []string
	unsupported    string
}

var dialogs = []dialog{
	{"queries", Postgres, postgresTurns(pgKinds("Q"), pgKinds("TDCZ"), pgKinds("PBDES"), pgKinds("12nCZ")), ""},
	{"error before Sync", Postgres, postgresTurns(
		pgKinds("PDH"), pgKinds("1tT"), pgKinds("BEH"), pgKinds("E"), pgKinds("BES"), pgKinds("Z"),
	), ""},
	{"pipeline", Postgres, postgresTurns(
		pgKinds("PBE"), "", pgKinds("SPBESPB"), pgKinds("1EZ12CZ"), pgKinds("ES"), pgKinds("12CZ"),
	), ""},
	{"COPY", Postgres, postgresTurns(
		pgKinds("Q"), pgKinds("G"), pgKinds("dd"), "", pgKinds("dc"), pgKinds("CG"), pgKinds("f"), pgKinds("EZ"),
	), ""},
	{"COPY with its data at once", Postgres, postgresTurns(
		pgKinds("Qddc"), pgKinds("GCZ"), pgKinds("Qd"), pgKinds("G"), pgKinds("c"), pgKinds("CZ"),
	), ""},
	{"COPY that is refused", Postgres, postgresTurns(
		pgKinds("Qd"), pgKinds("EZ"), pgKinds("dc"), "", pgKinds("Q"), pgKinds("CZ"),
	), ""},
	{"COPY ignores Sync", Postgres, postgresTurns(pgKinds("PBES"), pgKinds("12G"), pgKinds("dcS"), pgKinds("CZ")), ""},
	{"COPY TO", Postgres, postgresTurns(pgKinds("Q"), pgKinds("HddcCZ")), ""},
	{"LISTEN", Postgres, postgresTurns(
		pgKinds("Q"), pg('C', "LISTEN\x00")+pgKinds("Z"), pgKinds("Q"), pgKinds("CAZ"),
	), ""},
	{"notification without LISTEN", Postgres, postgresTurns(pgKinds("Q"), pgKinds("A")), "LISTEN"},
	{"replication", Postgres, postgresTurns(pgKinds("Q"), pgKinds("W")), "replication"},
	{"TLS at once", Postgres, []string{"\x16\x03\x01", ""}, "TLS"},

	{"query", MySQL, mysqlTurns(myQuery, packet(1, "\x00")+uptime), ""},
	{"half a request", MySQL, mysqlTurns(
		myQuery+myQuery[:5], "", myQuery[5:], packet(1, "\x00")+packet(1, "\x00")+uptime,
	), ""},
	{"the client's own COM_STATISTICS", MySQL, mysqlTurns(packet(0, "\x09"), uptime+uptime), ""},
	{"rows that begin with NULL", MySQL, mysqlTurns(
		myQuery, columns+packet(4, "\x00")+packet(1, "\xfb")+packet(2, "\xfe")+uptime,
	), ""},
	{"file", MySQL, mysqlTurns(myQuery, packet(1, "\xfba.csv")), "LOAD DATA LOCAL"},
	{"file after rows", MySQL, mysqlTurns(
		myQuery, columns+packet(4, "\x011")+packet(5, "\xfe")+packet(6, "\xfba.csv"),
	), "LOAD DATA LOCAL"},
	{"TLS that was not offered", MySQL, []string{"", packet(0, "\x0a"), packet(1, "\x00\x0a\x00\x00"), ""}, "TLS"},

	{"chunks", HTTP, []string{
		"POST /100% HTTP/1.1\r\n" + chunkedBody[:40], "", chunkedBody[40:], "HTTP/1.1 200 OK\r\n" + chunkedBody,
	}, ""},
	{"HEAD", HTTP, []string{"HEAD / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"}, ""},
	{"no content", HTTP, []string{
		get, "HTTP/1.1 204 No\r\n\r\n", get, "HTTP/1.1 304 No\r\nContent-Length: 9\r\n\r\n",
	}, ""},
	{"hints", HTTP, []string{get, "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n" + ok}, ""},
	{"Expect", HTTP, []string{expect, proceed, "x", ok, expect + "x", proceed + ok, expect, ok, "x", "", get, ok}, ""},
	{"pipelining", HTTP, []string{get + "HEAD / HTTP/1.1\r\n\r\n" + get, ok + strings.TrimSuffix(ok, "ok") + ok}, ""},
	{"upgrade", HTTP, []string{get, "HTTP/1.1 101 Switching\r\n\r\n"}, "WebSocket"},
	{"tunnel", HTTP, []string{"CONNECT a:443 HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\n\r\n"}, "tunnel"},
	{"HTTP/2", HTTP, []string{"PRI * HTTP/2.0\r\n\r\n", ""}, "other than HTTP/1.0"},
	{"TLS", HTTP, []string{"\x16\x03\x01", ""}, "TLS"},
}

// follow feeds a framer in pieces of a size, as a connection does. It returns all that the framer
// did, and the numbers of the replies that it took to be shorter or longer.
func follow(protocol string, turns []string, size int) (log string, wrong []int, err error) {
	f := Lookup(protocol).NewFramer(framing.Server{})
	for i := 0; i < len(turns); i += 2 {
		var out framing.Output
		for piece := range slices.Chunk([]byte(turns[i]), size) {
			if err := f.Request(piece, &out); err != nil {
				return log, wrong, err
			}
		}
		left := 0
		for piece := range slices.Chunk([]byte(turns[i+1]), size) {
			for len(piece) > 0 && f.Status().Expecting {
				if piece, err = f.Reply(piece, &out); err != nil {
					return log, wrong, err
				}
			}
			left += len(piece)
		}
		if left > 0 || f.Status().Expecting {
			wrong = append(wrong, i/2)
		}
		log += fmt.Sprintf("%q %q %+v %d\n", out.ToServer, out.ToClient, f.Status(), left)
	}
	return log, wrong, nil
}

func TestReplyIsCompleteWithItsLastByte(t *testing.T) {
	for _, d := range dialogs {
		log, wrong, err := follow(d.protocol, d.turns, 1)
		if len(wrong) > 0 {
			t.Errorf("%s, %s: the replies %v end elsewhere:\n%s", d.protocol, d.name, wrong, log)
		}
		isUnsupported := errors.Is(err, errors.ErrUnsupported)
		if isUnsupported != (d.unsupported != "") || !strings.Contains(fmt.Sprint(err), d.unsupported) {
			t.Errorf("%s, %s: error %v, want %q", d.protocol, d.name, err, d.unsupported)
		}
	}
}

// A continuation may look like a command that has no answer, or like the end of the reply.
func TestMySQLContinuationIsPartOfItsPacket(t *testing.T) {
	filler := strings.Repeat("x", 0xffffff-1)
	f, out := &mysqlFramer{greeted: true, sentLogin: true, ready: true}, &framing.Output{}
	for i, part := range []string{packet(0, "\x03"+filler), packet(0, "\x19")} {
		if err := f.Request([]byte(part), out); err != nil || f.Status().Expecting != (i == 1) {
			t.Fatalf("after packet %d: %+v, %v", i, f.Status(), err)
		}
	}
	reply := packet(0, "\xfe"+filler) + uptime
	for rest := []byte(reply + uptime); len(rest) > 0 && f.Status().Expecting; {
		rest, _ = f.Reply(rest, out)
	}
	if string(out.ToClient) != reply || f.Status().Expecting {
		t.Errorf("the client gets %d of %d bytes: %+v", len(out.ToClient), len(reply), f.Status())
	}
}

func TestFramersDoNotKeepLargeMessages(t *testing.T) {
	const pieces, size = 256, 64 << 10
	for _, d := range []dialog{
		{protocol: Postgres, turns: postgresTurns(pgKinds("Q"), "D\x3f\xff\xff\xff")},
		{protocol: HTTP, turns: []string{get, "HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n"}},
		{protocol: HTTP, turns: []string{get, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffffff\r\n"}},
	} {
		f := Lookup(d.protocol).NewFramer(framing.Server{})
		out, piece := &framing.Output{ToClient: make([]byte, 0, 2*size)}, make([]byte, size)
		for turn := range slices.Chunk(d.turns, 2) {
			_ = f.Request([]byte(turn[0]), out)
			for rest := []byte(turn[1]); len(rest) > 0; {
				rest, _ = f.Reply(rest, out)
			}
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for range pieces {
			out.ToClient = out.ToClient[:0]
			_, _ = f.Reply(piece, out)
		}
		runtime.ReadMemStats(&after)
		allocated := after.TotalAlloc - before.TotalAlloc
		if allocated > pieces*size/16 || len(out.ToClient) != size || !f.Status().Expecting {
			t.Errorf("%q: %d bytes allocated, %d passed on, %+v", d.turns, allocated, len(out.ToClient), f.Status())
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
		for protocol, login := range map[string][]string{Postgres: postgresTurns(), MySQL: mysqlTurns(), HTTP: nil} {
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
