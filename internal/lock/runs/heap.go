package runs

import (
	"os"
	"runtime/debug"
)

// heapPercent lets the heap grow to five times its live size. A run allocates a few megabytes, and
// by default a campaign spends a sixth of its time collecting them.
const heapPercent = 400

// GrowHeap makes garbage collection less frequent in this process, unless GOGC is set. It returns
// a function that restores the previous setting.
func GrowHeap() (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	before := debug.SetGCPercent(heapPercent)
	return func() { debug.SetGCPercent(before) }
}
