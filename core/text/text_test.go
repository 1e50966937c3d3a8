package text

import "testing"

func TestPhrases(t *testing.T) {
	for i, c := range []struct{ got, want string }{
		{Count(0, "run"), "0 runs"},
		{Count(1, "run"), "1 run"},
		{Count(2000, "more check"), "2000 more checks"},
		{Nodes(1), "one node"},
		{Nodes(5), "5 nodes"},
		{Times(1), ""},
		{Times(2), " (2 times)"},
		{Clip("äöü", 3), "äöü"},
		{Clip("äöüß", 3), "äö\u2026"},
		{ClipWith("abcde", 4, ".."), "ab.."},
	} {
		if c.got != c.want {
			t.Errorf("row %d: got %q, want %q", i, c.got, c.want)
		}
	}
}
