package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/checker/checks"
)

const firstUsage = "stop at the first finding that fails the test"

// failOnFlag adds --fail-on. usual describes its default.
func failOnFlag(cmd *cobra.Command, severity *string, usual string) {
	cmd.Flags().StringVar(severity, "fail-on", "", "least severity that fails: bug, availability or limit (default: "+usual+")")
	complete(cmd, "fail-on", severityNames)
}

func checkFailOn(cmd *cobra.Command, severity string) error {
	if severity != "" && !slices.Contains(severityNames(), severity) {
		return unknownWord("severity", severity, severityNames(), cmd.CommandPath()+" --help")
	}
	return notEmpty(cmd, "fail-on")
}

func severityNames() (names []string) {
	for _, s := range checks.Severities() {
		names = append(names, string(s))
	}
	return names
}

// hideFlags keeps flags out of the help. They still work.
func hideFlags(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		cmd.Flags().Lookup(name).Hidden = true
	}
}
