//go:build integration

package simpostgres

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// initdb writes down the kind of shared memory that it has used itself.
func TestInitdbHasNoFilesInSharedMemoryThatAKillCouldLeave(t *testing.T) {
	needs.Programs(t, "cc")
	var p Provider
	needs.Met(t, p.Available())
	s, err := p.take(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	settings, err := os.ReadFile(filepath.Join(p.template.Data, "postgresql.conf"))
	kind := regexp.MustCompile(`(?m)^dynamic_shared_memory_type = (\w+)`).FindSubmatch(settings)
	if err != nil || kind == nil || string(kind[1]) == "posix" {
		t.Errorf("initdb has chosen %q: %v", kind, err)
	}
}
