// Package known defines an entry of the corpus: a lock or a program, and its known answer.
package known

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast"
)

// Kind selects the front end that runs an entry.
type Kind string

// The kinds of entries.
const (
	// GoLock runs Config with holdfast.TestWith.
	GoLock Kind = "lock"
	// GoTest runs Test, which is short enough to be its own witness.
	GoTest Kind = "test"
	// Mutant runs a built-in lock with one bug, and its original, in one scenario.
	Mutant Kind = "mutant"
	// BuiltIn runs a built-in lock with holdfast gate.
	BuiltIn Kind = "builtin"
	// Adapter does the same for a lock in Python.
	Adapter Kind = "adapter"
	// Application runs App with holdfast test.
	Application Kind = "application"
)

// TestName is the name of the Go test in which a GoLock or a GoTest runs.
const TestName = "TestCorpus"

// Entry is a lock or a program with its known answer.
type Entry struct {
	// Name is unique among the entries of its kind.
	Name string
	Kind Kind

	// Config is the subject of a GoLock.
	Config holdfast.Config
	// OneSeed runs its search with one seed, and Subtests limits it to the subtests that match.
	OneSeed  bool
	Subtests string
	// Test is the subject of a GoTest.
	Test func(*testing.T)
	// Lock is the name of a Mutant or a BuiltIn, or an Adapter's file from the module's root.
	Lock string
	// App is the subject of an Application.
	App App

	Want Want
	// Twin names the entry of the same kind that is this one without its bug.
	Twin string
	// Witness is the single run that shows the bug.
	Witness Witness
	// BugOnlyInGate marks a Mutant in which the gate finds a bug, although its witness shows none.
	BugOnlyInGate bool
	// Missed is why holdfast does not find the bug, if it does not.
	Missed string
	// Source is where the bug was reported, and Group its heading in the documentation.
	Source, Group string
}

// Sound reports whether the entry must pass.
func (e Entry) Sound() bool { return e.Want.Finding == "" && e.Want.Title == "" && !e.Want.Fails }

// ID is unique in the corpus, and the name of the entry's subtest.
func (e Entry) ID() string { return string(e.Kind) + "/" + e.Name }

// App is a program for holdfast test.
type App struct {
	// Dir is its directory from the module's root.
	Dir            string
	Flags, Command []string
	// Server is the real server that it needs: "", "postgres", "mysql" or "http".
	Server string
}

// Want is the known answer. The zero value is a pass.
type Want struct {
	// Finding is a regular expression that matches one of the violations, written as "check: kind".
	Finding string
	// First requires that violation to be reported first.
	First bool
	// Title is how the title of the first bug begins.
	Title string
	// Code is part of the source line to which the first bug is attributed.
	Code string
	// Lines are positions such as "broken.py:17", one of which must be in the schedule.
	Lines []string
	// Fails is for a failure that the other fields do not describe.
	Fails bool

	// Prints and Omits are texts that the output of the whole test must and must not have.
	Prints, Omits []string
	// Logs is a line of the log from which go test learns when a cached result is stale.
	Logs string
	// Conclusive forbids skipped scenarios, except for those in Skips.
	Conclusive bool
	Skips      []string
}

// Witness is a single run that shows a bug.
type Witness struct {
	// Scenario is a built-in name, or for a Mutant also a file from the module's root.
	Scenario string `json:"scenario,omitempty"`
	// File is the name of a shrunk plan in testdata/plans. It replaces Scenario.
	File string `json:"file,omitempty"`
	Seed uint64 `json:"seed,omitempty"`
	// TTL is that of a Mutant's run. Zero is the default.
	TTL time.Duration `json:"-"`
	// Flags are those of holdfast run, for a BuiltIn or an Adapter.
	Flags []string `json:"flags,omitempty"`
	// Plan is an Application's --plan, from package incidents.
	Plan string `json:"-"`
	// TwinInconclusive records that the run proves nothing about the twin, for example
	// because the twin never sends the request at which the fault is injected.
	TwinInconclusive bool `json:"twin_inconclusive,omitempty"`
}

// Exists reports whether a witness has been recorded.
func (w Witness) Exists() bool { return w.Scenario != "" || w.File != "" || w.Plan != "" }

// OfKind sets the kind of the entries, and returns them.
func OfKind(kind Kind, entries []Entry) []Entry {
	for i := range entries {
		entries[i].Kind = kind
	}
	return entries
}
