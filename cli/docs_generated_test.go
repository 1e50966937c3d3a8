package cli

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
)

// TestGeneratedDocs fails when the command reference is out of date. The other generated pages are in tests/cli.
func TestGeneratedDocs(t *testing.T) {
	manual.CheckGenerated(t, "../docs/reference/commands.md", commandsPage(t), manual.SameText)
}

func commandsPage(t *testing.T) string {
	// Some defaults come from the environment of a CI job.
	t.Setenv(githubSummary, "")
	t.Setenv(onGitHub, "")
	commands := slices.DeleteFunc(slices.Clone(newRoot(streams{deps: wholeDependencies(t)}).Commands()), func(c *cobra.Command) bool { return !c.IsAvailableCommand() })
	var b bytes.Buffer
	b.WriteString(manual.Notice + "# Commands and flags\n\n")
	b.WriteString("`holdfast COMMAND --help` prints the same text, but only names the rare flags of `test`.\nSee also [exit codes](exit-codes.md) and\n[environment variables](environment.md).\n\n")
	b.WriteString("| Command | Purpose |\n|---|---|\n")
	for _, c := range commands {
		fmt.Fprintf(&b, "| [%s](#holdfast-%[1]s) | %s |\n", c.Name(), manual.Cell(c.Short))
	}
	shared := sharedFlags(commands)
	for _, c := range commands {
		text := c.UseLine()
		if c.Long != "" {
			text += "\n\n" + strings.TrimSpace(c.Long)
		}
		if c.Example != "" {
			text += "\n\nExamples:\n" + c.Example
		}
		fmt.Fprintf(&b, "\n## holdfast %s\n\n```text\n%s\n```\n", c.Name(), text)
		if c.Name() == testVerb {
			for _, group := range testFlagGroups {
				fmt.Fprintf(&b, "\n### %s\n\n```text\n%s\n```\n", group.title, group.introduction)
				b.WriteString(flagTable(group.flagsOf(c, true), shared))
			}
		} else if c.HasAvailableFlags() {
			b.WriteString(flagTable(c.Flags(), shared))
		}
	}
	b.WriteString("\n## Shared flags\n" + flagTableHead + strings.Join(shared, ""))
	return b.String()
}

const flagTableHead = "\n| Flag | Default | Description |\n|---|---|---|\n"

// sharedFlags returns the rows that the page has only once, because they are the same for several commands.
// Only the most common meaning of a flag's name is shared, so that the name finds one row.
func sharedFlags(commands []*cobra.Command) []string {
	uses, commonest := map[string]int{}, map[string]string{}
	for _, c := range commands {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			row := flagRow(f)
			if row == "" {
				return
			}
			uses[row]++
			if uses[row] > uses[commonest[f.Name]] {
				commonest[f.Name] = row
			}
		})
	}
	var rows []string
	for _, name := range slices.Sorted(maps.Keys(commonest)) {
		if row := commonest[name]; uses[row] >= leastSharers {
			rows = append(rows, row)
		}
	}
	return rows
}

// leastSharers is the number of commands from which a flag counts as shared.
const leastSharers = 3

func flagTable(flags *pflag.FlagSet, shared []string) string {
	var table string
	var names []string
	flags.VisitAll(func(f *pflag.Flag) {
		if row := flagRow(f); slices.Contains(shared, row) {
			names = append(names, "`--"+f.Name+"`")
		} else {
			table += row
		}
	})
	if table != "" {
		table = flagTableHead + table
	}
	if len(names) > 0 {
		table += "\n[Shared flags](#shared-flags): " + strings.Join(names, ", ") + ".\n"
	}
	return table
}

func flagRow(f *pflag.Flag) string {
	if f.Hidden {
		return ""
	}
	value, usage := pflag.UnquoteUsage(f)
	name := strings.TrimSpace("--" + f.Name + " " + value)
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}
	initial := ""
	if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue) {
		initial = "`" + f.DefValue + "`"
	}
	return fmt.Sprintf("| `%s` | %s | %s |\n", name, initial, manual.Cell(usage))
}
