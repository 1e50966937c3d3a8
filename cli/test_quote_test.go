package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

var awkwardWords = []string{
	"# comment\ntest -z \"$x\" || echo 'a\\n' \\\n", "tab\tcaf\u00e9", "\xff\\'", "$HOME",
	"", "it's", "~/* {a,b}", "100%s\r\n%%", "\x01f", "a\\",
}

func FuzzUnquoteWords(f *testing.F) {
	for _, word := range awkwardWords {
		f.Add(word)
	}
	f.Fuzz(func(t *testing.T, word string) {
		word = strings.ReplaceAll(word, "\x00", "")
		line := quoteLine(word)
		if words, err := unquoteWords(line + " next"); err != nil || !slices.Equal(words, []string{word, "next"}) || strings.Contains(line, "\n") {
			t.Errorf("%s gives %q, %v, want %q", line, words, err, word)
		}
	})
}

func TestUnquoteWords(t *testing.T) {
	t.Setenv("HOLDFAST_TEST_SECRET", "a b*")
	for line, want := range map[string]string{
		`'x='"$HOLDFAST_TEST_SECRET"'!' $'a\u0085\'"'`: `["x=a b*!" "a\u0085'\""] <nil>`,
		`"$HOLDFAST_TEST_UNSET"`:                       "set the environment variable HOLDFAST_TEST_UNSET",
		`a 'b`:                                         "malformed",
		`a; b`:                                         "malformed",
		`"$(echo a)"`:                                  "malformed",
	} {
		words, err := unquoteWords(line)
		if got := fmt.Sprintf("%q %v", words, err); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}
