// Package reports prints results as text, JSON, Markdown, JUnit XML and CI annotations.
//
// It runs nothing and decides nothing. The types of results are defined where they are
// judged, and are published here; their JSON forms are the file formats.
package reports

import (
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/soak"
)

// Schema names the JSON format of a [Document].
const Schema = "holdfast/verdict/v1"

// Document is what --format json prints.
type Document struct {
	Schema string `json:"schema"`
	Runs   []Run  `json:"runs"`
	// Random summarizes the runs if they had a random nemesis.
	Random *soak.Report `json:"random,omitempty"`
}

type (
	// Run is one judged run. See [JSONSchema] for its fields.
	Run = judge.Run
	// ErrorCount is how often one error occurred in a run.
	ErrorCount = judge.ErrorCount
	// Cause is one defect that a run shows, with the violations that followed from it.
	Cause = judge.Cause
	// Standing is how a run compares with its expectations.
	Standing = judge.Standing
)

// The exit codes, the same for every format.
const (
	ExitExpected  = judge.ExitExpected
	ExitViolation = judge.ExitViolation
	ExitUnknown   = judge.ExitUnknown
	ExitError     = judge.ExitError
)

// The standings, best first.
const (
	AsExpected = judge.AsExpected
	Undecided  = judge.Undecided // a check was inconclusive
	Failed     = judge.Failed    // the harness or a check failed
	Surprise   = judge.Surprise  // a check reached a verdict other than the expected one
)

// Gravity orders checks by the cost of violating them: smaller is graver.
func Gravity(check string) int { return checks.Of(check).Gravity }

// Violated returns the results that have a violation, gravest check first.
func Violated(results []checker.Result) []checker.Result { return judge.Violated(results) }

// Outcome returns the kind of the gravest violation, or the verdict if there is none.
func Outcome(results []checker.Result, verdict checker.Verdict) string {
	return judge.Outcome(results, verdict)
}

// Match compares results with a scenario's expectations.
func Match(results []checker.Result, expected map[string]string) (matched bool, mismatches []string) {
	return judge.Match(results, expected)
}

// Met reports whether the scenario has an expectation for the check, and the result meets it.
func Met(r checker.Result, expected map[string]string) bool { return judge.Met(r, expected) }

// Stand returns the standing of a run.
func Stand(r Run) Standing { return judge.Stand(r) }

// Causes groups a run's unexpected violations by their cause, most severe first.
func Causes(r Run) []Cause { return judge.Causes(r) }

// ExitCode returns the exit code for a list of runs.
func ExitCode(runs []Run) int { return judge.ExitCode(runs) }

// FirstLine returns s up to its first newline.
func FirstLine(s string) string { return judge.FirstLine(s) }

// WhyFailed shortens the error of a run to one line.
func WhyFailed(err string) string { return judge.WhyFailed(err) }

var (
	kindOf    = judge.KindOf
	firstLine = judge.FirstLine
	sentence  = judge.Sentence
)

// kindPhrase returns the check and the kind of a result, as reports print them.
func kindPhrase(r checker.Result) string { return checks.DisplayName(judge.NameOf(r)) }
