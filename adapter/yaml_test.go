package adapter

import (
	"slices"
	"testing"
)

func TestWordsStayAsTheyWereWritten(t *testing.T) {
	var f File
	err := f.decode([]byte("# mine\n---\ncommand: [x, 1.10, 'a b']\nenv:\n  A: 010 # ten\n  B: True\n  C:\n  D: |-\n    d\n---\n# the end\n"))
	got, want := append(f.environment(), f.Command...), []string{"A=010", "B=True", "C=", "D=d", "x", "1.10", "a b"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%q (%v), want %q", got, err, want)
	}
}
