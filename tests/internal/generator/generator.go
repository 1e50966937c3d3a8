// Package generator draws programs whose verdicts are known, and grades the verdicts that holdfast gives them.
// See docs/explanation/generated-programs.md. Package tests/generated connects it to holdfast.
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
