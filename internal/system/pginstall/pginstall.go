// Package pginstall finds the PostgreSQL servers that system packages install outside the search path.
package pginstall

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

// patterns match the directories of Debian's packages, of the PostgreSQL project's RPMs, and of Alpine's packages.
var patterns = []string{"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin", "/usr/libexec/postgresql[0-9]*"}

var number = regexp.MustCompile(`\d+`)

// Packaged returns the directories that have the program postgres, the newest release first.
func Packaged() (dirs []string) {
	for _, pattern := range patterns {
		found, _ := filepath.Glob(pattern) // the patterns are valid
		dirs = append(dirs, found...)
	}
	release := func(dir string) int {
		n, _ := strconv.Atoi(number.FindString(dir)) // 0 if there is no number
		return n
	}
	slices.SortStableFunc(dirs, func(a, b string) int { return release(b) - release(a) })
	return slices.DeleteFunc(dirs, func(dir string) bool {
		_, err := exec.LookPath(filepath.Join(dir, "postgres"))
		return err != nil
	})
}
