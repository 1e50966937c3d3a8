package explore

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/core/files/outfile"
)

func TestOnlyAnExplorationsOwnPlansAreRemoved(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"01-broken.yaml", "02-edited.yaml"} {
		if _, err := outfile.WriteScenario(filepath.Join(dir, name), []byte("clients: 2\n")); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "02-edited.yaml"), []byte("name: 02-edited\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	err := removePlans(dir)
	if left, _ := os.ReadDir(dir); err != nil || len(left) != 1 || left[0].Name() != "02-edited.yaml" {
		t.Errorf("left %v: %v", left, err)
	}
}
