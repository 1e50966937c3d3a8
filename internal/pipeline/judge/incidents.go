package judge

import (
	"cmp"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// Incidents are the violations of a run that have one cause.
type Incidents struct {
	// Key identifies the cause across runs: the name of an exemption, or else the kind of violation.
	Key      string
	Title    string
	Fix      string
	Severity checks.Severity
	// Count is the number of violations, and Violations lists them, the most telling one first.
	Count      int
	Violations []checker.Found
}

// IncidentsOf returns the causes of a run's violations, most severe first.
func IncidentsOf(r Run) (all []Incidents) {
	seen := map[string]bool{}
	for _, c := range Causes(r) {
		key := cmp.Or(c.Found.Exemption, c.Kind)
		violations := c.result.Violations
		if len(violations) == 0 {
			violations = []checker.Found{c.Found}
		}
		if !seen[key] {
			all = append(all, Incidents{key, c.Title(), c.Advice(), c.Severity(), len(violations), violations})
		}
		seen[key] = true
	}
	return all
}
