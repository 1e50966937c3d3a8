package outfile

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestOnlyUneditedScenariosAreReplacedOrRemoved(t *testing.T) {
	dir := t.TempDir()
	save := func(name, wantName string) []byte {
		t.Helper()
		path, err := WriteScenario(filepath.Join(dir, name), []byte("clients: 2\n"))
		if err != nil || filepath.Base(path) != wantName {
			t.Fatalf("%s was saved as %s, want %s: %v", name, path, wantName, err)
		}
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return content
	}
	for name, content := range map[string][]byte{
		"a-appended.yaml":  append(save("a-appended.yaml", "a-appended.yaml"), "# Mine.\n"...),
		"a-prepended.yaml": append([]byte("seed: 1\n"), save("a-prepended.yaml", "a-prepended.yaml")...),
		"a-copy.yaml":      save("a.yaml", "a.yaml"),
		"a-mine.yaml":      []byte("clients: 2\n"),
	} {
		if err := Write(filepath.Join(dir, name), content); err != nil {
			t.Fatal(err)
		}
	}
	save("a.yaml", "a.yaml")
	save("a-appended.yaml", "a-appended.2.yaml")
	save("a-appended.yaml", "a-appended.2.yaml")
	save("b.yaml", "b.yaml")
	path, err := WriteScenario(filepath.Join(dir, "a.yaml"), []byte("clients: 3\n"))
	if err != nil || filepath.Base(path) != "a.2.yaml" {
		t.Errorf("another scenario was saved as %s, want a.2.yaml: %v", path, err)
	}
	if err := RemoveScenarios(filepath.Join(dir, "a")); err != nil {
		t.Fatal(err)
	}
	var left []string
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		left = append(left, e.Name())
	}
	want := []string{"a-appended.yaml", "a-copy.yaml", "a-mine.yaml", "a-prepended.yaml", "b.yaml"}
	if err != nil || !slices.Equal(left, want) {
		t.Errorf("%q are left, want %q: %v", left, want, err)
	}
}
