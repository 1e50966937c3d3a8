package dbcache

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// matchPatterns returns the named inputs. Their paths are the same in any checkout.
func (m *Migration) matchPatterns() (map[string]fileState, error) {
	named := map[string]fileState{}
	for _, pattern := range m.Patterns {
		paths, err := match(pattern)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", pattern, err)
		}
		if len(paths) == 0 {
			return nil, fmt.Errorf("%s matches no file", pattern)
		}
		for _, path := range paths {
			s := m.files.state(path, fileState{})
			named[m.portable(strings.TrimPrefix(path, m.dir+"/"))] = fileState{Content: s.Content, Version: s.Version}
		}
	}
	return named, nil
}

// match returns the files that a pattern names. The element ** stands for any number of directories, and a directory
// for all files below it. Symbolic links are followed.
func match(pattern string) ([]string, error) {
	g, root := globber{visited: map[visit]bool{}}, "."
	if filepath.IsAbs(pattern) {
		root = "/"
	}
	err := g.walk(root, strings.FieldsFunc(pattern, func(r rune) bool { return r == '/' }))
	slices.Sort(g.paths)
	return slices.Compact(g.paths), err
}

type globber struct {
	paths []string
	// visited keeps links from leading in circles.
	visited map[visit]bool
}

// visit is a directory, without links, and the number of a pattern's elements that remain there.
type visit struct {
	dir       string
	remaining int
}

func (g *globber) walk(path string, elements []string) error {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ELOOP):
		return nil
	case err != nil:
		return err
	case !info.IsDir():
		if len(elements) == 0 || slices.Equal(elements, []string{"**"}) {
			g.paths = append(g.paths, path)
		}
		return nil
	case len(elements) == 0:
		elements = []string{"**"}
	}
	first, rest := elements[0], elements[1:]
	if !strings.ContainsAny(first, `*?[\`) {
		return g.walk(filepath.Join(path, first), rest)
	}
	if first == "**" {
		target, err := filepath.EvalSymlinks(path)
		if err != nil || g.visited[visit{target, len(elements)}] {
			return err
		}
		g.visited[visit{target, len(elements)}] = true
		if err := g.walk(path, rest); err != nil {
			return err
		}
		rest = elements
	}
	return g.walkEntries(path, first, rest)
}

// walkEntries goes on in the entries of a directory that match an element.
func (g *globber) walkEntries(dir, element string, rest []string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		matches, err := filepath.Match(element, entry.Name())
		if matches && entry.Name() != bytecodeDir {
			err = g.walk(filepath.Join(dir, entry.Name()), rest)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
