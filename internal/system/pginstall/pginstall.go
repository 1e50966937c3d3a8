// Package pginstall finds PostgreSQL servers, which system packages install outside the search path.
package pginstall

import (
	"errors"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

// patterns match the directories of Debian's packages, of the PostgreSQL project's RPMs, and of Alpine's packages.
var patterns = []string{"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin", "/usr/libexec/postgresql[0-9]*"}

var number = regexp.MustCompile(`\d+`)

// Dirs returns the directories that have the programs postgres and initdb: that of the search path, and then those of
// the system's packages.
func Dirs() []string {
	path, err := exec.LookPath("postgres")
	if err == nil {
		path, err = filepath.EvalSymlinks(path) // initdb is beside the program itself
	}
	if err != nil {
		return packaged()
	}
	return append([]string{filepath.Dir(path)}, packaged()...)
}

var version = regexp.MustCompile(`\(PostgreSQL\) (\d+)`)

// Release returns the major version of the server in a directory.
func Release(dir string) (int, error) {
	program := filepath.Join(dir, "postgres")
	out, _ := exec.Command(program, "--version").Output() // a failure prints no version
	m := version.FindSubmatch(out)
	if m == nil {
		return 0, errors.New(program + " does not report its version")
	}
	return strconv.Atoi(string(m[1]))
}

// packaged returns the directories of the system's packages, the newest release first.
func packaged() (dirs []string) {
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
