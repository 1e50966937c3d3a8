package cli

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/adapter"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/risk"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// inputs are the files that state what a command tests. The code under test is not among them, so the result after a
// fix replaces the one before it. An empty path stands for no file.
type inputs []string

// inputsOf returns the scenario files and the lock files of jobs.
func inputsOf(jobs ...archive.Job) (in inputs) {
	seen := map[[2]string]bool{}
	for _, j := range jobs {
		if pair := [2]string{j.Scenario, j.Lock}; !seen[pair] {
			seen[pair] = true
			if runs.IsPath(j.Scenario) {
				in = append(in, j.Scenario)
			}
			if adapter.IsFile(j.Lock) {
				in = append(in, j.Lock)
			}
		}
	}
	return in
}

// withBounds adds the value of --within.
func (in inputs) withBounds(within string) inputs {
	if within == bounds.ExampleName {
		return in
	}
	return append(in, within)
}

// withRisk adds a risk file, if there is one, and the logs that it names.
func (in inputs) withRisk(path string) inputs {
	if path == "" {
		return in
	}
	setting, _ := risk.ReadFile(path) // the command reports an invalid file
	return append(append(in, path, setting.Work), setting.Logs...)
}

// hash returns a hash of the content of the files, or "" if there are none. A directory stands for its files.
func (in inputs) hash() string {
	sum, isEmpty := sha256.New(), true
	for _, root := range slices.Compact(slices.Sorted(slices.Values(in))) {
		if root == "" {
			continue
		}
		if isDirectory(root) {
			root += string(os.PathSeparator) // follows a symbolic link
		}
		_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error {
			isEmpty = hashFile(sum, path) != nil && isEmpty // a baseline may not exist yet
			return nil
		})
	}
	if isEmpty {
		return ""
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:8])
}
