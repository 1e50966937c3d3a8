package corpus

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"

	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// IncidentDir has a directory for each pair of applications. Its README describes them.
const IncidentDir = "internal/app/testdata/incidents"

// incident is the case.json of a pair.
type incident struct {
	Lines, Flags, Broken, Fixed []string
	Source, Server, Missed      string
}

// applications returns the broken and the fixed program of each pair.
func applications(root string) ([]known.Entry, error) {
	files, err := filepath.Glob(filepath.Join(root, IncidentDir, "*", "case.json"))
	if err != nil {
		return nil, err
	}
	var all []known.Entry
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		var c incident
		if err := json.Unmarshal(text, &c); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		if len(c.Lines) == 0 {
			return nil, fmt.Errorf(`%s: "lines" must list the lines that the report may blame`, file)
		}
		name := filepath.Base(filepath.Dir(file))
		broken := known.App{Dir: path.Join(IncidentDir, name), Flags: c.Flags, Command: c.Broken, Server: c.Server}
		fixed := broken
		fixed.Command = c.Fixed
		all = append(all,
			known.Entry{Name: name, App: broken, Want: known.Want{Fails: true, Lines: c.Lines}, Twin: name + "-fixed", Missed: c.Missed, Source: c.Source},
			known.Entry{Name: name + "-fixed", App: fixed})
	}
	return known.OfKind(known.Application, all), nil
}
