package pool

import (
	"runtime"
	"sync"
)

const (
	// ballastGoroutines outnumber those of a run, so that they determine the average.
	ballastGoroutines = 128
	// ballastFrame is rounded up to 16 KB by the runtime.
	ballastFrame = 13 << 10
)

// enlargeStacks makes new goroutines start with 16 KB of stack until release is called. The
// runtime starts them with the average that the last garbage collection saw, which is 2 KB
// between two runs. A call through a Redis client outgrows that three times, and each time the
// stack is copied. Idle goroutines with large frames raise the average.
func enlargeStacks() (release func()) {
	stop := make(chan struct{})
	var started, running sync.WaitGroup
	started.Add(ballastGoroutines)
	for range ballastGoroutines {
		running.Go(func() { holdStack(started.Done, stop) })
	}
	started.Wait()
	runtime.GC()
	return func() {
		close(stop)
		running.Wait()
	}
}

//go:noinline
func holdStack(started func(), stop <-chan struct{}) {
	var frame [ballastFrame]byte
	use(&frame)
	started()
	<-stop
}

// use keeps the compiler from removing a frame.
//
//go:noinline
func use(frame *[ballastFrame]byte) { frame[0]++ }
