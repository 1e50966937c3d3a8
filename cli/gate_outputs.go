package cli

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/internal/files/workspace"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// The environment that GitHub gives its jobs.
const (
	onGitHub      = "GITHUB_ACTIONS"
	githubSummary = "GITHUB_STEP_SUMMARY"
	githubEvent   = "GITHUB_EVENT_NAME"
)

// gateOutputs are where a gate's result goes: gate and merge share them.
type gateOutputs struct {
	format      string
	document    string
	junit       string
	quality     string
	summary     string
	annotations bool
	runID       string
}

// variables in which a CI tells which of its runs this is. It is the same for all
// jobs of a run, and for those that are tried again.
var ciRuns = []string{"GITHUB_RUN_ID", "CI_PIPELINE_ID", "BUILDKITE_BUILD_ID", "BUILD_BUILDID", "CIRCLE_PIPELINE_ID", "BUILD_TAG"} // the last is Jenkins's

// ciRun is the run of the CI that this program runs in, or empty.
func ciRun() string {
	for _, name := range ciRuns {
		if id := os.Getenv(name); id != "" {
			return id
		}
	}
	return ""
}

func gateFormats() []string { return []string{"text", "json", "markdown", "junit"} }

func (o *gateOutputs) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&o.format, "format", "text", "format of stdout: text, json, markdown or junit")
	f.StringVarP(&o.document, "output", "o", "", "also write the JSON result to this file (the input of holdfast merge)")
	f.StringVar(&o.junit, "junit", "", "also write JUnit XML to this file")
	f.StringVar(&o.quality, "code-quality", "", "also write a GitLab Code Quality report to this file")
	f.StringVar(&o.summary, "summary", os.Getenv(githubSummary), "also write a Markdown summary to this file (default: $"+githubSummary+")")
	f.Lookup("summary").DefValue = "" // the help is the same everywhere
	f.BoolVar(&o.annotations, "annotations", os.Getenv(onGitHub) == "true", "print GitHub Actions annotations to stderr (default: only if "+onGitHub+"=true)")
	f.Lookup("annotations").DefValue = "false"
	f.StringVar(&o.runID, "run-id", ciRun(), "identifier shared by all shards of one gate run and unique to that run (default: the CI system's run ID, if available)")
	f.Lookup("run-id").DefValue = ""
	marked(cmd, resultFile, "output", "junit", "code-quality", "summary")
	complete(cmd, "format", gateFormats)
}

// outputFile is a file that a flag names.
type outputFile struct{ flag, path string }

func (o *gateOutputs) files() []outputFile {
	return []outputFile{{"--output", o.document}, {"--junit", o.junit}, {"--code-quality", o.quality}, {"--summary", o.summary}}
}

// apart refuses results in the place of files that the command reads.
func (o *gateOutputs) apart(cmd *cobra.Command, read ...string) error {
	for _, f := range o.files() {
		if err := apart(cmd, f.flag, f.path, read...); err != nil {
			return err
		}
	}
	return nil
}

func (o *gateOutputs) validate(try string) error {
	if !slices.Contains(gateFormats(), o.format) {
		return unknownWord("format", o.format, gateFormats(), try)
	}
	files := map[string]string{}
	for _, f := range o.files() {
		if f.path == "" {
			continue
		}
		path := filepath.Clean(f.path)
		if other, taken := files[path]; taken {
			return usage(try, "%s and %s write the same file", other, f.flag)
		}
		files[path] = f.flag
	}
	return nil
}

// writable says before anything is played whether all can be written.
func (o *gateOutputs) writable() error {
	for _, f := range o.files() {
		if f.path == os.Getenv(githubSummary) {
			continue // appended to, and no result is lost without it
		}
		if err := writable(f.flag, f.path); err != nil {
			return err
		}
	}
	return nil
}

// tell writes the result everywhere it should go, and gives the exit code. A
// place that fails does not keep the result from the others.
func (o *gateOutputs) tell(io streams, g *reports.Gate) error {
	var errs []error
	add := func(err error) { errs = append(errs, err) }
	if o.document != "" {
		add(intoFile("--output", o.document, g.JSON))
	}
	if o.junit != "" {
		add(intoFile("--junit", o.junit, g.JUnit))
	}
	if o.quality != "" {
		add(intoFile("--code-quality", o.quality, inCheckout(g, "go.mod").CodeQuality))
	}
	if o.summary != "" {
		add(writeSummary(o.summary, g))
	}
	if errors.Join(errs...) != nil && g.ExitCode != reports.ExitViolation {
		g.ExitCode = reports.ExitError // the headline agrees with the exit code
	}
	switch o.format {
	case "json":
		add(g.JSON(io.out))
	case "markdown":
		add(g.Markdown(io.out, reports.SummaryLimit))
	case "junit":
		add(g.JUnit(io.out))
	default:
		add(g.Text(io.out, textOptions(io.out)))
	}
	if o.annotations {
		add(inCheckout(g, "").Annotations(io.err))
	}
	return finished(io, errors.Join(errs...), g.ExitCode)
}

// inCheckout returns a copy of a result whose files are relative to the repository's root, and
// whose defects point to the lock's source if that is known. A built-in suite gets the file fallback.
func inCheckout(g *reports.Gate, fallback string) *reports.Gate {
	dir, err := os.Getwd()
	if err != nil {
		return g
	}
	moved := *g
	moved.Suite.File, _ = workspace.Path(dir, cmp.Or(g.Suite.File, fallback))
	if g.Baseline != nil {
		baseline := *g.Baseline
		baseline.File, _ = workspace.Path(dir, baseline.File)
		moved.Baseline = &baseline
	}
	moved.Cases = slices.Clone(g.Cases)
	for i, c := range moved.Cases {
		moved.Cases[i].File, _ = workspace.Path(dir, c.File)
	}
	for _, d := range slices.Backward(g.Defects) { // the most severe defect of a case comes first
		c := (*judge.Report)(&moved).Case(d)
		c.File = cmp.Or(workspace.Source(dir, d.Violation.Calls), c.File)
	}
	return &moved
}

// writeSummary appends to GitHub's file, to which other commands of the step
// may have written, and replaces any other.
func writeSummary(path string, g *reports.Gate) error {
	if path != os.Getenv(githubSummary) {
		return intoFile("--summary", path, func(w io.Writer) error { return g.Markdown(w, reports.SummaryLimit) })
	}
	return store.AppendSummary(path, g)
}
