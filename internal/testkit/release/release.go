// Package release provides the sources of earlier versions of holdfast, from its git history.
package release

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"slices"
)

// Extract copies a revision of the repository in dir into a directory, without its symbolic links.
func Extract(dir, revision, into string) error {
	var stderr bytes.Buffer
	cmd := exec.Command("git", "archive", "--format=zip", "-0", revision)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("git archive %s: %w: %s (in a shallow clone, run git fetch --unshallow)", revision, err, bytes.TrimSpace(stderr.Bytes()))
	}
	files, err := zip.NewReader(bytes.NewReader(out), int64(len(out)))
	if err != nil {
		return err
	}
	// A zip.Reader cannot read links, and only test data has them.
	files.File = slices.DeleteFunc(files.File, func(f *zip.File) bool { return f.Mode()&os.ModeSymlink != 0 })
	return os.CopyFS(into, files)
}
