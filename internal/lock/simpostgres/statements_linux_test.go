//go:build !small

package simpostgres

import (
	"slices"
	"strings"
	"testing"
)

func TestEachExecutedStatementIsARequest(t *testing.T) {
	const askForTLS, startup = "\x00\x00\x00\x08\x04\xd2\x16\x2f", "\x00\x00\x00\x10\x00\x03\x00\x00user\x00a\x00\x00"
	prepare := func(name, text string) string { return message('P', name+"\x00"+text+"\x00\x00\x00") }
	execute := func(name string) string {
		return message('B', "\x00"+name+"\x00") + message('E', "\x00\x00\x00\x00\x00") + message('S', "")
	}
	sent := strings.Join([]string{
		askForTLS, startup, message('Q', "begin\x00"), message('Q', "-- ping\x00"),
		prepare("a", "/* take */ -- it\n INSERT INTO locks"), prepare("b", "(SELECT 1)"), message('S', ""),
		execute("b"), execute("a"), execute("a"),
		prepare("", "UPDATE "+strings.Repeat("x", 2*keptText)), execute(""),
	}, "")
	for _, size := range []int{1, 7, len(sent)} {
		var got []string
		s := newStatements()
		for chunk := range slices.Chunk([]byte(sent), size) {
			for _, r := range s.Requests(chunk) {
				got = append(got, r.Name)
			}
		}
		if want := []string{"BEGIN", "SELECT", "INSERT", "INSERT", "UPDATE"}; !slices.Equal(got, want) {
			t.Errorf("in chunks of %d: got %q, want %q", size, got, want)
		}
	}
}

func TestOnlyTheEndOfAStatementIsItsReply(t *testing.T) {
	for reply, want := range map[string]int{
		"N":                                     0,
		message('2', "") + notice("Complete"):   0,
		message('2', "") + message('C', "\x00"): 1,
		message('E', "\x00"):                    1,
	} {
		if got := newStatements().Replies([]byte(reply)); len(got) != want {
			t.Errorf("%q answers %d requests, want %d", reply, len(got), want)
		}
	}
}
