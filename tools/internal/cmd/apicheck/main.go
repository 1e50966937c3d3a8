// Apicheck fails if the public API of a module is incompatible with its last release.
//
// Usage:
//
//	apicheck [-C DIRECTORY] [REVISION]
//
// The default revision is the latest v* tag before HEAD, or [release.Latest] if there is none.
// The exit code is 1 for incompatible changes, and 2 if the comparison could not be made.
package main

import (
	"errors"
	"flag"
	"fmt"
	"go/types"
	"os"
	"os/exec"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"

	"github.com/holdfast-io/holdfast/internal/testkit/release"
)

func main() {
	dir := flag.String("C", ".", "the directory of the module")
	flag.Parse()
	revision := flag.Arg(0)
	if revision == "" {
		revision = lastRelease(*dir)
	}
	changes, compared, err := check(*dir, revision)
	if err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(2)
	}
	for _, c := range changes {
		fmt.Println(c)
	}
	fmt.Printf("apicheck: %d incompatible changes in %d packages since %.12s\n", len(changes), compared, revision)
	if len(changes) > 0 {
		os.Exit(1)
	}
}

func lastRelease(dir string) string {
	tag, err := exec.Command("git", "-C", dir, "describe", "--tags", "--abbrev=0", "--match=v[0-9]*", "HEAD^").Output()
	if err != nil {
		return release.Latest
	}
	return strings.TrimSpace(string(tag))
}

// check compares the working tree in dir with a revision of its repository.
func check(dir, revision string) (changes []string, compared int, err error) {
	released, err := os.MkdirTemp("", "holdfast-api-")
	if err != nil {
		return nil, 0, err
	}
	defer os.RemoveAll(released)
	if err := release.Extract(dir, revision, released); err != nil {
		return nil, 0, err
	}
	before, err := load(released)
	if err != nil {
		return nil, 0, fmt.Errorf("load %s: %w", revision, err)
	}
	after, err := load(dir)
	if err != nil {
		return nil, 0, fmt.Errorf("load the working tree: %w", err)
	}
	return incompatible(before, after), len(before.Packages), nil
}

// load returns the packages of a module that another module can import.
func load(dir string) (*apidiff.Module, error) {
	found, err := packages.Load(&packages.Config{
		Dir:  dir,
		Mode: packages.NeedName | packages.NeedTypes | packages.NeedImports | packages.NeedModule,
		// Without the directory in them, unchanged packages are found in the build cache.
		BuildFlags: []string{"-trimpath"},
	}, "./...")
	if err != nil {
		return nil, err
	}
	m := new(apidiff.Module)
	for _, p := range found {
		if len(p.Errors) > 0 {
			return nil, p.Errors[0]
		}
		if p.Name != "main" && !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
			m.Path, m.Packages = p.Module.Path, append(m.Packages, p.Types)
		}
	}
	if len(m.Packages) == 0 {
		return nil, errors.New("no public package")
	}
	return m, nil
}

func incompatible(before, after *apidiff.Module) []string {
	var changes []string
	for _, p := range before.Packages {
		if !slices.ContainsFunc(after.Packages, func(q *types.Package) bool { return q.Path() == p.Path() }) {
			changes = append(changes, "package "+p.Path()+": removed")
		}
	}
	for _, c := range apidiff.Changes(flatten(before), flatten(after)).Changes {
		if !c.Compatible {
			changes = append(changes, strings.ReplaceAll(c.Message, exportedPrefix, ""))
		}
	}
	return changes
}
