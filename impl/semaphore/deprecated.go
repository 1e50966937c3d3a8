package semaphore

import (
	"github.com/holdfast-io/holdfast/impl"
	mutants "github.com/holdfast-io/holdfast/impl/mutants/semaphore"
)

// Options are settings, and the bugs of a mutant of this lock.
//
// Deprecated: use [Settings], or Options of impl/mutants/semaphore.
type Options = mutants.Options

// NewWith is like [NewWithSettings], but returns a mutant if any bug is selected.
//
// Deprecated: use [NewWithSettings], or New of impl/mutants/semaphore.
func NewWith(env impl.Env, o Options) (impl.Lock, error) {
	if o == (Options{Permits: o.Permits, ClientTime: o.ClientTime}) {
		return NewWithSettings(env, Settings{Permits: o.Permits, ClientTime: o.ClientTime})
	}
	return mutants.New(env, o)
}
