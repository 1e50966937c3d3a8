package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/frontend/applies"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
)

// rejectInapplicable returns a usage error for the first flag that has no effect, given the facts.
func rejectInapplicable(cmd *cobra.Command, facts applies.Facts) error {
	if refusals := facts.Refusals(cmd.Name(), cmd.Flags().Changed); len(refusals) > 0 {
		return usage(cmd.CommandPath()+" --help", "--%v", refusals[0])
	}
	return nil
}

// lockFacts returns the conditions on the named locks. A lock that does not exist is reported elsewhere.
func (d *dependencies) lockFacts(names ...string) applies.Facts {
	var locks []impl.Spec
	for _, name := range unique(names) {
		lock, isKnown := d.Find(name)
		if !isKnown {
			return applies.Facts{}
		}
		locks = append(locks, lock)
	}
	if len(locks) == 0 {
		return applies.Facts{}
	}
	return applies.OfLocks(locks...)
}

// suiteFacts returns the conditions on a suite and its locks.
func (d *dependencies) suiteFacts(s *gate.Suite) applies.Facts {
	locks := s.Only
	leavesLocksOpen := func(e gate.Entry) bool { return len(e.Locks) == 0 }
	if len(locks) == 0 && !slices.ContainsFunc(s.Entries, leavesLocksOpen) {
		for _, e := range s.Entries {
			locks = append(locks, e.Locks...)
		}
	}
	facts := d.lockFacts(locks...)
	isReal := func(part *gate.Suite) bool { return cluster.World(part.World).Real() }
	facts[applies.Simulator] = !slices.ContainsFunc(s.Parts(), isReal)
	runsScenarios := func(e gate.Entry) bool { return e.Within == "" }
	facts[applies.Scenarios] = s.IsAutomatic() || slices.ContainsFunc(s.Entries, runsScenarios)
	return facts
}
