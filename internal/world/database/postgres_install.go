package database

import (
	"fmt"
	"path/filepath"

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

func findPostgres() (Installation, error) { return firstUsablePostgres(pginstall.Dirs()) }

func firstUsablePostgres(dirs []string) (Installation, error) {
	problem := "none is installed"
	for _, dir := range dirs {
		release, err := pginstall.Release(dir)
		if err != nil {
			problem = err.Error()
			continue
		}
		if release >= oldestPostgres {
			return Installation{Kind: Postgres, Program: filepath.Join(dir, "postgres"), Release: release}, nil
		}
		problem = fmt.Sprintf("%s has release %d", dir, release)
	}
	return Installation{}, fmt.Errorf("the server of PostgreSQL %d or later is needed, and %s. Install it: %s",
		oldestPostgres, problem, postgresPackages.installCommand())
}
