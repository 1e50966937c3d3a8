package cli

import (
	"errors"
	"fmt"
	"os"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/internal/infile"
	"github.com/holdfast-io/holdfast/reports"
)

// mergePercent keeps the heap near what lives. Unlike the commands that play, merge keeps
// nearly all that it reads.
const mergePercent = 25

func newMerge(io streams) *cobra.Command {
	var told gateOutputs
	cmd := &cobra.Command{
		Use:   "merge FILE...",
		Short: "Join the results of a gate's shards",
		Long: `Joins what holdfast gate --shard wrote with -o into the result of one whole gate:
the same document, but for the wall times. A shard that is missing is unknown, and
never a pass. Of a shard that is there twice the gravest answer counts.

All must be of one gate run: what an earlier run has left is refused. In a CI the
gate and merge know the run by themselves; elsewhere --run-id tells it to both.

Exit codes, in every format: those of holdfast gate, for the whole.`,
		Example: `  holdfast merge shard-*.json
  holdfast merge shard-1.json shard-2.json -o gate.json --junit gate.xml`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usage("holdfast merge --help", "which files? For example: holdfast merge shard-1.json shard-2.json")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := told.validate("holdfast merge --help"); err != nil {
				return err
			}
			if err := told.apart(cmd, args...); err != nil {
				return err
			}
			if err := notEmpty(cmd, "run-id"); err != nil {
				return err
			}
			named := cmd.Flags().Changed("run-id")
			if !named && os.Getenv(githubEvent) == "workflow_run" {
				told.runID = "" // the shards are of the workflow that started this one
			}
			if os.Getenv("GOGC") == "" {
				defer debug.SetGCPercent(debug.SetGCPercent(mergePercent))
			}
			g, err := joinFiles(args, told.runID, named)
			if errors.Is(err, reports.ErrAnotherRun) {
				return usage("remove what earlier runs have left, and join what this one has written; --run-id joins the shards of another run", "%v", err)
			}
			if err != nil {
				return usage("holdfast merge --help", "%v", err)
			}
			return told.tell(io, g)
		},
	}
	told.flags(cmd)
	return cmd
}

func joinFiles(paths []string, runID string, named bool) (*reports.Gate, error) {
	var shards []*reports.Gate
	for _, path := range paths {
		f, err := infile.Open(os.OpenFile, path)
		if err != nil {
			return nil, fmt.Errorf("read a shard: %w", err)
		}
		g, err := reports.ReadGate(f)
		_ = f.Close() // it was read only
		if err == nil {
			err = g.Belongs(runID, named)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		shards = append(shards, g)
	}
	return reports.MergeGates(shards)
}
