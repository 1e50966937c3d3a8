package search

// Audit, if set, wraps each phase. Only the tests that count what the phases cost and find set it. The wrapper may omit
// the phase; run returns the number of its runs, and whether any of them has shown a new finding.
var Audit func(phase string, run func() (runs int, hasFinding bool))

// runAudited runs a phase, within [Audit] if that is set.
func (d *driver) runAudited(r row) (err error) {
	if Audit == nil {
		return d.runPhase(r)
	}
	Audit(r.name, func() (int, bool) {
		runs, seen := d.budget.runs, len(d.found.seen)
		err = d.runPhase(r)
		return d.budget.runs - runs, len(d.found.seen) > seen
	})
	return err
}
