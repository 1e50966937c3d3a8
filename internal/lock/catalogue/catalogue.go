// Package catalogue lists all built-in locks: their names, constructors, abilities and
// authors' claims. The command line offers only the built-in locks listed here.
package catalogue

import (
	"fmt"
	"slices"
	"sync"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/mutants"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/impl/unruly"
	"github.com/holdfast-io/holdfast/internal/lock/adapter"
)

// The values of [Entry.Store]; empty means Redis. A world that provides a store has an ability of
// the same name.
const (
	StoreEtcd      = "etcd"
	StoreZooKeeper = "zookeeper"
	StorePostgres  = "postgres"
)

// Five returns the names of the five core locks: basic, reentrant, watchdog, redlock and service.
func Five() []string {
	var names []string
	for _, e := range own.Five() {
		names = append(names, e.Name)
	}
	return names
}

// Mutants returns the locks with one deliberate flaw each. They are otherwise identical to their twins.
func Mutants() []impl.Spec {
	twins := slices.Concat(own.All(), own.Advanced(), Variants())
	var entries []impl.Spec
	for _, m := range mutants.All() {
		at := slices.IndexFunc(twins, func(e impl.Spec) bool { return e.Name == m.TwinOf })
		e := twins[at] // a test checks that every twin exists
		e.Name, e.About, e.New, e.Mutant, e.TwinOf = m.Name, m.About, m.New, true, m.TwinOf
		e.Unsafe, e.Severity = m.About, m.Severity
		entries = append(entries, e)
	}
	return entries
}

// Everything returns every lock there is: [All], [Advanced], [ThirdParty],
// [Variants], [Baselines] and [Mutants].
func Everything() []impl.Spec {
	return slices.Concat(own.All(), own.Advanced(), ThirdParty(), Variants(), Baselines(), baselineVariants(), Mutants())
}

// Unruly returns the locks that panic, exit, spin or hang. They test the harness, and are not listed.
func Unruly() []impl.Spec {
	twin := own.Basic()
	var entries []impl.Spec
	for _, u := range unruly.All() {
		e := twin
		e.Name, e.About, e.New, e.TwinOf, e.Unsafe = "unruly-"+u.Name, u.About, u.New, twin.Name, u.About
		entries = append(entries, e)
	}
	return entries
}

// Find returns the built-in lock with the given name, or the lock that an adapter file describes.
func Find(name string) (impl.Spec, bool) {
	e, err := Lookup(name)
	return e, err == nil
}

// Lookup is like [Find], but returns an error that explains a failure.
func Lookup(name string) (impl.Spec, error) {
	if e, ok := byName()[name]; ok {
		return e, nil
	}
	if !adapter.IsFile(name) {
		return impl.Spec{}, fmt.Errorf("there is no lock %q", name)
	}
	f, err := adapter.Load(name)
	if err != nil {
		return impl.Spec{}, err
	}
	e := f.Spec()
	if _, taken := byName()[e.Name]; taken {
		return impl.Spec{}, fmt.Errorf("%s: there is already a built-in lock named %s: rename the file", name, e.Name)
	}
	return e, nil
}

// byName is built once, because every run looks up its lock.
var byName = sync.OnceValue(func() map[string]impl.Spec {
	all := map[string]impl.Spec{}
	for _, e := range slices.Concat(Everything(), Unruly()) {
		all[e.Name] = e
	}
	return all
})
