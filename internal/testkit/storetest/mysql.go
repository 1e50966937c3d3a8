package storetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// MySQLServers are the names that [MySQLPath] accepts.
var MySQLServers = []string{"MariaDB", "MySQL"}

// MySQLPath returns a search path in which holdfast test --mysql finds the system's MariaDB, or the MySQL that
// scripts/install-test-tools.sh has installed.
func MySQLPath(t testing.TB, server string) string {
	t.Helper()
	dir, program := "/usr/sbin", "mariadbd"
	if server == "MySQL" {
		cache, err := os.UserCacheDir()
		needs.Met(t, err)
		dir, program = filepath.Join(cache, "holdfast/servers/mysql-8.4.2/env/bin"), "mysqld"
	}
	_, err := exec.LookPath(filepath.Join(dir, program))
	needs.Met(t, err)
	return dir + string(filepath.ListSeparator) + os.Getenv("PATH")
}
