// Package generator draws programs whose verdicts are known, and grades the verdicts that holdfast gives them.
// Package tests/generated connects it to holdfast, and docs/accuracy.md has the results.
//
// The answers have two sources. The generator plants one bug or none, and program/bugs.go lists the causes that count
// as a right diagnosis; an LLM wrote that table from the pages of the causes. Package model then runs the same program.
// If it finds no harm in a planted bug, the program is left out and listed. If it finds harm in a correct program, the
// test fails.
//
// Programs are drawn in families. The base has the default in each neutral dimension, and five or more variants change
// some of them. Every fourth family is correct. A program that has another form, a database or a log runs as real
// processes, which costs ten times as much as a function.
//
// A wrong verdict gets one of these grades:
//
//	accused      holdfast fails a correct program
//	false-pass   it passes a program with a bug
//	unknown      it gives no verdict
//	wrong-cause  it names a cause that is neither the bug nor one of its consequences
//	vague        it fails the program, but does not name the bug
//	other-cause  it names the bug, but differently than in the base
//
// In the table of rates, "unlike base" counts the variants that get another verdict than their base, or none of its
// causes.
//
// A wrong verdict that you find by hand becomes a dimension, where it can. Ask which difference should not have
// mattered, and add it, so that it is combined with every bug. A new value changes the programs of the fixed seed, so
// review tests/generated/testdata/misses.txt.
//
//   - A part of a lock in Redis has its name and the parts that it goes with in program/parts.go, and its requests in
//     program/compose.go.
//   - Any other lock, harmless traffic or a bug is a row in locks.go, noise.go or bugs.go of package program. The
//     commands and statements that it needs go into keyspace.go or database.go of package model.
//   - A dimension is a field and a row in program/spec.go, and its name in the variants below.
//   - Another database is a value of "data", with its statements in program/sql.go and its driver in package client.
//   - An option of the test is a dimension that tests/generated/holdfast_test.go turns into flags, as it does with
//     "form".
package generator

import (
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// variant is a way to rewrite the base of a family.
type variant struct {
	// The dimensions in changes get another value than their default, and those in draws get any value.
	changes, draws []string
	// lockInDatabase selects the locks from which the variant draws.
	lockInDatabase bool
	// One in every so many families has the variant. Real processes cost several times as much as functions.
	every int
}

var variants = []variant{
	{every: 1, changes: []string{"lock"}},
	{every: 1, changes: []string{"noise"}, draws: []string{"name", "marker"}},
	{every: 1, changes: []string{"lease"}, draws: []string{"retry", "script"}},
	{every: 1, changes: []string{"life"}},
	{
		every: 1, changes: []string{"lock", "noise"},
		draws: []string{"name", "marker", "lease", "retry", "script", "life"},
	},
	{every: 2, changes: []string{"batch"}, draws: []string{"lock", "script", "life"}},
	{every: 3, changes: []string{"form"}, draws: []string{"life"}},
	{every: 5, changes: []string{"lock"}, draws: []string{"data", "lease", "noise", "retry"}, lockInDatabase: true},
	{every: 15, changes: []string{"data"}, draws: []string{"lock", "retry"}},
}

// Programs yields the programs of a seed without end, family by family. A family is a base and its variants. Every
// fourth family is correct, and the others take the bugs in turn.
func Programs(seed uint64) iter.Seq[program.Spec] {
	return func(yield func(program.Spec) bool) {
		r := rand.New(rand.NewPCG(seed, 0))
		bugs := slices.Clone(program.Lookup("bug").Values[1:])
		r.Shuffle(len(bugs), func(i, j int) { bugs[i], bugs[j] = bugs[j], bugs[i] })
		for n := 0; ; n++ {
			bug := program.None
			if n%4 != 3 {
				bug = bugs[(n-n/4)%len(bugs)]
			}
			for _, s := range family(r, n, bug) {
				if !yield(s) {
					return
				}
			}
		}
	}
}

// SerialPrograms is like [Programs], but with --serial as the invariant, and with calls and payloads.
func SerialPrograms(seed uint64) iter.Seq[program.Spec] {
	return func(yield func(program.Spec) bool) {
		r := rand.New(rand.NewPCG(seed, 1))
		for s := range Programs(seed) {
			s.Invariant = program.Serial
			if s.Accumulates() {
				s.Marker = program.None
			}
			s, _ = variant{draws: []string{"effect", "payload"}, lockInDatabase: s.LocksInDatabase()}.apply(r, s)
			if !yield(s) {
				return
			}
		}
	}
}

func family(r *rand.Rand, n int, bug string) []program.Spec {
	var behavior variant
	for _, d := range program.Dimensions {
		if !d.Neutral && !slices.Contains([]string{"bug", "effect", "invariant"}, d.Name) {
			behavior.draws = append(behavior.draws, d.Name)
		}
	}
	base, ok := behavior.apply(r, program.Lookup("bug").Set(program.Default(), bug))
	if !ok {
		panic("generator: no program can have the bug " + bug)
	}
	members := []program.Spec{base}
	for i, v := range variants {
		if (n+i)%v.every != 0 {
			continue
		}
		if s, ok := v.apply(r, base); ok {
			if v.lockInDatabase && n%2 == 1 {
				s.RowKey = program.Surrogate
			}
			members = append(members, s)
		}
	}
	if last := members[len(members)-1]; last.NeedsDatabase() {
		last.Database = program.MySQL
		members = append(members, last)
	}
	return members
}

// apply draws values until they go together. It reports false if none do.
func (v variant) apply(r *rand.Rand, s program.Spec) (_ program.Spec, ok bool) {
	const attempts = 2000
	pick := func(values []string) string { return values[r.IntN(len(values))] }
	for range attempts {
		for _, name := range v.draws {
			d := program.Lookup(name)
			s = d.Set(s, pick(d.Values))
		}
		for _, name := range v.changes {
			d := program.Lookup(name)
			values := []string{pick(d.Values[1:])}
			if name == "noise" {
				values = slices.Compact(append(values, pick(d.Values[1:])))
			}
			s = d.Set(s, values...)
		}
		if s.Conflict() == "" && s.LocksInDatabase() == v.lockInDatabase {
			return s, true
		}
	}
	return s, false
}
