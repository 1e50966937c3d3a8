package virtual

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCacheKeyDependsOnTheCLibrary(t *testing.T) {
	loader, keys := filepath.Join(t.TempDir(), "ld.so"), map[string]bool{}
	for _, content := range []string{"2.36", "2.41", "2.36"} {
		if err := os.WriteFile(loader, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		key, err := cacheKey(loader)
		if err != nil {
			t.Fatal(err)
		}
		keys[key] = true
	}
	if len(keys) != 2 {
		t.Errorf("two C libraries have the keys %v", keys)
	}
}
