package judge

import (
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// Within describes the bounds within which the faults of a random test have stayed.
//
// The lock is meant to survive such faults, so a harm fails the test whatever its severity, and even if its cause is
// a known bug.
type Within struct {
	// File is the path of the bounds file, and Nodes the number of nodes that it gives the lock.
	File  string `json:"file"`
	Nodes int    `json:"nodes"`
	// Checks has the checks that find the harms which the file lists.
	Checks Set `json:"checks"`
}

// harmPhrases names the harm that a check finds.
var harmPhrases = map[string]string{checks.Exclusion: "two holders", checks.Updates: "a lost update"}

// HarmsOf returns the listed harms to which a cause has led, such as "two holders". Without bounds there are none.
func (w Within) HarmsOf(c Incidents) (harms []string) {
	names := slices.Collect(maps.Keys(c.ByName))
	for _, check := range w.Checks.Items() {
		isOfCheck := func(name string) bool { return name == check || strings.HasPrefix(name, check+": ") }
		if slices.ContainsFunc(names, isOfCheck) {
			harms = append(harms, harmPhrases[check])
		}
	}
	return harms
}

// IsHarmedBy reports whether a cause has led to a listed harm.
func (w Within) IsHarmedBy(c Incidents) bool { return len(w.HarmsOf(c)) > 0 }
