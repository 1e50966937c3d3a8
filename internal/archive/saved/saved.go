// Package saved keeps the plans of one test of the Python, npm or Maven package. A plan with which
// the test has failed runs first from then on, like a failing input of go test -fuzz.
package saved

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/files/outfile"
	"github.com/holdfast-io/holdfast/scenarios"
)

const extension = ".yaml"

// Plan is a file that describes one run.
type Plan struct {
	Name, Path string
	Text       []byte
}

// Selection has the plans that run before a search, or with Only in place of it.
type Selection struct {
	First []Plan
	Only  bool
	// Into, if set, gets the plans that the search finds.
	Into *Collection
}

// Collection has the plans of one test.
type Collection struct {
	// Failing is the directory of the plans that have failed the test. If it is empty, none is kept.
	Failing string
	// Recent is the directory of all plans that the last report names, so that each can be replayed.
	Recent string
	// Command returns the command that replays the plan with a name.
	Command func(name string) string

	added []Plan
}

// Add names a plan, which [Collection.Save] writes. The name depends on the text, so it never stands
// for another run, whatever the machine or the test.
func (c *Collection) Add(label string, text []byte) Plan {
	sum := sha256.Sum256(text)
	name := fmt.Sprintf("%s-%x", label, sum[:3])
	p := Plan{Name: name, Path: filepath.Join(c.Recent, name+extension), Text: text}
	c.added = append(c.added, p)
	return p
}

// Save writes the added plans, and returns the new files of those that fail an evaluated report.
func (c *Collection) Save(r *judge.Report) (written []string, err error) {
	for _, p := range c.added {
		err = cmp.Or(err, Write(p.Path, p.Text))
		fails := slices.ContainsFunc(r.Defects, func(d judge.Defect) bool { return d.State == judge.New && d.Repeat == c.Command(p.Name) })
		path := filepath.Join(c.Failing, p.Name+extension)
		if _, missing := os.Stat(path); !fails || c.Failing == "" || missing == nil {
			continue
		}
		if failed := Write(path, p.Text); failed != nil {
			err = failed
			continue
		}
		written = append(written, path)
	}
	return written, err
}

// Write writes the file of a plan, and creates its directory.
func Write(path string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return outfile.Write(path, text)
}

// Find returns the plan with a name, or nil.
func (c *Collection) Find(name string) (*Plan, error) {
	for _, dir := range []string{c.Failing, c.Recent} {
		plans, err := Read(dir)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(plans, func(p Plan) bool { return p.Name == name }); i >= 0 {
			return &plans[i], nil
		}
	}
	return nil, nil
}

// Read returns the plans in a directory, which need not exist.
func Read(dir string) (plans []Plan, err error) {
	entries, err := os.ReadDir(dir)
	if dir == "" || errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		name, ok := strings.CutSuffix(e.Name(), extension)
		if !ok || e.IsDir() {
			continue
		}
		path := filepath.Join(dir, e.Name())
		text, err := scenarios.ReadText("saved plan", path)
		if err != nil {
			return nil, err
		}
		plans = append(plans, Plan{Name: name, Path: path, Text: text})
	}
	return plans, err
}
