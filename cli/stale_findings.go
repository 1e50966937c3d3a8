package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/app/finding"
)

// isComplete reports whether a search would have found again whatever an earlier one has found.
func (f *testFlags) isComplete(result *judge.Report) bool {
	isPart := f.Quick || f.First || f.Budget > 0 || f.shard != "" || f.plan != "" || f.runner.replay != ""
	hasVerdict := result.Counts[judge.CaseUnknown]+result.Counts[judge.CaseError]+result.Counts[judge.CaseSkipped] == 0
	return !isPart && hasVerdict && !result.Interrupted
}

// removeStalePages removes an application's pages that this command has not written, with their data. It keeps any
// file whose name or content is not that of a page of holdfast, such as a copy.
func (f *testFlags) removeStalePages(application string) error {
	if f.out == "" {
		return nil
	}
	dir := f.pageDirectory(application)
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		name, isPage := strings.CutSuffix(e.Name(), ".html")
		page, data := filepath.Join(dir, e.Name()), filepath.Join(dir, name+".json")
		if !isPage || slices.Contains(f.pages, page) || !e.Type().IsRegular() || !isResult(page) {
			continue
		}
		switch stored, _ := finding.Read(os.OpenFile, data); { // other files may be anything
		case name == finding.PassedName, name == finding.UnknownName:
			err = errors.Join(err, os.Remove(page))
		case stored != nil && stored.Application == application && isNamedAfter(name, stored):
			err = errors.Join(err, os.Remove(page), os.Remove(data))
		}
	}
	return err
}

func isNamedAfter(name string, stored *finding.Stored) bool {
	name, _, _ = strings.Cut(name, finding.NumberSeparator)
	return strings.TrimPrefix(name, "suspect-") == stored.Violation.Cause
}
