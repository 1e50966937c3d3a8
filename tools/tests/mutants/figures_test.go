package mutants

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestFigures demands a reason for each survivor, and that the manual and the README have the recorded figures.
func TestFigures(t *testing.T) {
	paths, err := filepath.Glob(recordPath("*"))
	if err != nil || len(paths) == 0 {
		t.Fatal("there is no record:", err)
	}
	var all, failed, missed int
	for _, path := range paths {
		lock := strings.TrimSuffix(filepath.Base(path), ".tsv")
		r, count := readRecord(t, lock), map[string]int{}
		for name, text := range r {
			label, _, _ := strings.Cut(text, ":")
			count[label]++
			if label != stopped && label != unknown && !slices.Contains(reasons, label) {
				t.Errorf("%s: replace %q of the mutant %q by one of %q", path, label, name, reasons)
			}
		}
		others := len(r) - count[stopped] - count[unknown] - count["missed"]
		demandText(t, "docs/accuracy.md", fmt.Sprintf("| `%s` | %d | %d | %d | %d | %d |",
			lock, len(r), count[stopped], count[unknown], others, count["missed"]))
		all, failed, missed = all+len(r), failed+count[stopped]+count[unknown], missed+count["missed"]
	}
	demandText(t, "README.md", fmt.Sprintf("It stops %d of [%d small changes", failed, all))
	demandText(t, "README.md", fmt.Sprintf("Of the others, %d breaks locking", missed))
}

func demandText(t *testing.T, path, want string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, path))
	if err != nil || !strings.Contains(string(text), want) {
		t.Errorf("%s lacks %q (%v)", path, want, err)
	}
}
