package explore

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyAnExplorationsOwnPlansAreRemoved(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"01-broken.yaml", "01-my-copy.yaml"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("name: 01-broken\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	err := removePlans(dir)
	if left, _ := os.ReadDir(dir); err != nil || len(left) != 1 || left[0].Name() != "01-my-copy.yaml" {
		t.Errorf("left %v: %v", left, err)
	}
}
