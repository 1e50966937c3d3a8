// Package mutants provides locks with one classic bug each. Every mutant is another lock (its
// twin) with one step implemented incorrectly, and the harness must distinguish it from its
// twin with a named scenario and check. The faulty steps are in one directory per lock.
//
// Mutants test the harness itself. A mutant also inherits the weaknesses of its twin. The judge does not call every
// faulty step a bug: see [Mutant.Severity].
//
// # Adding a mutant
//
// A mutant replaces one step of a lock, and the lock itself is unchanged. The lock's directory here has the buggy
// functions, a field of Mistakes for each bug, and a generated copy of the rest. The original step has the prefix twin:
//
//	func (l *Lock) reading(ctx context.Context) (bool, error) {
//		there, err := l.twinReading(ctx)
//		return there && !l.wrong.WriterDoesNotLook, err
//	}
//
// Add the step, a row in the table of this package, and a row in tests/internal/corpus/mutants.go. TestTwins and
// TestEveryMutantIsAccountedFor fail until they exist. If the judge does not call the mutant a bug, give its severity
// in severities.go. TestMutantWitnesses compares that severity with the witness, and TestRecordHasTheKnownAnswers with
// the gate. After changing a lock, regenerate the copies:
//
//	go test ./impl/mutants/internal/twins -update
package mutants

import "github.com/holdfast-io/holdfast/impl"

// Mutant is a lock with one bug.
type Mutant struct {
	Name   string // as the catalogue knows it
	TwinOf string // the lock without the bug
	About  string // the bug and its consequence
	New    impl.New
	// Severity is the value for [impl.Spec.Severity]. [All] sets it.
	Severity string
}

// All is the table of mutants, in the order in which reports show them.
func All() []Mutant {
	var all []Mutant
	for _, part := range [][]Mutant{
		releases(), ttls(), identifiers(), steps(), answers(), renewals(), moreRenewals(), leases(), quorums(), advanced(), waiters(),
	} {
		all = append(all, part...)
	}
	for i := range all {
		all[i].Severity = severityOf(all[i].Name)
	}
	return all
}

// with builds a lock with a bug.
func with[M any](build func(impl.Env, M) (impl.Lock, error), wrong M) impl.New {
	return func(env impl.Env) (impl.Lock, error) { return build(env, wrong) }
}
