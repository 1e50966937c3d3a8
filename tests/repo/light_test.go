package repo

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// The prefixes of modules that a part of holdfast must do without.
var (
	plotModules      = []string{"gonum.org/", "golang.org/x/image", "codeberg.org/go-"}
	containerModules = []string{"github.com/testcontainers/", "github.com/moby/"}
	toolModules      = []string{
		"github.com/chromedp/", "github.com/dop251/goja", "github.com/rhysd/actionlint", "honnef.co/go/tools",
		"golang.org/x/exp", "golang.org/x/tools",
	}
)

// TestDependencyBudget counts what a user's test has to compile, and a user's program with
// the command line. Real servers, containers, databases and third-party
// locks are several times that. The standard library is left out: it changes with the toolchain.
func TestDependencyBudget(t *testing.T) {
	enterRoot(t)
	light(t, ".", 160, 14, slices.Concat(plotModules, containerModules))
	light(t, "./cli", 255, 26, containerModules)
}

// A team that tests its own lock on real servers has no use for the locks of others.
func TestRealServersLinkNoMutantAndNoThirdPartyLock(t *testing.T) {
	enterRoot(t)
	out, err := exec.Command("go", "list", "-deps", "./cli/servers").Output()
	packages := strings.Fields(string(out))
	if err != nil || !slices.Contains(packages, module+"/internal/lock/harness") {
		t.Fatalf("go list has not found package harness: %v", err)
	}
	unwanted := []string{
		module + "/impl/mutants", module + "/impl/thirdparty", module + "/internal/lock/catalogue",
		"github.com/go-redsync/", "github.com/bsm/redislock", "github.com/redis/rueidis",
	}
	if found := withPrefixes(packages, unwanted); len(found) > 0 {
		t.Errorf("cli/servers links %s", strings.Join(found, ", "))
	}
}

func light(t *testing.T, pkg string, mostPackages, mostModules int, forbidden []string) {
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
	for _, module := range withPrefixes(modules, forbidden) {
		t.Errorf("%s must not depend on %s", pkg, module)
	}
}

// Every requirement in go.mod takes part in the version selection of a user's module.
func TestDevelopmentToolsAreNotRequired(t *testing.T) {
	t.Chdir(root)
	mod, err := os.ReadFile("go.mod")
	if err != nil {
		t.Fatal(err)
	}
	for _, module := range withPrefixes(strings.Fields(string(mod)), toolModules) {
		t.Errorf("go.mod requires %s: move the code that imports it to the module in ./tools", module)
	}
}

// withPrefixes returns the modules that begin with one of the prefixes.
func withPrefixes(modules, prefixes []string) []string {
	var found []string
	for _, module := range modules {
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(module, prefix) }) {
			found = append(found, module)
		}
	}
	return found
}
