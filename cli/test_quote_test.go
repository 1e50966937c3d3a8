package cli

import (
	"slices"
	"strings"
	"testing"
)

var awkwardWords = []string{"# comment\ntest -z \"$x\" || echo 'a\\n' \\\n", "tab\tcaf\u00e9", "\xff\\'", "$HOME"}

func FuzzUnquoteWords(f *testing.F) {
	for _, word := range awkwardWords {
		f.Add(word)
	}
	f.Fuzz(func(t *testing.T, word string) {
		line := quoteLine(word)
		if words, err := unquoteWords(line + " next"); err != nil || !slices.Equal(words, []string{word, "next"}) || strings.Contains(line, "\n") {
			t.Errorf("%s gives %q, %v, want %q", line, words, err, word)
		}
	})
}
