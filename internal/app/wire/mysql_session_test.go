package wire

import "testing"

func TestOnlyTheIDsOfStatementsAreRemoved(t *testing.T) {
	write := func(id string) string {
		return "\x05\x00\x00\x00\x19" + id + "\x09\x00\x00\x00\x03select 1" + "\x08\x00\x00\x00\x17" + id + "arg"
	}
	sent := []byte(write("\x07\x01\x00\x00"))
	got, want := Lookup(MySQL).StableRequest(sent), write("\x00\x00\x00\x00")
	if string(got) != want || string(sent) == want {
		t.Errorf("%q from %q, want %q", got, sent, want)
	}
}
