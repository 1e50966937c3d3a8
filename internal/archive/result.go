package archive

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/reports"
)

// The files in the directory of a result.
const (
	ResultFile = "index.json"
	IndexFile  = "index.html"
)

// ResultSchema names the format of a [Result].
const ResultSchema = "holdfast/result/v1"

// Result is what one command has found. Each command line has a directory of its own, with this file, the pages that
// it names, and the scenarios that its findings replay.
type Result struct {
	Schema  string `json:"schema"`
	Command string `json:"command"`
	reports.Outline
	// Page is the name of the result's page, or "" if it has none.
	Page string   `json:"page,omitempty"`
	Runs []RunRef `json:"runs,omitempty"`
	// Reports has the names of the copies of their reports, which the pages link to.
	Reports []string `json:"reports,omitempty"`
}

// RunRef identifies a stored run. Commands that execute the same job share its directory, so the hash of the history
// shows whether the directory still has the run that a result means.
type RunRef struct {
	// Dir is relative to the directory of the result, and has slashes.
	Dir           string `json:"dir"`
	HistorySHA256 string `json:"history_sha256"`
}

// SaveResult writes a result to dir, with those of the runs that are stored.
func SaveResult(dir string, r Result, runs []judge.Run) error {
	r.Schema = ResultSchema
	for _, run := range runs {
		file := cmp.Or(run.History, run.Report) // a run that has failed early has no history
		if file == "" {
			continue
		}
		rel, err := filepath.Rel(dir, filepath.Dir(file))
		if err != nil {
			return fmt.Errorf("save the result: %w", err)
		}
		r.Runs = append(r.Runs, RunRef{Dir: filepath.ToSlash(rel), HistorySHA256: run.HistorySHA256})
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("save the result: %w", err)
	}
	return writeJSON(filepath.Join(dir, ResultFile), r)
}

// ReadResult reads a result file with open, which is [os.OpenFile] or the method of an [os.Root].
func ReadResult(open func(string, int, os.FileMode) (*os.File, error), path string) (Result, error) {
	var r Result
	text, err := infile.ReadFile(open, path, maxDocumentBytes)
	if err != nil {
		return r, fmt.Errorf("read the result: %w", err)
	}
	if err := infile.JSON(text, &r, false); err != nil { // a later version may add fields
		return Result{}, fmt.Errorf("%s: %w", path, err)
	}
	if r.Schema != ResultSchema {
		return Result{}, fmt.Errorf("%s: does not have the format %s", path, ResultSchema)
	}
	return r, nil
}

// Pages returns the names of the pages in the directory of the result.
func (r Result) Pages() (names []string) {
	urls := append([]string{r.Page}, r.Reports...)
	for _, h := range r.Each() {
		urls = append(urls, h.Page)
	}
	for _, url := range urls {
		name, _, _ := strings.Cut(url, "#")
		if filepath.Ext(name) == ".html" && filepath.Base(name) == name {
			names = append(names, name)
		}
	}
	return names
}

// RemoveResult removes the result in dir and its pages, so that a command that does not finish leaves no earlier one.
func RemoveResult(dir string) error {
	r, err := ReadResult(os.OpenFile, filepath.Join(dir, ResultFile))
	if err != nil { // there is none, or it will be replaced
		return nil
	}
	for _, name := range append(r.Pages(), ResultFile) {
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("remove the earlier result of this command: %w", err)
		}
	}
	return nil
}
