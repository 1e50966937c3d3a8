package cli

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/frontend/applies"
)

// confine keeps the runs of random jobs within the bounds file of --within, if there is one.
func (f *randomFlags) confine(cmd *cobra.Command, sel *selection, jobs []archive.Job) error {
	if f.within == "" {
		return nil
	}
	b, err := loadWithin(cmd, tryRunHelp)
	if err != nil {
		return err
	}
	var locks []string
	for i, j := range jobs {
		s, err := sel.deps.load(j.Scenario, tryRunHelp)
		if err != nil {
			return err
		}
		if !s.Drawn.Nodes {
			return usage("holdfast run random-faults --within "+f.within,
				"--within sets the nodes, the workload and the faults, but %s has its own", j.Scenario)
		}
		lock, _ := sel.deps.Find(j.Lock) // the runs report a lock that is missing
		if jobs[i], err = b.Confine(j, lock, f.within); err != nil {
			return usage(tryRunHelp, "%s: %v", j.Lock, err)
		}
		jobs[i].Within.Flags, locks = overridingFlags(cmd), append(locks, j.Lock)
	}
	if holds, isKnown := sel.deps.lockFacts(locks...)[applies.PrimaryLock]; isKnown && !holds && sel.topology != "" {
		return usage(tryRunHelp, "--%v", applies.Refusal{Setting: "topology", Needs: applies.PrimaryLock})
	}
	return nil
}

// overridingFlags returns the flags that have overridden the bounds file, and that a replay cannot take from its job.
func overridingFlags(cmd *cobra.Command) (flags string) {
	for _, name := range []string{"topology", "faults"} {
		if cmd.Flags().Changed(name) {
			flags += fmt.Sprintf(" --%s %s", name, cmd.Flag(name).Value)
		}
	}
	return flags
}

// rejectInapplicableToBounds rejects the flags of run that need --within, or that it replaces.
func rejectInapplicableToBounds(cmd *cobra.Command, sel *selection) error {
	hasBounds := cmd.Flags().Changed("within")
	facts := applies.Facts{
		applies.Within: hasBounds, applies.NoBounds: !hasBounds, applies.VirtualTime: sel.in(cluster.Sim),
	}
	return cmp.Or(notEmpty(cmd, "within"), rejectInapplicable(cmd, facts))
}
