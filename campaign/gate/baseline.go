package gate

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// BaselineSchema is [store.BaselineSchema].
const BaselineSchema = store.BaselineSchema

// Baseline is [store.Baseline].
type Baseline = store.Baseline

// Misspelt says which findings of a baseline are of a scenario or a lock that there is
// not, but one with nearly the same name: they excuse nothing. Names that are near to
// none may be those of another suite.
func (s *Suite) Misspelt(locks Locks, b *Baseline) []string {
	if b == nil {
		return nil
	}
	known := scenarios.Names()
	for _, e := range s.Entries {
		for _, name := range e.Scenarios {
			if !runs.IsPath(name) {
				continue
			}
			if own, err := scenarios.ReadFile(name); err == nil { // or the suite was refused
				known = append(known, own.Name)
			}
		}
	}
	var out []string
	for i, f := range b.Findings {
		for _, word := range []struct {
			what, is string
			among    []string
		}{{"scenario", f.Scenario, known}, {"lock", f.Lock, locks.Names}} {
			if near := scenarios.Nearest(word.is, word.among); near != "" && !slices.Contains(word.among, word.is) {
				out = append(out, fmt.Sprintf("finding %d: there is no %s %q; did you mean %q?", i+1, word.what, word.is, near))
			}
		}
	}
	return out
}
