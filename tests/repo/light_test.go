package repo

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// TestWhatPeopleImportIsLight counts what a test of one's own lock has to compile, and a
// program with its command line. Real servers, containers, databases and other people's
// locks are several times that. The standard library is left out: it changes with the toolchain.
func TestWhatPeopleImportIsLight(t *testing.T) {
	enterRoot(t)
	light(t, ".", 165, 20)
	light(t, "./cli", 190, 23)
}

func light(t *testing.T, pkg string, mostPackages, mostModules int) {
	t.Helper()
	race.Never(t, "it asks the go command")
	out, err := exec.Command("go", "list", "-deps", "-f", "{{if not .Standard}}{{.ImportPath}} {{.Module.Path}}{{end}}", pkg).Output()
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	var modules []string
	for _, line := range lines {
		if _, module, _ := strings.Cut(line, " "); module != "" && !slices.Contains(modules, module) {
			modules = append(modules, module)
		}
	}
	slices.Sort(modules)
	if len(lines) > mostPackages || len(modules) > mostModules {
		t.Errorf("%s: %d packages of %d modules, and at most %d of %d are wanted:\n%s",
			pkg, len(lines), len(modules), mostPackages, mostModules, strings.Join(modules, "\n"))
	}
	if len(modules) < 5 {
		t.Errorf("only %d modules: the go command was asked for something else", len(modules))
	}
}
