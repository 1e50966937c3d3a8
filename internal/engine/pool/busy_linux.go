package pool

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"time"
)

// The kernel counts in ticks of 10 ms. Workers that start together share one sample.
const sampleTime, sampleLife = 40 * time.Millisecond, time.Second

var sample struct {
	sync.Mutex
	taken time.Time
	busy  map[int]bool
}

// busyCPUs returns the CPUs that are in use for most of a moment. It is empty if the kernel does not show that.
func busyCPUs() map[int]bool {
	sample.Lock()
	defer sample.Unlock()
	if time.Since(sample.taken) < sampleLife {
		return sample.busy
	}
	before := workLessIdleTicks()
	time.Sleep(sampleTime)
	sample.taken, sample.busy = time.Now(), map[int]bool{}
	for cpu, ticks := range workLessIdleTicks() {
		sample.busy[cpu] = ticks > before[cpu]
	}
	return sample.busy
}

func workLessIdleTicks() map[int]int64 {
	stat, _ := os.ReadFile("/proc/stat")
	ticks := map[int]int64{}
	for line := range strings.Lines(string(stat)) {
		var cpu int
		var user, nice, system, idle int64
		_, err := fmt.Sscanf(line, "cpu%d %d %d %d %d", &cpu, &user, &nice, &system, &idle)
		if isTotal := strings.HasPrefix(line, "cpu "); err == nil && !isTotal {
			ticks[cpu] = user + nice + system - idle
		}
	}
	return ticks
}
