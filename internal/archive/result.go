package archive

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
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

// Result is what one command has found. Each command line has a [ResultDir] of its own for the same inputs, with this
// file, the pages that it names, and the scenarios that its findings replay.
type Result struct {
	Schema  string `json:"schema"`
	Command string `json:"command"`
	// Inputs is a hash of the files that the command has read, or "" if it has read none.
	Inputs string `json:"inputs,omitempty"`
	// Incomplete is true if the command did not finish its work.
	Incomplete bool `json:"incomplete,omitempty"`
	reports.Outline
	// Page is the name of the result's page, or "" if it has none.
	Page string   `json:"page,omitempty"`
	Runs []RunRef `json:"runs,omitempty"`
	// Reports has the names of the copies of their reports, which the pages link to.
	Reports []string `json:"reports,omitempty"`
	// Attachments has the names of its files that are not HTML pages, such as a memo in Markdown.
	Attachments []string `json:"attachments,omitempty"`
}

// RunRef identifies a stored run. Commands that execute the same job share its directory, so the hash of the history
// shows whether the directory still has the run that a result means.
type RunRef struct {
	// Dir is relative to the directory of the result, and has slashes.
	Dir           string `json:"dir"`
	HistorySHA256 string `json:"history_sha256"`
}

// refsOf returns the references from the directory of a result to those of the runs that are stored.
func refsOf(dir string, runs []judge.Run) (refs []RunRef, _ error) {
	for _, run := range runs {
		file := cmp.Or(run.History, run.Report) // a run that has failed early has no history
		if file == "" {
			continue
		}
		rel, err := filepath.Rel(dir, filepath.Dir(file))
		if err != nil {
			return nil, err
		}
		refs = append(refs, RunRef{Dir: filepath.ToSlash(rel), HistorySHA256: run.HistorySHA256})
	}
	return refs, nil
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

// files returns the names of the pages and the attachments in the directory of the result.
func (r Result) files() []string {
	isElsewhere := func(name string) bool { return filepath.Base(name) != name }
	return slices.DeleteFunc(slices.Concat(r.Pages(), r.Attachments), isElsewhere)
}
