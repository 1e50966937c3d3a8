package database

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyOwnDirectoriesAreRemovedAsAbandoned(t *testing.T) {
	parent := t.TempDir()
	isOwn := map[string]bool{"holdfast-ABCD2345-1234567": true, "holdfast-checkout": false}
	for name := range isOwn {
		dir := filepath.Join(parent, name)
		lock := filepath.Join(dir, lockFile)
		if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(lock, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	removeAbandoned(parent)
	for name, want := range isOwn {
		if _, err := os.Stat(filepath.Join(parent, name)); errors.Is(err, os.ErrNotExist) != want {
			t.Errorf("%s: got %v, want removed: %t", name, err, want)
		}
	}
}
