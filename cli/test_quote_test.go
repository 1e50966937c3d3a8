package cli

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/files/secret"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
)

var awkwardWords = []string{"# comment\ntest -z \"$x\" || echo 'a\\n' \\\n", "tab\tcaf\u00e9", "\xff\\'", "$HOME"}

func TestReplayLineKeepsAScriptOfSeveralLines(t *testing.T) {
	needs.Programs(t, "bash")
	for _, word := range awkwardWords {
		printed := reports.Printable(quoteWithout(word, nil, secret.Redactor{}))
		if out, err := exec.Command("bash", "-c", "printf %s "+printed).Output(); err != nil || string(out) != word {
			t.Errorf("%s gives %q, %v, want %q", printed, out, err, word)
		}
	}
}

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
