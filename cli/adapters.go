package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/adapter"
	"github.com/holdfast-io/holdfast/adapter/trial"
	"github.com/holdfast-io/holdfast/adapters"
	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/internal/outfile"
	"github.com/holdfast-io/holdfast/reports"
)

func newCheckAdapter(io streams) *cobra.Command {
	return &cobra.Command{
		Use:   "check-adapter FILE",
		Short: "Talk to the adapter of a lock in another language, and say what is wrong with it",
		Long: `Starts the adapter that a lock's file names, for two clients in the simulator, and
goes through all calls: a free lock, one that is held, an extension, a release, a
connection that breaks. Says in plain words where an answer is another than it
should be, with the lines that were exchanged.

It tells whether the adapter speaks for its lock. Whether the lock holds is for
holdfast run and holdfast explore to tell.`,
		Example: `  holdfast check-adapter mylock.yaml`,
		Args:    oneArg("file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if args[0] = io.has.One(args[0]); !adapter.IsFile(args[0]) {
				return usage("holdfast check-adapter mylock.yaml", "%s is no file of a lock", args[0])
			}
			if _, err := io.has.catalogue.Lookup(args[0]); err != nil {
				return usage("holdfast new-adapter python", "%v", err)
			}
			file, err := adapter.Load(args[0])
			if err != nil {
				return err
			}
			steps, err := tryAdapter(cmd.Context(), file)
			if err != nil {
				return err
			}
			return finished(io, tell(io, args[0], steps), exitOf(steps))
		},
	}
}

// tryAdapter does not wait for a trial that is interrupted: its adapters end with this program.
func tryAdapter(ctx context.Context, file *adapter.File) ([]trial.Step, error) {
	var steps []trial.Step
	done := make(chan error, 1)
	go func() {
		var err error
		steps, err = trial.Of(file)
		done <- err
	}()
	select {
	case err := <-done:
		return steps, err
	case <-ctx.Done():
		return nil, errors.New("interrupted: the adapter was not tried to the end")
	}
}

// tell prints each step, and the conversation where something is wrong.
func tell(io streams, file string, steps []trial.Step) error {
	for _, s := range steps {
		if s.Wrong == "" {
			fmt.Fprintf(io.out, "ok     %s\n", s.What)
			if s.Remark != "" {
				fmt.Fprintf(io.out, "       but %s\n", s.Remark)
			}
			continue
		}
		fmt.Fprintf(io.out, "WRONG  %s:\n%s\n", s.What, strings.Join(reports.Indented(s.Wrong, "       "), "\n"))
		for _, line := range s.Lines {
			fmt.Fprintf(io.out, "         %s\n", reports.Printable(line))
		}
	}
	var err error
	if exitOf(steps) == reports.ExitExpected {
		_, err = fmt.Fprintf(io.out, "\nThe adapter speaks for its lock. Whether that holds:\n  holdfast run kleppmann-gc-pause --lock %s\n", runs.Quote(file))
	}
	return err
}

func exitOf(steps []trial.Step) int {
	if slices.ContainsFunc(steps, trial.Step.Failed) {
		return reports.ExitViolation
	}
	return reports.ExitExpected
}

// plainName is one that a lock's file may have in every language.
var plainName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_-]*$`)

func newNewAdapter(io streams) *cobra.Command {
	var languages []string
	for _, l := range adapters.Languages() {
		languages = append(languages, l.Name)
	}
	return &cobra.Command{
		Use:   "new-adapter LANGUAGE [NAME]",
		Short: "Begin an adapter for a lock in another language",
		Long: `Writes NAME.yaml and a program beside it, an adapter that works: it speaks for a
lock that many use in that language. Put your own lock in its place. With them
comes a test for the language's own runner.

Languages: ` + strings.Join(languages, ", ") + ".",
		Example: `  holdfast new-adapter python
  holdfast new-adapter node orders`,
		ValidArgs: languages,
		Args:      cobra.RangeArgs(1, 2),
		RunE: func(_ *cobra.Command, args []string) error {
			at := slices.Index(languages, strings.ToLower(args[0]))
			if at < 0 {
				return unknownWord("language", args[0], languages, "holdfast new-adapter --help")
			}
			name := "mylock"
			if len(args) > 1 {
				name = args[1]
			}
			if !plainName.MatchString(name) {
				return usage("holdfast new-adapter "+args[0]+" orders", "%q: a name has letters, digits, - and _", name)
			}
			if slices.Contains(io.has.Words(), name) || strings.EqualFold(name, "holdfast") {
				return usage("holdfast new-adapter "+args[0]+" my-"+name, "holdfast has a use of its own for the name %s", name)
			}
			return begin(io, adapters.Languages()[at], name)
		},
	}
}

// begin writes the files of a new adapter here, and over none.
func begin(io streams, l adapters.Language, name string) error {
	start := l.Begin(name)
	there := func(f adapters.File) bool { _, err := os.Lstat(f.Path); return err == nil }
	width := 0
	for _, f := range start.Files {
		if there(f) && !f.Shared {
			return usage("holdfast new-adapter "+l.Name+" "+name+"2", "%s is there already", f.Path)
		}
		width = max(width, len(f.Path))
	}
	for _, f := range start.Files {
		if there(f) {
			fmt.Fprintf(io.out, "kept   %-*s  %s\n", width, f.Path, f.About)
			continue
		}
		if err := os.MkdirAll(filepath.Dir(f.Path), 0o755); err != nil {
			return err
		}
		if err := outfile.Write(f.Path, []byte(f.Text)); err != nil {
			return err
		}
		fmt.Fprintf(io.out, "wrote  %-*s  %s\n", width, f.Path, f.About)
	}
	_, err := fmt.Fprintf(io.out, `
They work as they are:
  %[1]s
  holdfast check-adapter %[2]s.yaml
  holdfast run kleppmann-gc-pause --lock %[2]s.yaml
  %[3]s
The test fails until you have mended or accepted what it finds, and says how to accept.
`, l.Install, name, start.Test)
	return err
}
