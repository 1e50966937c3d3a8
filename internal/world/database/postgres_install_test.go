//go:build linux

package database

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFirstUsablePostgres(t *testing.T) {
	fake := func(version string) string {
		dir := t.TempDir()
		script := "#!/bin/sh\necho 'postgres (PostgreSQL) " + version + "'\n"
		if err := os.WriteFile(filepath.Join(dir, "postgres"), []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	old, current := fake("13.4"), fake("18beta1 (Debian)")
	if got, err := firstUsablePostgres([]string{old, current}); err != nil || got.Release != 18 {
		t.Errorf("got %v, %v", got, err)
	}
	for want, dirs := range map[string][]string{"none is installed": nil, "has release 13": {old}} {
		_, err := firstUsablePostgres(dirs)
		command := postgresPackages.installCommand()
		if err == nil || !strings.Contains(err.Error(), want) || !strings.HasSuffix(err.Error(), command) {
			t.Errorf("got %v, want %q and a command", err, want)
		}
	}
}
