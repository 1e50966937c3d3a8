package archive

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/checker/judge/baselinev1"
	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/core/files/outfile"
)

// Baseline lists the accepted findings, and is meant to be committed with the lock. Its encoding
// depends only on the findings.
type Baseline struct {
	Schema   string          `json:"schema"`
	Findings []judge.Finding `json:"findings"`
	// Newer is [judge.Baseline.Newer]. A file that is written has none.
	Newer []judge.NewerRuns `json:"-"`
}

// maxBaselineBytes limits the file's size. A finding takes a few hundred bytes.
const maxBaselineBytes = 16 << 20

// ReadBaseline reads a baseline, and migrates its entries of v1.
func ReadBaseline(path string) (*Baseline, error) {
	text, err := infile.ReadFile(os.OpenFile, path, maxBaselineBytes)
	if err != nil {
		return nil, fmt.Errorf("read the baseline: %w", err)
	}
	b, err := parseBaseline(text)
	if err != nil {
		return nil, fmt.Errorf("read the baseline: %s: %w", path, err)
	}
	return b, nil
}

func parseBaseline(text []byte) (*Baseline, error) {
	// The schema comes first, because a later one may have fields that are unknown here.
	var head struct{ Schema string }
	if json.Unmarshal(text, &head) == nil && isLaterSchema(head.Schema) {
		return nil, fmt.Errorf("the schema is %q, and this holdfast reads only up to %s: upgrade holdfast",
			head.Schema, judge.BaselineSchema)
	}
	var b Baseline
	switch err := infile.JSON(text, &b, true); {
	case errors.Is(err, infile.ErrEmpty):
		return nil, fmt.Errorf("%w: delete it and recreate it with --update-baseline", err)
	case err != nil:
		return nil, err
	case b.Schema != judge.BaselineSchema && b.Schema != baselinev1.Schema:
		return nil, fmt.Errorf("the schema is %q, not %s", b.Schema, judge.BaselineSchema)
	}
	baselinev1.Migrate(b.Schema, b.Findings)
	b.Newer, b.Schema = baselinev1.NewerRuns(b.Schema), judge.BaselineSchema
	for i, f := range b.Findings {
		if err := checkEntry(i+1, f); err != nil {
			return nil, err
		}
	}
	return &b, nil
}

func isLaterSchema(schema string) bool {
	isBaseline := strings.HasPrefix(schema, "holdfast/baseline/v")
	return isBaseline && schema != judge.BaselineSchema && schema != baselinev1.Schema
}

// checkEntry returns an error if entry n is incomplete or misspelled.
func checkEntry(n int, f judge.Finding) error {
	isUnknown, isMigrated := f.Kind == string(checker.Unknown), f.Migration != nil
	switch {
	case f.Lock == "" || f.Scenario == "" || f.Check == "" || f.Kind == "":
		return fmt.Errorf("finding %d lacks its lock, scenario, check or kind", n)
	case f.Schema != "" && !isMigrated:
		return fmt.Errorf("finding %d has the schema %q: remove it, or use %s", n, f.Schema, baselinev1.Schema)
	case isUnknown && f.Note == "":
		return fmt.Errorf("finding %d accepts an unknown result without a reason: add a \"note\"", n)
	case f.Check == judge.InvariantCheck && f.Cause == "" && !isUnknown && !isMigrated:
		return fmt.Errorf("finding %d lacks its cause", n)
	}
	if err := cmp.Or(judge.CheckAcceptedDefect(f), judge.CheckTolerance(f)); err != nil {
		return fmt.Errorf("finding %d: %w", n, err)
	}
	return nil
}

// Updated returns the baseline with the gate's new findings added and its vanished ones removed.
// Notes, and findings that the gate did not test, are kept. A migrated entry becomes the findings that it accepts.
func (b *Baseline) Updated(g *judge.Report) *Baseline {
	out := &Baseline{}
	if b != nil {
		for _, f := range b.Findings {
			if judge.Has(g.Vanished, f) {
				continue
			}
			for _, narrowed := range g.Narrowed(f) {
				out.Add(narrowed)
			}
		}
	}
	for _, f := range g.Acceptable() {
		out.Add(f)
	}
	return out
}

// Add accepts a finding, if it is not there yet. An entry for the same defect is widened, and keeps its note.
// A tolerated size replaces the earlier one.
func (b *Baseline) Add(f judge.Finding) {
	for i, old := range b.Findings {
		if wider, isSame := old.Widen(f); isSame {
			b.Findings[i] = wider
			return
		}
		if judge.Has([]judge.Finding{old}, f) {
			f.Note = cmp.Or(old.Note, f.Note)
			b.Findings[i] = f
			return
		}
	}
	b.Findings = append(b.Findings, f)
}

// RenameLock gives the entries of one lock the name that another front end has for it.
func (b *Baseline) RenameLock(from, to string) {
	for i := range b.Findings {
		if b.Findings[i].Lock == from {
			b.Findings[i].Lock = to
		}
	}
}

// Write atomically writes the sorted baseline. It does not touch a file that is already up to date.
func (b *Baseline) Write(path string) error {
	out := Baseline{Schema: judge.BaselineSchema, Findings: append([]judge.Finding{}, b.Findings...)}
	slices.SortStableFunc(out.Findings, judge.CompareFindings)
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(out); err != nil {
		return fmt.Errorf("write the baseline: %w", err)
	}
	switch old, err := infile.ReadBytes(os.OpenFile, path, maxBaselineBytes); {
	case err == nil && bytes.Equal(old, text.Bytes()):
		return nil
	case err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, infile.ErrNotRegular):
		return fmt.Errorf("write the baseline: %w", err)
	}
	if err := outfile.Write(path, text.Bytes()); err != nil {
		return fmt.Errorf("write the baseline: %w", err)
	}
	return nil
}
