package gotest

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
)

// lockLibraries are the modules with locks that holdfast requires, by their stores. Adding holdfast to a module raises
// their versions.
var lockLibraries = map[cluster.Topology][]string{
	"":                {"github.com/bsm/redislock", "github.com/go-redsync/redsync/v4", "github.com/redis/rueidis"},
	cluster.Etcd:      {"go.etcd.io/etcd/client/v3"},
	cluster.ZooKeeper: {"github.com/go-zookeeper/zk"},
}

// program describes how a binary was built.
type program struct {
	modules []*debug.Module
	// localModules returns the go.mod files of the modules that replace directives take from directories.
	localModules func() []modFile
}

var thisProgram = sync.OnceValue(func() program {
	info, ok := debug.ReadBuildInfo()
	if !ok || isHoldfast(info.Main.Path) {
		return program{}
	}
	return program{info.Deps, sync.OnceValue(func() []modFile { return readLocalModules(startDir, info.Deps) })}
})

func isHoldfast(module string) bool { return module+"/" == blame.Module }

// CheckLibraries returns a sentence that names the versions of this program's lock libraries for a store, or "" if it
// has none. It returns an error if the code under test is in a local module that requires another version.
func CheckLibraries(store string) (versions string, err error) {
	return thisProgram().checkLibraries(lockLibraries[cluster.Topology(store)])
}

func (p program) checkLibraries(libraries []string) (versions string, err error) {
	var names []string
	for _, m := range p.modules {
		if !slices.Contains(libraries, m.Path) {
			continue
		}
		built := release{m.Path, m.Version}
		if m.Replace != nil {
			built = release{m.Replace.Path, m.Replace.Version}
		}
		if err := checkRelease(m.Path, built, p.localModules()); err != nil {
			return "", err
		}
		names = append(names, built.String())
	}
	if len(names) == 0 {
		return "", nil
	}
	return "built with " + strings.Join(names, ", "), nil
}

// checkRelease returns an error if local modules require a library, but none the release that was built. One is enough,
// because the others get its release in production if they are its dependencies.
func checkRelease(library string, built release, locals []modFile) (err error) {
	for _, local := range locals {
		wanted, isRequired := local.releaseOf(library)
		switch {
		case !isRequired:
		case wanted == built, wanted.isLocal() && built.isLocal():
			return nil
		default:
			replacement := wanted.Path + "@" + wanted.Version
			if wanted.isLocal() {
				replacement = "DIRECTORY"
			}
			err = fmt.Errorf("this program is built with %s, but %s requires %s. To test that release, run: "+
				"go mod edit -replace %s=%s && go mod tidy -e", built, local.Module.Path, wanted, library, replacement)
		}
	}
	return err
}

// release is a version of a module, or a directory.
type release struct{ Path, Version string }

// isLocal reports whether the release is a directory. The path of a module cannot begin with a dot.
func (r release) isLocal() bool { return strings.HasPrefix(r.Path, ".") || filepath.IsAbs(r.Path) }

func (r release) String() string {
	if r.isLocal() {
		return "the copy in " + r.Path
	}
	return r.Path + " " + r.Version
}

// modFile is part of the output of go mod edit -json.
type modFile struct {
	Module  release
	Require []release
	Replace []struct{ Old, New release }
}

// releaseOf returns the release of a library with which the module is built by itself.
func (f modFile) releaseOf(library string) (_ release, isRequired bool) {
	i := slices.IndexFunc(f.Require, func(r release) bool { return r.Path == library })
	if i < 0 {
		return release{}, false
	}
	required, used := f.Require[i], f.Require[i]
	for _, r := range f.Replace {
		if r.Old == required { // it takes precedence over a replacement of all versions
			return r.New, true
		}
		if r.Old == (release{Path: library}) {
			used = r.New
		}
	}
	return used, true
}

// readLocalModules returns the go.mod files of the local ones among the dependencies of the main module, which contains
// dir. It returns none where the binary runs without its source or without the go command.
func readLocalModules(dir string, modules []*debug.Module) (files []modFile) {
	goOutput := func(args ...string) []byte {
		cmd := exec.Command("go", args...)
		cmd.Dir = dir
		out, _ := cmd.Output() // it is empty then
		return out
	}
	root := sync.OnceValue(func() string { return filepath.Dir(strings.TrimSpace(string(goOutput("env", "GOMOD")))) })
	for _, m := range modules {
		if m.Replace == nil || !(release{Path: m.Replace.Path}).isLocal() || isHoldfast(m.Path) {
			continue
		}
		path := filepath.Join(m.Replace.Path, "go.mod")
		if !filepath.IsAbs(path) {
			path = filepath.Join(root(), path)
		}
		var f modFile
		if json.Unmarshal(goOutput("mod", "edit", "-json", path), &f) == nil && f.Module.Path == m.Path {
			files = append(files, f)
		}
	}
	return files
}
