//go:build linux

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/world/database"
)

const applications = "../../internal/app/testdata/programs"

// needApplications returns the environment in which the programs find their libraries.
func needApplications(t *testing.T) []string {
	t.Helper()
	needs.Programs(t, "cc", "python3")
	lib, _ := filepath.Abs(applications + "/lib")
	_, err := os.Stat(lib)
	needs.Met(t, err)
	// The interpreter itself, because a version manager's wrapper takes longer than a search.
	python, err := exec.Command("python3", "-c", "import sys; print(sys.executable, end='')").Output()
	needs.Met(t, err)
	path := filepath.Dir(string(python)) + ":" + os.Getenv("PATH")
	env := []string{"PYTHONPATH=" + lib, "PATH=" + path, "GITHUB_ACTIONS=", "GITHUB_STEP_SUMMARY="}
	if !needs.Long() {
		env = append(env, oneCore)
	}
	return env
}

// oneCore saves a third of a search, because each core starts the programs for itself. The report is the same.
const oneCore = "GOMAXPROCS=1"

// needPostgres is [needApplications] for programs that use holdfast's own PostgreSQL.
func needPostgres(t *testing.T) []string {
	t.Helper()
	needs.Programs(t, "psql")
	_, err := database.Find("postgres")
	needs.Met(t, err)
	return needApplications(t)
}

func testIn(t *testing.T, dir string, env []string, args ...string) result {
	t.Helper()
	return programIn(t, dir, env, append([]string{"test", "--out", ""}, args...)...)
}
