//go:build integration

package blame

import (
	"fmt"
	"strings"
	"testing"
)

func TestLastWordsHaveNoSecrets(t *testing.T) {
	const line = "redis://app:hunter2@db\n"
	for _, first := range []string{"log: ", "panic: "} {
		for shift := range len(line) {
			var w LastWords
			padding := strings.Repeat(".", shift) + "\n"
			fmt.Fprint(&w, first, padding, strings.Repeat(line, 1000), padding)
			if got := w.String(); strings.Contains(got, ":h") || strings.Contains(got, "2@") || !strings.Contains(got, "app:PASSWORD@db") {
				t.Fatalf("%s shifted by %d: %.80q ... %q", first, shift, got, got[max(0, len(got)-80):])
			}
		}
	}
}
