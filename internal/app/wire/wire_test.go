package wire

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// turn is what a client writes and what the server then sends, with their descriptions.
type turn struct {
	sent, request string
	received      string
	replies       []string
}

type conversation struct {
	name, protocol string
	turns          []turn
}

func conversations() []conversation {
	return slices.Concat(redisConversations, postgresConversations, mysqlConversations, httpConversations)
}

func unchanged(text string) string { return text }

func pieces(text string, size int) [][]byte { return slices.Collect(slices.Chunk([]byte(text), size)) }

// send writes text in pieces, and returns the requests as they are shown and their number of replies.
func send(d Decoder, text string, size int) (shown string, replies int) {
	var all []string
	for _, piece := range pieces(text, size) {
		if r := d.Request(piece); r.Text != "" {
			all, replies = append(all, r.Shown.Render(unchanged)), replies+r.Replies
		}
	}
	return strings.Join(all, "; "), replies
}

func receive(d Decoder, text string, size int) (shown []string) {
	for _, piece := range pieces(text, size) {
		for _, r := range d.Replies(piece) {
			shown = append(shown, r.Shown.Render(unchanged))
		}
	}
	return shown
}

func (c conversation) check(t *testing.T, size int) {
	t.Helper()
	d, unanswered := NewDecoder(c.protocol), 0
	for i, turn := range c.turns {
		request, n := send(d, turn.sent, size)
		replies := receive(d, turn.received, size)
		if request != turn.request || !slices.Equal(replies, turn.replies) {
			t.Fatalf("%s, turn %d in pieces of %d: %q -> %q, want %q -> %q", c.name, i, size, request, replies, turn.request, turn.replies)
		}
		unanswered += n - len(replies)
	}
	if unanswered != 0 {
		t.Errorf("%s in pieces of %d: %d replies are missing", c.name, size, unanswered)
	}
}

func TestRepliesArePairedHoweverTheBytesAreSplit(t *testing.T) {
	for _, c := range conversations() {
		for _, size := range []int{1 << 20, 1, 2, 3, 5, 7, 11} {
			c.check(t, size)
		}
	}
}

func TestLargeValuesTakeLinearMemory(t *testing.T) {
	const size = 17 << 20 // more than one packet of MySQL
	value := strings.Repeat("x", size)
	row := "\xfe\x00\x00\x10\x01\x00\x00\x00\x00" + value
	for _, c := range []conversation{
		{"a Redis string", Redis, []turn{
			{command("SET", "k", value, "NX"), fmt.Sprintf("SET k <%d bytes> NX", size), bulk(value), []string{fmt.Sprintf("<%d bytes>", size)}},
		}},
		{"a Redis list", Redis, []turn{{"LRANGE k 0 -1\r\n", "LRANGE k 0 -1", "*1000000\r\n" + strings.Repeat(bulk(""), 1e6), []string{""}}}},
		{"PostgreSQL", Postgres, []turn{pgLogin, {pgQuery("SELECT '" + value + "'"), "SELECT '?'", pgRow(value) + pgDone("SELECT 1") + pgReady, []string{"1 row"}}}},
		{"MySQL", MySQL, append(myLogin(0),
			turn{my(0, "\x03SELECT '"+value+"' FOR UPDATE"), "SELECT '?' FOR UPDATE", myColumns("a") + myEOF(0) + my(4, row) + myEOF(0), []string{"1 row"}},
			turn{my(0, "\x03DO 1"), "DO 1", myOK(3, 0), []string{"OK, 3 changed"}},
		)},
		{"HTTP", HTTP, []turn{{"PUT /a HTTP/1.1\r\n" + sized(value), "PUT /a", "HTTP/1.1 200 OK\r\n" + sized(value), []string{"200"}}}},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		c.check(t, 16<<10)
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 40*size {
			t.Errorf("%s: %d MB were allocated", c.name, allocated>>20)
		}
	}
}

func TestDataIsRedactedBeforeItIsCut(t *testing.T) {
	const password = "Zq7-0123456789-Zq7"
	redact := func(text string) string { return strings.ReplaceAll(text, password, "") }
	for padding := 0; padding < maxValue+100; padding += 7 {
		value := strings.Repeat("y", padding) + password
		for protocol, request := range map[string]string{Redis: command("MSET", "a", value, value, value), HTTP: "GET /" + value + " HTTP/1.1\r\n\r\n"} {
			if got := NewDecoder(protocol).Request([]byte(request)).Shown.Render(redact); strings.Contains(got, "Zq7") || len(got) > maxText {
				t.Fatalf("after %d bytes: %s", padding, got)
			}
		}
	}
}

func TestWordsOfAProtocolAreNotRedacted(t *testing.T) {
	redact := strings.NewReplacer("SET", "-", "set", "-", "NX", "-", "POST", "-").Replace
	for _, c := range [][3]string{
		{Redis, command("SET", "SET", "1", "NX"), "SET - 1 NX"},
		{Postgres, pgLogin.sent + pgQuery("update sets_of set n = 1"), "update -s_of set n = 1"},
		{HTTP, "POST /POST HTTP/1.1\r\n\r\n", "POST /-"},
	} {
		if got := NewDecoder(c[0]).Request([]byte(c[1])).Shown.Render(redact); got != c[2] {
			t.Errorf("%q, want %q", got, c[2])
		}
	}
}

func wantPrintable(t *testing.T, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if len(text) > maxText || !utf8.ValidString(text) || strings.ContainsAny(text, "\n\x00\x1b") {
			t.Errorf("%q is not one short line", text)
		}
	}
}

// FuzzDecoders continues a conversation with any bytes.
func FuzzDecoders(f *testing.F) {
	all := conversations()
	for i, c := range all {
		for k, turn := range c.turns {
			f.Add(uint8(i), uint8(k), turn.sent, turn.received, uint8(k))
		}
	}
	f.Fuzz(func(t *testing.T, which, turns uint8, sent, received string, size uint8) {
		c := all[int(which)%len(all)]
		whole, split := NewDecoder(c.protocol), NewDecoder(c.protocol)
		for _, turn := range c.turns[:int(turns)%len(c.turns)] {
			for _, d := range []Decoder{whole, split} {
				d.Request([]byte(turn.sent))
				d.Replies([]byte(turn.received))
			}
		}
		for range 2 { // the second time from whatever state the first has left
			request := whole.Request([]byte(sent))
			wantPrintable(t, request.Text, request.Shown.Render(unchanged))
			if _, n := send(split, sent, int(size)+1); n != request.Replies {
				t.Errorf("%d replies are expected after pieces, and %d otherwise", n, request.Replies)
			}
			var want []string
			for _, r := range whole.Replies([]byte(received)) {
				want = append(want, r.Shown.Render(unchanged))
				wantPrintable(t, r.Text, want[len(want)-1])
			}
			if got := receive(split, received, int(size)+1); !slices.Equal(got, want) {
				t.Errorf("%q in pieces, and %q otherwise", got, want)
			}
		}
	})
}
