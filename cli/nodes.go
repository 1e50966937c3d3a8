package cli

import (
	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
)

// nodesFlag adds --nodes. usual describes its default.
func nodesFlag(cmd *cobra.Command, nodes *int, usual string) {
	cmd.Flags().IntVar(nodes, "nodes", 0, "number of nodes, for a quorum lock (default: "+usual+")")
}

// checkNodes validates --nodes, if it was given.
func checkNodes(cmd *cobra.Command, nodes int) error {
	if cmd.Flags().Changed("nodes") && (nodes < 1 || nodes > bounds.MaxNodes) {
		return usage(cmd.CommandPath()+" --help", "--nodes %d: must be between 1 and %d", nodes, bounds.MaxNodes)
	}
	return nil
}
