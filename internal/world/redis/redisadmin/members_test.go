package redisadmin

import "testing"

func TestSlot(t *testing.T) {
	for key, want := range map[string]int{"123456789": 12739, "orders": 105, "lock:{orders}": 105, "{orders}{x}": 105} {
		if got := Slot(key); got != want {
			t.Errorf("the slot of %q is %d, want %d", key, got, want)
		}
	}
	if Slot("a{}b") == Slot("") {
		t.Error("empty braces count as a tag")
	}
}

const twoMembers = `07c3 127.0.0.1:30004@31004 myself,slave 67ed 0 1426238317239 4 connected
67ed 127.0.0.1:30002@31002 master - 0 1426238316232 2 connected 7 5461-10922 [93->-292f]
`

func TestParseMembers(t *testing.T) {
	m, err := parseMembers(twoMembers)
	if err != nil || !m[0].Myself || m[0].Follows != "67ed" || !m[1].Primary || m[1].Follows != "" ||
		!m[1].Serves(7) || !m[1].Serves(10922) || m[1].Serves(93) {
		t.Errorf("got %+v, %v", m, err)
	}
}

func FuzzParseMembers(f *testing.F) {
	f.Add(twoMembers)
	f.Add("")
	f.Fuzz(func(t *testing.T, text string) {
		if m, err := parseMembers(text); err == nil && len(m) == 0 {
			t.Errorf("%q has no members and no error", text)
		}
	})
}
