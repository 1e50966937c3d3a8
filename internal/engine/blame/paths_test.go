package blame

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestEveryOwnPathExists(t *testing.T) {
	lockCallers := []string{workloadPackage, simulatorPackage}
	paths := slices.Concat(lockCallers, lockCode, worldCode, transportCode, workerCallers)
	own := slices.DeleteFunc(paths, func(p string) bool { return !within(p, Repository) })
	if len(own) == 0 {
		t.Fatal("no path is in this module")
	}
	for _, p := range own {
		dir := filepath.Join("../../..", strings.TrimPrefix(p, Repository))
		if files, err := filepath.Glob(filepath.Join(dir, "*.go")); len(files) == 0 {
			t.Errorf("there is no package %s (%v)", p, err)
		}
	}
}
