package outfile

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
)

// workspaceRoot returns the directory of the checkout that contains dir, or "".
func workspaceRoot(dir string) string {
	if named := cmp.Or(os.Getenv("GITHUB_WORKSPACE"), os.Getenv("CI_PROJECT_DIR")); named != "" {
		return absolute(dir, named)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
			return dir
		}
	}
	return ""
}

func absolute(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// WorkspacePath names a file as CI services want it in a report: relative to the repository's root.
// path is absolute, or relative to the absolute directory dir. If the file is not in a checkout,
// it returns the path unchanged and false.
func WorkspacePath(dir, path string) (string, bool) {
	if path == "" {
		return "", false
	}
	rel, err := filepath.Rel(workspaceRoot(dir), absolute(dir, path))
	if err != nil || !filepath.IsLocal(rel) {
		return path, false
	}
	return filepath.ToSlash(rel), true
}

// WorkspaceSource returns the first file of a stack that is in the checkout, or "". Its frames are
// like "orders/lock.go:41 Release", relative to dir or to a directory above it.
func WorkspaceSource(dir string, stack []string) string {
	for _, frame := range stack {
		name, _, _ := strings.Cut(frame, ":")
		for base := dir; base != filepath.Dir(base); base = filepath.Dir(base) {
			file := filepath.Join(base, name)
			if _, err := os.Stat(file); err != nil {
				continue
			}
			if path, ok := WorkspacePath(dir, file); ok {
				return path
			}
		}
	}
	return ""
}
