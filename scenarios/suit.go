package scenarios

import (
	"slices"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
)

// Suit adapts the workload of a scenario written for a mutex to the lock's kind. Holders that
// exclude each other do not test a semaphore, and writers alone do not test a read-write lock.
func (s *Scenario) Suit(lock impl.Spec) {
	w := &s.Workload
	if lock.HasFixedKey() { // all its names are one lock
		w.Locks = nil
	}
	if w.Hold.TTLs > 1 && w.Extend.IsZero() && reliesOnExtend(lock) {
		w.Extend = nemesis.TTLs(0.8) // between the brief faults of the scenarios: one failed extension ends the work
	}
	if w.Kind == Permits || w.ReadShare != 0 || len(w.Readers) > 0 {
		return
	}
	switch lock.Kind {
	case impl.KindSemaphore:
		w.Kind = Permits
		s.Clients = max(s.Clients, lock.Permits+1)
	case impl.KindRW:
		w.ReadShare = 0.5
	}
}

// reliesOnExtend reports whether a holder that does not extend its lease would abandon all work
// that is longer than the TTL, and so never write.
func reliesOnExtend(lock impl.Spec) bool {
	has := func(ability string) bool { return slices.Contains(lock.Abilities, ability) }
	return has(impl.AbilityUntil) && !has(impl.AbilityRenews) && (has(impl.AbilityExtend) || has(impl.AbilityExtendFor))
}
