package scenarios

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/core/files/outfile"
)

func TestStoredKeysWithoutEffectAreReadAndNotWritten(t *testing.T) {
	file := head("workload: {patience: 1s, extend-until: 1s, extend-ttl: 1s}\n")
	s, err := ParseStored("x.yaml", []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	if text, err := Encode(s); err != nil || strings.Contains(string(text), "workload") {
		t.Errorf("the scenario is written as\n%s%v", text, err)
	}
	path, err := outfile.WriteScenario(filepath.Join(t.TempDir(), "x.yaml"), []byte(file))
	if err == nil {
		_, err = ReadFile(path)
	}
	if err != nil {
		t.Errorf("a scenario with a checksum: %v", err)
	}
	for _, workload := range []string{
		"{patience: 0s, extend-until: 0.4ttl}", "{kind: update, read-share: 0.0, patience: 0.2ttl, extend: 0s}",
	} {
		if _, err := Parse("x.yaml", []byte(head("workload: "+workload+"\n"))); err != nil {
			t.Errorf("a scenario that was saved without a checksum: %v", err)
		}
	}
}
