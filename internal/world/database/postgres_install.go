package database

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/holdfast-io/holdfast/internal/system/pginstall"
)

// oldestPostgres is the first release that shows the library what a session waits for.
const oldestPostgres = 14

var postgresPackages = packageNames{
	apt: "postgresql", dnf: "postgresql-server postgresql-contrib", apk: "postgresql postgresql-contrib",
	pacman: "postgresql", conda: "postgresql",
}

func postgresExtensions(i Installation) (patterns []string) {
	debian, bin := fmt.Sprint("/usr/share/postgresql/", i.Release), filepath.Dir(i.Program)
	for _, shared := range []string{debian, bin + "/../share", bin + "/../share/p*sql*"} {
		patterns = append(patterns, shared+"/extension/*.control")
	}
	return patterns
}

// findPostgres prefers the newest release among the system's packages.
func findPostgres() (Installation, error) {
	dirs := pginstall.Packaged()
	if path, err := exec.LookPath("postgres"); err == nil {
		path, _ = filepath.EvalSymlinks(path) // initdb is beside the program itself
		dirs = append([]string{filepath.Dir(path)}, dirs...)
	}
	return firstUsablePostgres(dirs)
}

var postgresVersion = regexp.MustCompile(`\(PostgreSQL\) (\d+)`)

func firstUsablePostgres(dirs []string) (Installation, error) {
	problem := "none is installed"
	for _, dir := range dirs {
		program := filepath.Join(dir, "postgres")
		out, _ := exec.Command(program, "--version").Output() // a failure prints no version
		m := postgresVersion.FindSubmatch(out)
		if m == nil {
			problem = program + " does not report its version"
			continue
		}
		release, _ := strconv.Atoi(string(m[1])) // it has only digits
		if release >= oldestPostgres {
			return Installation{Kind: Postgres, Program: program, Release: release}, nil
		}
		problem = fmt.Sprintf("%s has release %d", dir, release)
	}
	return Installation{}, fmt.Errorf("the server of PostgreSQL %d or later is needed, and %s. Install it: %s",
		oldestPostgres, problem, postgresPackages.installCommand())
}
