package cli

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/internal/lock/adapter"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
)

// sourceExtensions are those of code. Any other file may be an output that changes between two shards.
var sourceExtensions = strings.Fields(".py .js .mjs .cjs .ts .mts .java .kt .class .jar .go .rs .c .cc .cpp .h " +
	".rb .php .cs .lua .sh")

// sources are the files of the code under test, as far as they can be found without running it.
type sources []string

// addProgram adds the source files in a program's directory, and the code that its command names.
func (s *sources) addProgram(dir string, command []string) {
	var paths []string
	for word := range strings.FieldsSeq(strings.Join(command, " ")) {
		if !filepath.IsAbs(word) {
			word = filepath.Join(dir, word)
		}
		if info, err := os.Stat(word); err == nil && info.Mode().IsRegular() && info.Mode()&0o100 != 0 {
			*s = append(*s, word)
		}
		paths = append(paths, word)
	}
	entries, _ := os.ReadDir(dir) // the runs report a directory that is missing
	for _, e := range entries {
		paths = append(paths, filepath.Join(dir, e.Name()))
	}
	for _, path := range paths {
		if slices.Contains(sourceExtensions, filepath.Ext(path)) {
			*s = append(*s, path)
		}
	}
}

// sourcesOfLocks returns the files of the adapters of a suite. Every other lock is a part of this executable.
func sourcesOfLocks(suite *gate.Suite) (s sources) {
	for _, lock := range unique(suite.NamedLocks()) {
		if !adapter.IsFile(lock) {
			continue
		}
		s = append(s, lock)
		if file, err := adapter.Load(lock); err == nil { // the runs report a file that has become invalid
			dir := file.Directory
			if !filepath.IsAbs(dir) {
				dir = filepath.Join(filepath.Dir(lock), dir)
			}
			s.addProgram(dir, file.Command)
		}
	}
	return s
}

// sources returns the files of an application's programs.
func (f *testFlags) sources() (s sources) {
	s.addProgram(".", f.Command)
	for _, name := range slices.Sorted(maps.Keys(f.Programs)) {
		s.addProgram(cmp.Or(f.Programs[name].Directory, "."), f.Programs[name].Command)
	}
	return s
}

// stamp gives a shard without a run ID a hash of this executable and the files, so that merge can reject a stale one.
func (s sources) stamp(result *judge.Report) {
	if result.RunID != "" || result.Shards.Of <= 1 {
		return
	}
	sum := sha256.New()
	for _, path := range s {
		_ = hashFile(sum, path) // a word of a command need not be a file
	}
	_ = hashExecutable(sum) // if it has just been replaced, the shard rightly differs from later ones
	result.Sources = fmt.Sprintf("%x", sum.Sum(nil)[:12])
}

func hashExecutable(sum io.Writer) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	return hashFile(sum, self)
}

func hashFile(sum io.Writer, path string) error {
	f, err := infile.Open(os.OpenFile, path)
	if err != nil {
		return err
	}
	defer f.Close()
	content := crc32.New(crc32.MakeTable(crc32.Castagnoli)) // fast enough for an executable of 100 MB
	size, err := io.Copy(content, f)
	fmt.Fprintln(sum, size, content.Sum32())
	return err
}
