package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/campaign/gate"
	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/family"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/soak"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/page"
	"github.com/holdfast-io/holdfast/scenarios"
)

const tryRunHelp = "holdfast run --help"

// randomFlags are the flags of holdfast run that only a scenario with a random nemesis takes.
type randomFlags struct {
	families  []string
	interval  string
	timeLimit string
	failOn    string
	shard     string
	document  string
	runID     string
}

var randomFlagNames = []string{"nemesis", "nemesis-interval", "time-limit", "fail-on", "shard", "output", "run-id"}

func (f *randomFlags) add(cmd *cobra.Command) {
	fl := cmd.Flags()
	fl.StringSliceVar(&f.families, "nemesis", nil,
		"families of random faults (comma-separated): "+strings.Join(family.Words(), ", ")+" (default: all)")
	fl.StringVar(&f.interval, "nemesis-interval", "",
		"mean wait of a family between two of its faults, such as 20s or 2ttl (default: 2ttl)")
	fl.StringVar(&f.timeLimit, "time-limit", "",
		"how long each lock runs under random faults, such as 10m or 24h; virtual time in the simulator (default: 10m)")
	failOnFlag(cmd, &f.failOn, "bug; only for random faults")
	fl.StringVar(&f.shard, "shard", "", "run one shard of the time limit: 1/4 is the first of four")
	fl.StringVarP(&f.document, "output", "o", "",
		"also write the result of random faults to this file (the input of holdfast merge)")
	runIDFlag(cmd, &f.runID)
	annotateFlags(cmd, resultFile, "output")
	complete(cmd, "nemesis", family.Words)
}

// areRandom reports whether the named scenarios have a random nemesis. They must agree, because such a scenario has
// another report and another rule for its exit code.
func areRandom(cmd *cobra.Command, d *dependencies, names []string) (bool, error) {
	var random, fixed []string
	for _, name := range names {
		s, err := d.load(name, "holdfast list")
		switch {
		case err != nil:
			return false, err
		case s.Random != nil:
			random = append(random, name)
		default:
			fixed = append(fixed, name)
		}
	}
	if len(random) > 0 && len(fixed) > 0 {
		return false, usage(tryGate,
			"%s has random faults and %s does not: run them separately, or list both in a suite",
			random[0], fixed[0])
	}
	if i := slices.IndexFunc(randomFlagNames, cmd.Flags().Changed); i >= 0 && len(fixed) > 0 {
		return false, usage("holdfast run random-faults",
			"--%s is for random faults, and the scenario %s has no section random", randomFlagNames[i], fixed[0])
	}
	return len(random) > 0, nil
}

// parseSpan parses the value of a flag. A plain number is in seconds, as in Jepsen. An invalid value gives zero.
func parseSpan(value string) nemesis.Span {
	span, err := nemesis.ParseSpan(value)
	if err != nil {
		span, _ = nemesis.ParseSpan(value + "s")
	}
	return span
}

// settings validates the flags, and returns the settings that replace those of the scenario.
func (f *randomFlags) settings(cmd *cobra.Command) (scenarios.Random, error) {
	r := scenarios.Random{Interval: parseSpan(f.interval), TimeLimit: parseSpan(f.timeLimit)}
	if err := cmp.Or(notEmpty(cmd, randomFlagNames...), notStdout(cmd, "output")); err != nil {
		return r, err
	}
	for _, name := range f.families {
		if name = strings.TrimSpace(name); !slices.Contains(family.Words(), name) {
			return r, unknownWord("nemesis", name, family.Words(), tryRunHelp)
		}
		r.Nemesis = append(r.Nemesis, name)
	}
	switch {
	case f.interval != "" && !scenarios.IsNemesisInterval(r.Interval):
		return r, usage(tryRunHelp, "--nemesis-interval %q: %s", f.interval, scenarios.NemesisIntervalRange)
	case f.timeLimit != "" && !scenarios.IsTimeLimit(r.TimeLimit.Fixed):
		return r, usage(tryRunHelp, "--time-limit %q: %s", f.timeLimit, scenarios.TimeLimitRange)
	}
	return r, checkFailOn(cmd, f.failOn)
}

// plan returns a gate whose suite is the selected runs, and the jobs of its shard.
func (f *randomFlags) plan(
	cmd *cobra.Command, sel *selection, names []string,
) (gate.Gate, []gate.Job, reports.GateSuite, error) {
	g := gate.Gate{
		Suite: &gate.Suite{Name: strings.Join(names, " "), World: sel.job().World}, Mode: judge.ModeRandom,
		Locks: sel.deps.Locks, FailOn: checks.Severity(f.failOn), RunID: f.runID,
		Runner: runs.Runner{Kit: sel.deps.kit},
	}
	var id reports.GateSuite
	settings, err := f.settings(cmd)
	if err != nil {
		return g, nil, id, err
	}
	if g.Shard, err = gate.ParseShard(f.shard); err != nil {
		return g, nil, id, usage(tryRunHelp, "--shard %v", err)
	}
	if sel.auto {
		return g, nil, id, usage(tryRunHelp, "--auto replays a run of the suite auto, which has no random faults")
	}
	selected, err := sel.plan(names, tryRunHelp)
	if err != nil {
		return g, nil, id, err
	}
	var jobs []gate.Job
	for _, j := range selected {
		jobs = append(jobs, gate.Job{Job: gate.WithRandom(j, settings)})
	}
	if jobs, id, err = g.PlanJobs(jobs); err != nil {
		return g, nil, id, usage(tryRunHelp, "%v", err)
	}
	return g, jobs, id, nil
}

// runRandom is holdfast run for scenarios with a random nemesis.
func runRandom(cmd *cobra.Command, io streams, sel selection, f *randomFlags, names []string) error {
	ctx := cmd.Context()
	g, jobs, id, err := f.plan(cmd, &sel, names)
	if err != nil {
		return err
	}
	if err := rejectIfInput(cmd, "--output", f.document, ownScenarios(names)...); err != nil {
		return err
	}
	if err := writable("--output", f.document); err != nil {
		return err
	}
	if err := sel.prepareGateJobs(ctx, io, jobs); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { fmt.Fprintln(io.err, interruptedRuns) })()
	g.Runner.Keep = runs.Keep{Root: sel.out, Pages: sel.pagesFor(1)}
	saved, err := resumeRandom(io, sel.out, jobs)
	if err != nil {
		return err
	}
	result := runWithProgress(ctx, io, g, jobs, id, saved, sel.quiet)
	if f.document != "" {
		err = intoFile("--output", f.document, result.JSON)
	}
	summary := soak.Summarize((*judge.Report)(result))
	index, unwritten := writeIndex(g.Runner.Keep, jobs[0], g.Shard, summary)
	unprinted := printRandom(io.out, sel, result, summary, index)
	return finalError(io, errors.Join(err, unwritten, unprinted), result.ExitCode)
}

// writeIndex writes the page of the whole result above the directories of its locks, and returns its path or "".
func writeIndex(keep runs.Keep, first gate.Job, shard gate.Shard, summary *soak.Report) (string, error) {
	if keep.Root == "" || keep.Pages == runs.PagesNever {
		return "", nil
	}
	dir := filepath.Dir(filepath.Dir(first.Dir(keep.Root)))
	path := filepath.Join(dir, "index.html")
	if shard.Of > 1 {
		path = filepath.Join(dir, fmt.Sprintf("shard-%d-of-%d.html", shard.I, shard.Of))
	}
	write := func(w io.Writer) error { return page.WriteLongRun(w, summary, dir) }
	if err := intoFileIn("--out", path, write); err != nil {
		return "", err
	}
	return path, nil
}

// prepareGateJobs checks the servers and the resource that the jobs need.
func (s *selection) prepareGateJobs(ctx context.Context, io streams, jobs []gate.Job) error {
	plain := storeJobs(jobs)
	if err := s.prepare(ctx, io, plain); err != nil {
		return err
	}
	for i := range jobs {
		jobs[i].Job = plain[i] // with the container image that was found
	}
	return s.resource.reach(ctx, io.deps)
}

func printRandom(w io.Writer, sel selection, result *reports.Gate, summary *soak.Report, index string) error {
	switch sel.format {
	case "json":
		var all []reports.Run
		for _, c := range result.Cases {
			if c.Run != nil {
				all = append(all, *c.Run)
			}
		}
		return reports.JSON(w, reports.Document{Runs: all, Random: summary})
	case "markdown":
		return result.Markdown(w, reports.SummaryLimit)
	}
	err := result.Text(w, textOptions(w))
	if err == nil && index != "" {
		_, err = fmt.Fprintf(w, "\nReport: %s\n", reports.Printable(index))
	}
	return err
}
