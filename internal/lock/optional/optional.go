// Package optional finds the optional methods of a lock or a lease, also of one that stands in for an object in another
// process. Such a proxy has every method, and embeds the [Set] of those that the object has.
package optional

import (
	"reflect"
	"slices"

	"github.com/holdfast-io/holdfast/impl"
)

// Set has the names of optional interfaces of package impl.
type Set []string

func (s Set) has(name string) bool { return slices.Contains(s, name) }

// Name returns the name of an interface in a [Set].
func Name[T any]() string { return reflect.TypeFor[T]().Name() }

// As is a type assertion to an optional interface.
func As[T any](lockOrLease any) (methods T, ok bool) {
	if proxy, isProxy := lockOrLease.(interface{ has(string) bool }); isProxy && !proxy.has(Name[T]()) {
		return methods, false
	}
	methods, ok = lockOrLease.(T)
	return methods, ok
}

// Has reports whether a lock or a lease has an optional interface.
func Has[T any](lockOrLease any) bool {
	_, ok := As[T](lockOrLease)
	return ok
}

// Of returns all optional interfaces of a lock or a lease.
func Of(lockOrLease any) Set {
	return slices.Concat(
		setOf[impl.RWLock](lockOrLease), setOf[impl.Semaphore](lockOrLease), setOf[impl.Manager](lockOrLease),
		setOf[impl.Fencer](lockOrLease), setOf[impl.Extender](lockOrLease), setOf[impl.ExtenderFor](lockOrLease),
		setOf[impl.Validity](lockOrLease), setOf[impl.LossNotifier](lockOrLease), setOf[impl.SelfRenewing](lockOrLease),
	)
}

func setOf[T any](lockOrLease any) Set {
	if Has[T](lockOrLease) {
		return Set{Name[T]()}
	}
	return nil
}
