package repo

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// TestDependencyBudget counts what a user's test has to compile, and a user's program with
// the command line. Real servers, containers, databases and third-party
// locks are several times that. The standard library is left out: it changes with the toolchain.
func TestDependencyBudget(t *testing.T) {
	enterRoot(t)
	light(t, ".", 165, 20)
	light(t, "./cli", 194, 23)
}

func light(t *testing.T, pkg string, mostPackages, mostModules int) {
	t.Helper()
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
