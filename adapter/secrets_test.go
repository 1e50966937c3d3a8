package adapter_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/adapter/virtual"
)

func TestTruncationDoesNotExposeSecrets(t *testing.T) {
	const line = "redis://app:hunter2@db\n"
	for shift := range len(line) {
		var w virtual.LastWords
		fmt.Fprint(&w, strings.Repeat(line, 1000), strings.Repeat(".", shift))
		if got := w.String(); strings.Contains(got, "2@") || len(got) < 16<<10 {
			t.Errorf("shifted by %d: %d bytes: %.80s", shift, len(got), got)
		}
	}
}
