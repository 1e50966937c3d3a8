package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/holdfast-io/holdfast/campaign/gate"
	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/internal/files/outfile"
	"github.com/holdfast-io/holdfast/reports/plots"
)

// What a flag's file is, as an annotation of the flag.
const (
	resultFile = "holdfast-result" // others act on it: an old one must not be taken for a new one
	sweepPlots = "holdfast-plots"  // a folder that gets those of a sweep
	inputFile  = "holdfast-input"
)

// marked annotates flags.
func marked(cmd *cobra.Command, as string, flags ...string) {
	for _, name := range flags {
		if err := cmd.Flags().SetAnnotation(name, as, []string{}); err != nil {
			panic(err) // the flag was defined a few lines above
		}
	}
}

// withdraw takes away the results that a command line will write, before anything
// else is done. Whatever then goes wrong, with a flag that is misspelt, a suite that
// has a mistake, or a kill, leaves no result rather than an old one.
//
// Only what holdfast has written as a result goes: a slip of the finger must cost
// nobody a file of his own. A file that the command reads stays, and so does GitHub's
// summary, to which everybody appends.
func withdraw(root *cobra.Command, args []string) error {
	cmd, rest, err := root.Find(args)
	if err != nil {
		return nil // no command, no result
	}
	var results []string
	read := []string{gate.FileName}
	words := loosely(cmd, rest)
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		path := words.Lookup(f.Name).Value.String()
		if _, ok := f.Annotations[resultFile]; ok && path != "" && path != os.Getenv(githubSummary) {
			results = append(results, path)
		}
		if _, ok := f.Annotations[sweepPlots]; ok && path != "" {
			for _, name := range plots.SweepNames {
				results = append(results, filepath.Join(path, name+".png"), filepath.Join(path, name+".svg"))
			}
		}
		if _, ok := f.Annotations[inputFile]; ok {
			read = append(read, path)
		}
	})
	if words.Lookup("help").Changed {
		return nil
	}
	read = append(read, words.Args()...)
	for _, path := range results {
		if isAmong(path, read) || !isResult(path) {
			continue
		}
		if err := outfile.Remove(path); err != nil {
			return fmt.Errorf("remove the result of an earlier run: %w", err)
		}
	}
	return nil
}

// heads are how the results begin that holdfast writes: a gate's in each of its forms,
// pages, plots, and what a study or a viewer has written. A baseline, which is as much
// JSON of ours, is none of them.
var heads = []*regexp.Regexp{
	regexp.MustCompile(`^\s*\{\s*"schema":\s*"holdfast/gate/`),
	regexp.MustCompile(`^(<\?xml[^>]*>\s*)?<testsuites name="holdfast `),
	regexp.MustCompile(`^## holdfast gate: `),
	regexp.MustCompile(`^<!-- Written by holdfast study `),
	regexp.MustCompile(`^<!doctype html>\s*<html lang="en">\s*<head>\s*<meta charset="utf-8">\s*<meta http-equiv="Content-Security-Policy"`),
	regexp.MustCompile(`(?s)^<!doctype html>.*<title>Porcupine<`),
	regexp.MustCompile(`(?s)^<\?xml.*<svg`),
	regexp.MustCompile(`^<svg`),
}

// isResult says whether a file begins as a result of holdfast's does.
func isResult(path string) bool {
	f, err := infile.Open(os.OpenFile, path)
	if err != nil {
		return false
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, 4<<10))
	return err == nil && (bytes.HasPrefix(head, []byte("\x89PNG")) || slices.ContainsFunc(heads, func(r *regexp.Regexp) bool { return r.Match(head) }))
}

// loosely reads a command line as the command would, and takes every value and
// every flag for good.
func loosely(cmd *cobra.Command, args []string) *pflag.FlagSet {
	fs := pflag.NewFlagSet(cmd.Name(), pflag.ContinueOnError)
	fs.ParseErrorsAllowlist.UnknownFlags = true
	cmd.InitDefaultHelpFlag()
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		fs.VarPF(new(word), f.Name, f.Shorthand, "").NoOptDefVal = f.NoOptDefVal
	})
	_ = fs.Parse(args) // what follows a mistake that even this cannot read is left alone
	return fs
}

// word is a flag's value, whatever it is.
type word string

// The methods implement [pflag.Value].
func (w *word) Set(text string) error { *w = word(text); return nil }
func (w *word) String() string        { return string(*w) }
func (w *word) Type() string          { return "string" }
