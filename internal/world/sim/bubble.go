package sim

import (
	"fmt"
	"runtime/debug"
	"testing"
	"testing/synctest"
)

// Bubble runs f in virtual time: every goroutine that f starts sees a clock
// that stands still while any of them can run and jumps to the next timer when
// none can. It returns when all of them have ended.
//
// This is the only file that uses testing/synctest. bubble_test.go checks the contract: Bubble works
// outside a test binary, and it returns an error instead of crashing if a goroutine stays blocked
// forever or f panics. A panic on another goroutine of the bubble ends the whole process, so campaigns
// run in child processes.
func Bubble(f func()) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("goroutines were still blocked when the simulation ended: %v", p)
		}
	}()
	var failed error
	synctest.Test(new(testing.T), func(*testing.T) {
		defer func() {
			if p := recover(); p != nil {
				failed = fmt.Errorf("panic in the simulation: %v\n%s", p, debug.Stack())
			}
		}()
		f()
	})
	return failed
}

// WaitIdle waits until every other goroutine of the bubble is blocked, without advancing time.
func WaitIdle() { synctest.Wait() }
