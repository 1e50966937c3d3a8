package cli

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/archive"
)

// baselineFile is a baseline with the locks that it is for. If there are none, it is for all locks.
type baselineFile struct {
	path  string
	locks []string
	// goTestLock, if set, is the lock of the entries that go test has written, which have no name.
	goTestLock string
}

// read reads the file at path, which is that of b.
func (b baselineFile) read(path string) (*archive.Baseline, error) {
	baseline, err := archive.ReadBaseline(path)
	if err == nil && b.goTestLock != "" {
		baseline.RenameLock(judge.UnnamedLock, b.goTestLock)
	}
	return baseline, err
}

func (b baselineFile) excludes(lock string) bool {
	return b.locks != nil && !slices.Contains(b.locks, lock)
}

// entriesOf returns the findings that are about the file's locks.
func (b baselineFile) entriesOf(findings []judge.Finding) []judge.Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f judge.Finding) bool { return b.excludes(f.Lock) })
}

// newerRuns returns the runs of the file's locks that it could not know.
func (b baselineFile) newerRuns(read *archive.Baseline) (all []judge.NewerRuns) {
	if b.locks == nil {
		return read.Newer
	}
	for _, n := range read.Newer {
		for _, n.Lock = range b.locks {
			all = append(all, n)
		}
	}
	return all
}

// baselineFiles are the baselines of one gate.
type baselineFiles []baselineFile

// with adds a lock and its file, which other locks may share.
func (all baselineFiles) with(path, lock string) baselineFiles {
	i := slices.IndexFunc(all, func(b baselineFile) bool { return filepath.Clean(b.path) == filepath.Clean(path) })
	if i < 0 {
		return append(all, baselineFile{path: path, locks: []string{lock}, goTestLock: lock})
	}
	all[i].locks, all[i].goTestLock = append(all[i].locks, lock), ""
	return all
}

func (all baselineFiles) paths() (paths []string) {
	for _, b := range all {
		paths = append(paths, b.path)
	}
	return paths
}

// name returns how a report names the baseline. That is "" if there are several.
func (all baselineFiles) name() string {
	if len(all) != 1 {
		return ""
	}
	return all[0].path
}

// read returns the entries of all files as one baseline. A file that is being created may be missing.
func (all baselineFiles) read(mayBeMissing bool) (*archive.Baseline, error) {
	joined := &archive.Baseline{}
	for _, b := range all {
		one, err := b.read(b.path)
		if errors.Is(err, os.ErrNotExist) && mayBeMissing {
			continue
		}
		if err != nil {
			return nil, err
		}
		joined.Findings = append(joined.Findings, b.entriesOf(one.Findings)...)
		joined.Newer = append(joined.Newer, b.newerRuns(one)...)
	}
	return joined, nil
}

// update writes the findings of each lock to its file, and reevaluates the result.
func (all baselineFiles) update(io streams, result *judge.Report) error {
	result.CountNewerRuns()
	for _, b := range all {
		part := *result
		isOfOtherLock := func(c judge.Case) bool { return b.excludes(c.Lock) }
		part.Cases, part.Accepted = slices.DeleteFunc(slices.Clone(result.Cases), isOfOtherLock), nil
		part.Evaluate()
		part.Vanished = b.entriesOf(result.Vanished)
		if err := updateBaseline(io, b.path, b.read, &part); err != nil {
			return err
		}
	}
	updated, err := all.read(false)
	if err != nil {
		return err
	}
	result.Adopt(&judge.Baseline{File: all.name(), Findings: append([]judge.Finding{}, updated.Findings...)})
	return nil
}
