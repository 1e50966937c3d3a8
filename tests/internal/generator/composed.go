package generator

import (
	"iter"
	"math/rand/v2"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// ComposedPrograms is like [Programs], but two in three variants with another lock in Redis get an open combination of
// parts, and locks get time zones. With useReserved, a third of all programs get a reserved combination.
func ComposedPrograms(seed uint64, useReserved bool) iter.Seq[program.Spec] {
	return func(yield func(program.Spec) bool) {
		r := rand.New(rand.NewPCG(seed, 2))
		open, reserved := combinationsByPlaces(false), combinationsByPlaces(true)
		drawn, drawnReserved := 0, 0
		for s := range Programs(seed) {
			drawn++
			switch base := s.Base(); {
			case s == base, s.LocksInDatabase():
			case useReserved && 3*drawnReserved < drawn:
				s = withOneOf(r, s, reserved)
			case s.Lock != base.Lock && r.IntN(3) > 0:
				s = withOneOf(r, s, open)
			}
			if s.IsReserved() {
				drawnReserved++
			}
			if s.HasTimeZone() {
				s, _ = variant{draws: []string{"zone"}, lockInDatabase: s.LocksInDatabase()}.apply(r, s)
			}
			if !yield(s) {
				return
			}
		}
	}
}

// combinationsByPlaces groups the open or the reserved combinations by their places for the owner and the time.
// Otherwise the places that go with many other parts would crowd out the rest.
func combinationsByPlaces(isReserved bool) (groups [][]program.Parts) {
	var last program.Parts
	for _, p := range program.Combinations() {
		if p.IsReserved() != isReserved {
			continue
		}
		if p.Owner != last.Owner || p.Time != last.Time {
			groups = append(groups, nil)
		}
		groups[len(groups)-1], last = append(groups[len(groups)-1], p), p
	}
	return groups
}

// withOneOf gives a program another lock, if it finds one that goes with the rest.
func withOneOf(r *rand.Rand, s program.Spec, groups [][]program.Parts) program.Spec {
	const attempts = 2000
	for range attempts {
		group, other := groups[r.IntN(len(groups))], s
		other.Lock = group[r.IntN(len(group))].String()
		if other.Conflict() == "" {
			return other
		}
	}
	return s
}

// LoggingPrograms is like [SerialPrograms], but each program prints a log.
func LoggingPrograms(seed uint64) iter.Seq[program.Spec] {
	return func(yield func(program.Spec) bool) {
		r := rand.New(rand.NewPCG(seed, 3))
		for s := range SerialPrograms(seed) {
			s, _ = variant{changes: []string{"log"}, lockInDatabase: s.LocksInDatabase()}.apply(r, s)
			if !yield(s) {
				return
			}
		}
	}
}
