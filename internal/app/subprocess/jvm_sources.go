package subprocess

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
)

// projectSources has the names of the JVM's source files below the working directory. A stack has
// no paths, so they distinguish the user's classes from those of a library that is not listed.
var projectSources = sync.OnceValue(func() map[string]bool { return findSources(os.DirFS(".")) })

// findSources returns nil for a tree that is too large to be one project.
func findSources(tree fs.FS) map[string]bool {
	const maxEntries = 200_000
	names, entries := map[string]bool{}, 0
	_ = fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error { // the function returns no error
		entries++
		switch {
		case entries > maxEntries:
			names = nil
			return fs.SkipAll
		case err != nil, name == ".":
		case entry.IsDir() && (strings.HasPrefix(entry.Name(), ".") || entry.Name() == "node_modules"):
			return fs.SkipDir
		case slices.Contains([]string{".java", ".kt", ".scala", ".groovy"}, path.Ext(name)):
			names[entry.Name()] = true
		}
		return nil
	})
	return names
}
