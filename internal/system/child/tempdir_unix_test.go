//go:build unix

package child

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestCleanerRemovesADirectoryThatIsCreatedAgain(t *testing.T) {
	parent := t.TempDir()
	prefix := filepath.Join(parent, "holdfast-")
	// A dying child creates the directory again right after the first removal.
	const child = `mkdir "$0"1
sleep() { :; }
rm() { command rm "$@"; unset -f rm; mkdir -p "$0"1/late; }
`
	if output, err := exec.Command("/bin/sh", "-c", child+cleanerScript, prefix).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	if left, err := os.ReadDir(parent); err != nil || len(left) > 0 {
		t.Errorf("%v is left behind: %v", left, err)
	}
}
