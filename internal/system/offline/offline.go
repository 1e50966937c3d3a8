// Package offline keeps the goroutines of a simulation from connecting to real servers.
//
// It needs a filter of Linux, which cannot be removed. So it works only in a process that exists for simulations,
// never in the process of the user's other tests.
package offline

import (
	"sync"
	"sync/atomic"
)

var (
	isDedicated, isEnforced atomic.Bool
	installOnce             sync.Once
	blocked                 = make(chan string, 1)
)

// Dedicate declares that this process ends after its simulations, so that [Enforce] may change it for good.
func Dedicate() { isDedicated.Store(true) }

// Enforce installs the filter if the process is dedicated and the system has one. It must be called outside a
// simulation. From then on, a goroutine in a synctest bubble that connects a stream socket is blocked forever before
// anything is sent. An error would not do, because the code under test may hide it, or crash and be blamed for that.
// Other goroutines and child processes connect as usual.
func Enforce() {
	if isDedicated.Load() {
		installOnce.Do(func() { isEnforced.Store(install()) })
	}
}

// IsEnforced reports whether the filter is installed.
func IsEnforced() bool { return isEnforced.Load() }

// Blocked receives the address of a blocked connection. The simulation cannot continue then.
func Blocked() <-chan string { return blocked }
