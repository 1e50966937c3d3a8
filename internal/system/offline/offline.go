// Package offline keeps the goroutines of a simulation from connecting to real servers.
//
// It needs a filter of Linux, which cannot be removed. Other goroutines and child processes connect as usual, but the
// filter has side effects on the programs that the process starts afterwards: they gain no privileges from a setuid
// file, and cannot install a filter with a listener, except through this package. A Go or static program also cannot
// connect once this process has ended. So simulations run in a worker process where that is possible.
package offline

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/holdfast-io/holdfast/internal/system/goroutines"
)

var (
	isEnabled, isEnforced atomic.Bool
	installOnce           sync.Once
)

// Enable declares that this process simulates a user's code, so that [Enforce] may change it for good.
func Enable() { isEnabled.Store(true) }

// Enforce installs the filter if that is enabled and the system has one. It must be called outside a simulation.
func Enforce() {
	if isEnabled.Load() {
		installOnce.Do(func() { isEnforced.Store(install()) })
	}
}

// IsEnforced reports whether the filter is installed.
func IsEnforced() bool { return isEnforced.Load() }

// Policy decides where the goroutines of a simulation may connect. Its functions are called outside the simulation.
type Policy struct {
	// Allows reports whether an IP address with a port was given to the simulation. If it is nil, none was.
	Allows func(address string) bool
	// Blocked is called with the address of a blocked connection. It must not wait.
	Blocked func(address string)
}

// policies has the policy of each confined bubble, by the bubble's number.
var policies = struct {
	sync.Mutex
	of map[string]Policy
}{of: map[string]Policy{}}

// Confine applies a policy to the caller's synctest bubble, if the filter is installed. A goroutine that connects a
// stream socket against it is blocked forever before anything is sent, so the simulation cannot continue. An error
// would not do, because the code under test may hide it, or crash and be blamed for that.
//
// The policy lasts as long as the bubble has goroutines. Calling release after that frees its memory sooner.
func Confine(p Policy) (release func()) {
	if !IsEnforced() {
		return func() {}
	}
	bubble := goroutines.Current().Bubble
	policies.Lock()
	defer policies.Unlock()
	policies.of[bubble] = p
	return func() {
		policies.Lock()
		defer policies.Unlock()
		delete(policies.of, bubble)
	}
}

// violatedPolicy returns the policy, if any, that forbids an address to the goroutine for which isCaller is true.
func violatedPolicy(address string, isCaller func(goroutines.Goroutine) bool) (violated Policy, ok bool) {
	forbids := func(p Policy) bool { return p.Allows == nil || !p.Allows(address) }
	policies.Lock()
	defer policies.Unlock()
	if !slices.ContainsFunc(slices.Collect(maps.Values(policies.of)), forbids) { // the stack traces are costly
		return violated, false
	}
	isAlive := map[string]bool{}
	for _, g := range goroutines.Live() {
		isAlive[g.Bubble] = true
		if p, isConfined := policies.of[g.Bubble]; isConfined && forbids(p) && isCaller(g) {
			violated, ok = p, true
		}
	}
	maps.DeleteFunc(policies.of, func(bubble string, _ Policy) bool { return !isAlive[bubble] })
	return violated, ok
}
