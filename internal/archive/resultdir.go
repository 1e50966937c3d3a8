package archive

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/files/outfile"
)

// Subdirectories of a [ResultDir].
const (
	// ShardPrefix begins the name of a shard's directory.
	ShardPrefix = "shard-"
	// IncompleteDir has the last incomplete result, if a complete one is in its place.
	IncompleteDir = "incomplete"
	// DraftDir has the files of a [Draft].
	DraftDir = ".draft"
)

// scenarioPatterns match the scenarios that the searches of a command save in the directory of its result.
var scenarioPatterns = []string{"*.yaml", "explore/*/*.yaml", "margin/*/*.yaml"}

// ResultDir is the directory of a command's result. A complete result stays there, with its pages and its scenarios,
// until another complete one is committed. So a command that is interrupted or killed loses no earlier result.
type ResultDir struct {
	Path string
	// earlier has the scenarios that were there when the command began, by their paths.
	earlier map[string]fs.FileInfo
}

// OpenResultDir returns the directory at path, which need not exist. Call it before the command saves a scenario.
func OpenResultDir(path string) ResultDir {
	d := ResultDir{Path: path, earlier: map[string]fs.FileInfo{}}
	for _, file := range glob(path, scenarioPatterns...) {
		if info, err := os.Lstat(file); err == nil {
			d.earlier[file] = info
		}
	}
	return d
}

// glob is like [filepath.Glob] for patterns within dir, whose own name may have any characters.
func glob(dir string, patterns ...string) (paths []string) {
	for _, pattern := range patterns {
		names, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
		for _, name := range names {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}

// HasOtherInputs reports whether dir, or a shard in it, has a complete result for other inputs than the given ones.
func HasOtherInputs(dir, inputs string) bool {
	return slices.ContainsFunc(glob(dir, ResultFile, ShardPrefix+"*/"+ResultFile), func(path string) bool {
		r, isComplete := readComplete(path)
		return isComplete && r.Inputs != inputs
	})
}

func readComplete(path string) (_ Result, isComplete bool) {
	r, err := ReadResult(os.OpenFile, path)
	return r, err == nil && !r.Incomplete
}

// maxNameBytes is the longest name that common file systems allow.
const maxNameBytes = 255

// DirName returns the name of a directory for a subject. It differs only if the subject is no valid name.
func DirName(subject string) string {
	switch {
	case !filepath.IsLocal(subject) || subject == ".":
		return "_"
	case len(subject) > maxNameBytes:
		start := strings.ToValidUTF8(subject[:maxNameBytes/4], "")
		return fmt.Sprintf("%s-%08x", start, crc32.ChecksumIEEE([]byte(subject)))
	}
	return subject
}

// Draft collects the files of a new result, and changes nothing else until it is committed.
type Draft struct {
	// Dir is where the files will be.
	Dir string

	of         ResultDir
	isComplete bool
	names      []string
	release    func()
}

// draftTimeout is how long a command waits for the same command in another process to save its result.
const draftTimeout = 5 * time.Minute

// NewDraft begins a result, and locks the directory until [Draft.Close] is called.
func (d ResultDir) NewDraft(isComplete bool) (*Draft, error) {
	if err := os.MkdirAll(d.Path, 0o755); err != nil {
		return nil, fmt.Errorf("save the result: %w", err)
	}
	release, err := AwaitDirLock(d.Path, draftTimeout)
	if err != nil {
		return nil, fmt.Errorf("save the result: %w", err)
	}
	draft := &Draft{Dir: d.Path, of: d, isComplete: isComplete, release: release}
	if _, isTaken := readComplete(filepath.Join(d.Path, ResultFile)); isTaken && !isComplete {
		draft.Dir = filepath.Join(d.Path, IncompleteDir)
	}
	return draft, nil
}

func (d *Draft) staged(name string) string { return filepath.Join(d.of.Path, DraftDir, name) }

// Add adds a file, and returns the path that it will have.
func (d *Draft) Add(name string, content []byte) (string, error) {
	d.names = append(d.names, name)
	return filepath.Join(d.Dir, name), outfile.WriteWithDir(d.staged(name), content)
}

// Commit stores the result with the files that were added, in place of the earlier one in [Draft.Dir].
func (d *Draft) Commit(r Result, runs []judge.Run) (err error) {
	r.Schema, r.Incomplete = ResultSchema, !d.isComplete
	r.Attachments = slices.DeleteFunc(slices.Clone(d.names), func(name string) bool {
		return filepath.Ext(name) == ".html"
	})
	if r.Runs, err = refsOf(d.Dir, runs); err == nil {
		err = d.replace(r)
	}
	if err != nil {
		return fmt.Errorf("save the result: %w", err)
	}
	return nil
}

// replace writes all that can fail for lack of space before it renames the first file.
func (d *Draft) replace(r Result) error {
	stale := filesOf(d.Dir)
	err := errors.Join(os.MkdirAll(d.Dir, 0o755), os.MkdirAll(d.staged(""), 0o755))
	if err == nil {
		err = writeJSON(d.staged(ResultFile), r)
	}
	if err != nil {
		return err
	}
	for _, name := range append(d.names, ResultFile) {
		path := filepath.Join(d.Dir, name)
		if err := os.Rename(d.staged(name), path); err != nil {
			return err
		}
		stale = slices.DeleteFunc(stale, func(old string) bool { return old == path })
	}
	if d.isComplete {
		incomplete := filepath.Join(d.Dir, IncompleteDir)
		stale = slices.Concat(stale, d.of.staleScenarios(), filesOf(incomplete))
		defer os.Remove(incomplete) // it stays if it has other files
	}
	for _, path := range stale {
		err = errors.Join(err, outfile.Remove(path))
	}
	return err
}

// Close discards what was not committed, and what a killed command has left. It unlocks the directory.
func (d *Draft) Close() {
	_ = os.RemoveAll(d.staged("")) // the next draft tries again
	d.release()
}

// filesOf returns the paths of the result in dir and of its files, or nil if there is none.
func filesOf(dir string) (paths []string) {
	r, err := ReadResult(os.OpenFile, filepath.Join(dir, ResultFile))
	if err != nil {
		return nil
	}
	for _, name := range append(r.files(), ResultFile) {
		paths = append(paths, filepath.Join(dir, name))
	}
	return paths
}

// staleScenarios returns the earlier scenarios that the command has not saved again, and the user has not edited.
func (d ResultDir) staleScenarios() (paths []string) {
	for path, before := range d.earlier {
		now, err := os.Lstat(path)
		isUntouched := err == nil && os.SameFile(before, now) && before.ModTime().Equal(now.ModTime())
		if isUntouched && outfile.IsUnedited(path) {
			paths = append(paths, path)
		}
	}
	return paths
}
