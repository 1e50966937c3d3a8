package rwlock

import (
	"github.com/holdfast-io/holdfast/impl"
	mutants "github.com/holdfast-io/holdfast/impl/mutants/rwlock"
)

// Mistakes selects the bugs of a mutant of this lock.
//
// Deprecated: use Mistakes of impl/mutants/rwlock.
type Mistakes = mutants.Mistakes

// NewWith is like [New], but returns a mutant if any bug is selected.
//
// Deprecated: use [New], or New of impl/mutants/rwlock.
func NewWith(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	if wrong == (Mistakes{}) {
		return New(env)
	}
	return mutants.New(env, wrong)
}
