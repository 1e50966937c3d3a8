//go:build realtime

package process

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// The first server in PATH is used, whatever its name.
func TestTheFirstServerInThePath(t *testing.T) {
	needs.Met(t, Available())
	dir := t.TempDir()
	valkey := filepath.Join(dir, "valkey-server")
	must(t, os.WriteFile(valkey, []byte("#!/bin/sh\n"), 0o755))
	for path, want := range map[string]bool{dir + ":" + os.Getenv("PATH"): true, os.Getenv("PATH") + ":" + dir: false} {
		t.Setenv("PATH", path)
		if found, err := findTools(""); err != nil || (found.server == valkey) != want {
			t.Errorf("PATH %s: %s (%v)", path, found.server, err)
		}
	}
}
