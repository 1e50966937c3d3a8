package gate

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Locks are those that a program knows: what its suites and its command line may name.
type Locks struct {
	// Names of all that lists have, in their order.
	Names []string
	// Find gives the lock of a name. It may know some that no list has.
	Find func(name string) (impl.Spec, bool)
	// Groups are the words that stand for several.
	Groups []Group
	// Known are the locks that play a scenario where none is named.
	Known func(*scenarios.Scenario) []string

	_ struct{} // named fields only
}

// Group is a word that stands for several locks.
type Group struct {
	Word  string
	Locks []string
}

// Words are all that may stand where locks are named.
func (l Locks) Words() []string {
	words := slices.Clone(l.Names)
	for _, g := range l.Groups {
		words = append(words, g.Word)
	}
	return words
}

// Named turns words into the names of locks, each once. The first word that is
// neither a lock nor a group with locks in it is returned as wrong.
func (l Locks) Named(words []string) (names []string, wrong string) { return l.namedBeside("", words) }

// namedBeside is Named for words that stand in a file, to which their paths are relative.
func (l Locks) namedBeside(file string, words []string) (names []string, wrong string) {
	for _, word := range words {
		for _, name := range l.meant(file, word) {
			if !l.has(name) {
				return nil, name
			}
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names, ""
}

// meant are the locks that a word stands for. Those in other languages are files: one is
// named with its ending or without, and a folder stands for all that lie in it.
func (l Locks) meant(file, word string) []string {
	if at := slices.IndexFunc(l.Groups, func(g Group) bool { return g.Word == word && len(g.Locks) > 0 }); at >= 0 {
		return l.Groups[at].Locks
	}
	path := word
	if file != "" {
		path = beside(file, word)
	}
	path = filepath.Clean(path)
	switch {
	case infile.IsYAML(word):
		return []string{path}
	case word == "" || l.has(word):
		return []string{word}
	}
	if name := l.One(path); name != path {
		return []string{name}
	}
	var all []string
	entries, _ := os.ReadDir(path) // what is no folder is a word that is wrong
	for _, e := range entries {
		if infile.IsYAML(e.Name()) && e.Name() != FileName {
			all = append(all, filepath.Join(path, e.Name()))
		}
	}
	if len(all) == 0 {
		return []string{word}
	}
	return all
}

// Distinct refuses two locks of one name: the runs and the findings of one would be taken for
// those of the other.
func Distinct(locks []string) error {
	called := map[string]string{}
	for _, lock := range locks {
		name := infile.Called(lock)
		if other, taken := called[name]; taken && filepath.Clean(other) != filepath.Clean(lock) {
			return fmt.Errorf("%s and %s have the same name: give one of the files another", other, lock)
		}
		called[name] = lock
	}
	return nil
}

// One is the word itself, or the file of that name where there is no such lock.
func (l Locks) One(word string) string {
	for _, file := range []string{word + ".yaml", word + ".yml"} {
		if _, err := os.Stat(file); err == nil && !l.has(word) {
			return file
		}
	}
	return word
}

func (l Locks) has(name string) bool {
	if slices.Contains(l.Names, name) {
		return true
	}
	_, ok := l.Find(name)
	return ok
}
