package app

import (
	_ "embed" // the template
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/internal/view"
	"github.com/holdfast-io/holdfast/reports"
)

//go:embed page.html
var pageText string

const (
	findingSchema   = "holdfast/finding/v1"
	maxFindingBytes = 64 << 20
)

// StoredFinding has what it takes to show and to replay a finding. Its texts are those of the
// report, and so have no secrets.
type StoredFinding struct {
	Schema      string        `json:"schema"`
	Application string        `json:"application"`
	Violation   checker.Found `json:"violation"`
	// Message is what the invariant has reported.
	Message string `json:"message,omitempty"`
	// Replay is the command that the report prints. Arguments are those of holdfast test, quoted for a shell.
	Replay    string `json:"replay"`
	Arguments string `json:"arguments"`
	// Redacted is true if the arguments lack a secret that was in no environment variable.
	Redacted bool `json:"redacted,omitempty"`
	Diagrams
}

// Stored returns the finding as it is saved, without its arguments.
func (f *Finding) Stored() *StoredFinding {
	return &StoredFinding{
		Schema: findingSchema, Application: f.Run.Lock, Violation: f.Violation(), Message: f.Run.Checks[0].Reason,
		Replay: f.Run.Repeat, Diagrams: f.diagrams,
	}
}

// ErrNoFinding is the error for a JSON file of another format.
var ErrNoFinding = errors.New("it does not have the format " + findingSchema)

// ReadFinding reads a stored finding with open, which is [os.OpenFile] or the method of an [os.Root].
func ReadFinding(open func(string, int, os.FileMode) (*os.File, error), path string) (*StoredFinding, error) {
	text, err := infile.ReadFile(open, path, maxFindingBytes)
	if err != nil {
		return nil, err
	}
	var f StoredFinding
	if err := infile.JSON(text, &f, false); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if family, _, _ := strings.Cut(findingSchema, "/v"); f.Schema != findingSchema && strings.HasPrefix(f.Schema, family+"/v") {
		return nil, fmt.Errorf("%s has the format %q, and this version reads only %q: use a newer holdfast", path, f.Schema, findingSchema)
	}
	if f.Schema != findingSchema {
		return nil, fmt.Errorf("%s: %w", path, ErrNoFinding)
	}
	return &f, nil
}

// WriteHTML writes the finding's report.
func (f *Finding) WriteHTML(w io.Writer) error { return f.Stored().WriteHTML(w) }

// WriteHTML writes the finding's report.
func (f *StoredFinding) WriteHTML(w io.Writer) error {
	v := f.Violation
	summary := view.Summary{
		Label: strings.ToUpper(string(v.Severity)), Class: string(v.Severity), Title: v.Title, Subject: f.Application,
		Invariant: strings.Join(reports.Indented(f.Message, ""), "\n"), Calls: v.Calls, Fix: v.Fix, Diagram: &f.Schedule,
	}
	if v.Summary != "" {
		summary.Facts = []string{v.Summary}
	}
	return view.Template(pageText).Execute(w, map[string]any{"Policy": view.Policy, "Summary": summary, "Replay": f.Replay, "Timeline": &f.Timeline})
}
