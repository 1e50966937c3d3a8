// Package postgres runs the PostgreSQL servers of holdfast test --postgres, whose clock is virtual.
//
// A [Template] is a data directory that no server uses. Each [Server] runs on a copy of a template, and before each
// run it restarts on that copy with the changed files restored. That resets everything, including sequences, roles and
// transaction IDs, and takes about the same time for any number of tables.
//
// The library in adapter/virtual/library/postgres gives the server its clock, and lets holdfast control each [Session].
package postgres

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/holdfast-io/holdfast/internal/system/pginstall"
)

// oldestRelease is the first release that shows the library what a session waits for.
const oldestRelease = 14

// Installation is an installed release of PostgreSQL.
type Installation struct {
	// Bin is the directory of postgres and initdb.
	Bin     string
	Release int
}

// Files returns patterns of the files that change with the version of the server or of an extension.
func (i Installation) Files() []string {
	patterns := []string{filepath.Join(i.Bin, "postgres")}
	debian := fmt.Sprint("/usr/share/postgresql/", i.Release)
	for _, shared := range []string{debian, i.Bin + "/../share", i.Bin + "/../share/p*sql*"} {
		patterns = append(patterns, shared+"/extension/*.control")
	}
	return patterns
}

// Find returns the PostgreSQL in the search path, or else the newest one that a system package has installed.
func Find() (Installation, error) {
	dirs := pginstall.Packaged()
	if path, err := exec.LookPath("postgres"); err == nil {
		path, _ = filepath.EvalSymlinks(path) // initdb is beside the program itself
		dirs = append([]string{filepath.Dir(path)}, dirs...)
	}
	return firstUsable(dirs)
}

var versionLine = regexp.MustCompile(`\(PostgreSQL\) (\d+)`)

func firstUsable(dirs []string) (Installation, error) {
	problem := "none is installed"
	for _, dir := range dirs {
		out, _ := exec.Command(filepath.Join(dir, "postgres"), "--version").Output() // a failure prints no version
		m := versionLine.FindSubmatch(out)
		if m == nil {
			problem = dir + "/postgres does not report its version"
			continue
		}
		release, _ := strconv.Atoi(string(m[1])) // it has only digits
		if release >= oldestRelease {
			return Installation{dir, release}, nil
		}
		problem = fmt.Sprintf("%s has release %d", dir, release)
	}
	return Installation{}, fmt.Errorf("the server of PostgreSQL %d or later is needed, and %s. Install it: %s",
		oldestRelease, problem, installCommand())
}

// installCommand returns the command that installs the server with this machine's package manager.
func installCommand() string {
	for _, manager := range [][2]string{
		{"apt-get", "sudo apt-get install postgresql"},
		{"dnf", "sudo dnf install postgresql-server postgresql-contrib"},
		{"apk", "sudo apk add postgresql postgresql-contrib"},
		{"pacman", "sudo pacman -S postgresql"},
	} {
		if _, err := exec.LookPath(manager[0]); err == nil {
			return manager[1]
		}
	}
	return "conda install -c conda-forge postgresql"
}
