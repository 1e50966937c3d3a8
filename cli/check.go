package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/campaign/demonstrate"
	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/foreign"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/judge"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

func newCheck(io streams) *cobra.Command {
	var sel selection
	var how judging
	cmd := &cobra.Command{
		Use:   "check PATH",
		Short: "Check a stored history again, or check a Jepsen history",
		Long: `Checks a recorded history again; no server is needed. PATH is a history.jsonl file or
a run directory. Expectations come from the scenario named in the history, if this
program has it. If no verdict is stored next to the history, suspected violations are
confirmed in the simulator.

PATH may also be a Jepsen test directory, its history.edn or test.jepsen, or a JSON
file of porcupine operations. These are checked against the lock model in --model.

A file that ends in the middle of a line was left by a crashed run: it is checked up
to that point and never passes. A malformed line anywhere else is an error.`,
		Example: `  holdfast check runs/kleppmann-gc-pause/basic/sim-1
  holdfast check history.jsonl --format json
  holdfast check history.edn --model fenced --viewer contradiction.html`,
		Args: oneArg("path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			rules, err := how.rules(cmd)
			if err != nil {
				return err
			}
			if !slices.Contains(formatNames(), sel.format) {
				return unknownWord("format", sel.format, formatNames(), "holdfast check --help")
			}
			file := foreign.InFolder(args[0])
			if err := apart(cmd, "--viewer", how.viewer, append(runFiles(args[0]), file)...); err != nil {
				return err
			}
			if err := writable("--viewer", how.viewer); err != nil {
				return err
			}
			if format := how.format(file); format != "" {
				return checkForeign(io, cmd, sel, how, rules, file, format)
			}
			for _, name := range foreignFlags {
				if cmd.Flags().Changed(name) {
					return usage(cmd.CommandPath()+" --help", "--%s applies only to histories from other tools, and %s was written by holdfast", name, args[0])
				}
			}
			h, path, err := store.ReadHistory(args[0])
			cut := errors.Is(err, history.ErrTruncated) && h != nil
			if err != nil && !cut {
				return noRun("check", args[0], err)
			}
			if err := fitting(h.Header); err != nil {
				return fmt.Errorf("%s: line 1: %w", path, err)
			}
			r := io.has.rejudge(cmd.Context(), h, path)
			if cut {
				r.Error = err.Error() + "; only the events before this point were checked, which proves nothing about the rest"
				r = verdict.Conclude(r)
			}
			if how.viewer != "" {
				if err := viewStored(how.viewer, h, r); err != nil {
					return err
				}
			}
			if sel.format == "text" {
				err = reports.Text(io.out, r, h, sel.textOptions(io.out))
			} else {
				err = report(io.out, sel, []reports.Run{r})
			}
			return finished(io, err, reports.ExitCode([]reports.Run{r}))
		},
	}
	cmd.Flags().StringVar(&sel.format, "format", "text", "output format: text, json or markdown")
	complete(cmd, "format", formatNames)
	sel.verboseFlag(cmd)
	how.flags(cmd)
	return cmd
}

// fitting refuses a header that no run can have: what follows from it would be
// told as if it had been measured.
func fitting(hd history.Header) error {
	switch {
	case hd.Topology != "" && !slices.Contains(topologyNames(), hd.Topology):
		return fmt.Errorf("unknown topology %q", hd.Topology)
	case hd.Nodes < 0 || hd.Nodes > scenarios.MaxNodes:
		return fmt.Errorf("%d nodes: must be between 0 and %d", hd.Nodes, scenarios.MaxNodes)
	case hd.Clients < 0 || hd.Clients > scenarios.MaxClients:
		return fmt.Errorf("%d clients: must be between 0 and %d", hd.Clients, scenarios.MaxClients)
	}
	return nil
}

// noRun says of a path at which nothing is stored what to name instead: a run
// below it, if there is one.
func noRun(verb, path string, err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	what := "is neither a run directory nor a history file"
	if verb != "check" {
		what = "is not a run directory"
	}
	dir := path
	if filepath.Base(path) == store.HistoryFile {
		dir = filepath.Dir(path)
	}
	switch job, jobErr := store.ReadJob(dir); {
	case jobErr == nil:
		return fmt.Errorf("%s has no history: the run was killed before it could save one\nTry: %s", dir, runs.Repeat(job))
	case !errors.Is(jobErr, fs.ErrNotExist):
		return fmt.Errorf("%s has no history: %w", dir, jobErr)
	}
	if below, _ := filepath.Glob(filepath.Join(path, "*", "*", "*", store.RunFile)); len(below) > 0 { // a path that is no pattern has none
		return fmt.Errorf("%s %s (%w), but runs are stored below it\nTry: holdfast %s %s", path, what, err, verb, runs.Quote(filepath.Dir(below[0])))
	}
	return fmt.Errorf("%s %s (%w)\nTry: holdfast run kleppmann-gc-pause, then holdfast %s runs/kleppmann-gc-pause/basic/sim-1", path, what, err, verb)
}

// rejudge makes a run of a stored history.
func (s *stock) rejudge(ctx context.Context, h *history.History, path string) reports.Run {
	hd := h.Header
	r := reports.Run{
		Scenario: hd.Scenario, Lock: hd.Lock, World: hd.World, Topology: hd.Topology, Seed: hd.Seed,
		TTLNanos: int64(hd.TTL), Expected: map[string]string{}, History: path, HistorySHA256: h.SHA256(),
		Ops:    verdict.CountOps(h),
		Repeat: reports.Program() + " check " + runs.Quote(path),
	}
	job, err := store.ReadJob(path)
	if err != nil { // a history that lies alone: its header says what it was
		job = store.Job{Scenario: filepath.Base(hd.Scenario), Lock: hd.Lock, Topology: hd.Topology, Seed: hd.Seed, TTL: hd.TTL} // never a path out of a history
	}
	var setup judge.Setup
	sc, missing := s.kit.ScenarioOf(job)
	if missing == nil {
		r.About, r.Expected = sc.About, sc.ExpectedOf(hd.Lock)
		lock, _ := s.Find(job.Lock) // a lock that is not here is classified by its history alone
		setup = verdict.SetupOf(sc, lock)
	}
	if hd.Void != "" { // what its clients met says nothing about the lock
		r.Error = hd.Void
	} else {
		r.Checks = judge.Check(h, setup)
		r.Errors = reports.Errors(h, r.Checks)
	}
	if missing != nil {
		r.Checks = append(r.Checks, checker.Result{Name: "expectation", Verdict: checker.Unknown, Applies: true,
			Reason: fmt.Sprintf("the scenario %s is not available, so the expected results are unknown", job.Scenario)})
	}
	if n := len(h.Events); n > 0 {
		r.VirtualSeconds = float64(h.Events[n-1].T) / 1e9
	}
	r = verdict.Conclude(r)
	if before, err := store.ReadVerdict(filepath.Dir(path)); err == nil {
		return demonstrate.Recall(r, before)
	}
	return demonstrate.Stored(ctx, s.kit, job, r, h)
}
