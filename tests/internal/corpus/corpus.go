// Package corpus is the table of locks and programs whose verdicts are known. Each entry has its
// expected finding or none, and for a bug its witness: the single run that shows it.
// tests/verdicts runs the table.
//
// # Adding a known answer
//
// Each bug has a twin, which is the same code without the bug. Rewrite other people's code; do not copy it.
//
//  1. Add the bug and its twin. A Go lock is an entry of package reported or typical, and an application belongs in
//     internal/app/testdata/incidents, whose README also explains its stored traces.
//  2. Run TestTable in tests/verdicts. It prints the command that records the witness. Run that command for the twin
//     too, whose search must find nothing.
//
// This replays the witness of a Go lock, where NAME is a regular expression:
//
//	go test -tags integration ./tests/verdicts -v -run 'TestCorpus/lock/NAME'
package corpus

import (
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/tests/internal/corpus/idioms"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/reported"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/scripted"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/typical"
)

// GoEntries returns the entries that go test runs, without their witnesses. It reads no file.
func GoEntries() []known.Entry {
	return slices.Concat(typical.Entries(), reported.Entries(), scripted.Entries(), idioms.Entries(), libraries())
}

// Load returns all entries with their witnesses. root is the module's directory.
func Load(root string) ([]known.Entry, error) {
	apps, err := applications(root)
	if err != nil {
		return nil, err
	}
	witnesses, err := readWitnesses(root)
	if err != nil {
		return nil, err
	}
	all := slices.Concat(GoEntries(), builtIns(), adapters())
	for i := range all {
		all[i].Witness = witnesses[all[i].ID()]
		delete(witnesses, all[i].ID())
	}
	if len(witnesses) > 0 {
		return nil, fmt.Errorf("%s: no entry has the ID %q: rename or delete the witness", witnessFile, slices.Sorted(maps.Keys(witnesses)))
	}
	return slices.Concat(all, apps, mutants(root)), nil
}
