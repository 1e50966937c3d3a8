package redlock

import (
	"github.com/holdfast-io/holdfast/impl"
	mutants "github.com/holdfast-io/holdfast/impl/mutants/redlock"
)

// Mistakes selects the bugs of a mutant of this lock.
//
// Deprecated: use Mistakes of impl/mutants/redlock.
type Mistakes = mutants.Mistakes

// NewWith is like [New], but returns a mutant if any bug is selected.
//
// Deprecated: use [New], or New of impl/mutants/redlock.
func NewWith(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	if wrong == (Mistakes{}) {
		return New(env)
	}
	return mutants.New(env, wrong)
}

// NewTelling is like [NewWithValidity], but returns a mutant if any bug is selected.
//
// Deprecated: use [NewWithValidity], here or of impl/mutants/redlock.
func NewTelling(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	if wrong == (Mistakes{}) {
		return NewWithValidity(env)
	}
	return mutants.NewWithValidity(env, wrong)
}
