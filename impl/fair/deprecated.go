package fair

import (
	"github.com/holdfast-io/holdfast/impl"
	mutants "github.com/holdfast-io/holdfast/impl/mutants/fair"
)

// Options are the wait limit, and the bugs of a mutant of this lock.
//
// Deprecated: use [NewWaiting], or Options of impl/mutants/fair.
type Options = mutants.Options

// NewWith is like [NewWaiting], but returns a mutant if any bug is selected.
//
// Deprecated: use [NewWaiting], or New of impl/mutants/fair.
func NewWith(env impl.Env, o Options) (impl.Lock, error) {
	switch o {
	case Options{}:
		return New(env)
	case Options{WaitLimit: o.WaitLimit}:
		return NewWaiting(env, o.WaitLimit)
	}
	return mutants.New(env, o)
}
