package runs

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// A run allocates a few megabytes, and by default a campaign spends a sixth of its time collecting them. So a small
// heap may grow to five times its live size. One that has a long history grows by about heapRoom, or as by default.
const (
	leastPercent, mostPercent = 100, 400
	heapRoom                  = 32 << 20
)

// heapPercent returns the value of GOGC for a live heap. It has few steps, because a change stops the world.
func heapPercent(liveBytes uint64) int {
	return min(max(100*int(heapRoom/max(liveBytes, 1)), leastPercent), mostPercent)
}

// GrowHeap makes garbage collection less frequent in this process, unless GOGC is set. It returns
// a function that restores the previous setting.
func GrowHeap() (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	before, tuner := debug.SetGCPercent(mostPercent), &heapTuner{percent: mostPercent}
	tuner.adjust()
	return func() {
		tuner.mu.Lock()
		defer tuner.mu.Unlock()
		tuner.isStopped = true
		debug.SetGCPercent(before)
	}
}

// heapTuner applies [heapPercent] after each collection.
type heapTuner struct {
	mu        sync.Mutex
	percent   int
	isStopped bool
}

func (t *heapTuner) adjust() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.isStopped {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	if percent := heapPercent(live[0].Value.Uint64()); percent != t.percent {
		t.percent = percent
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*int), (*heapTuner).adjust, t) // the next collection frees that object
}
