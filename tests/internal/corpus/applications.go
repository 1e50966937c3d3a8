package corpus

import (
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

// applications returns the broken and the fixed program of each pair.
func applications(root string) ([]known.Entry, error) {
	pairs, err := incidents.Load(root)
	if err != nil {
		return nil, err
	}
	var all []known.Entry
	for _, p := range pairs {
		broken := known.App{Dir: p.Dir(), Flags: p.Flags, Command: p.Broken, Server: p.Server}
		fixed := broken
		fixed.Command = p.Fixed
		twin := known.Entry{Name: p.Name + "-fixed", App: fixed}
		all = append(all, known.Entry{
			Name: p.Name, App: broken, Want: known.Want{Fails: true, Lines: p.Lines}, Twin: twin.Name,
			Witness: known.Witness{Plan: p.Answer.Plan}, Missed: p.Missed, Source: p.Source,
		}, twin)
	}
	return known.OfKind(known.Application, all), nil
}
