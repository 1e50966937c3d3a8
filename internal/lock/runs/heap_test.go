package runs

import (
	"runtime"
	"runtime/metrics"
	"testing"
)

func TestALargeHeapGrowsLess(t *testing.T) {
	t.Setenv("GOGC", "")
	defer GrowHeap()()
	await := func(want uint64) {
		t.Helper()
		percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		for range 1000 { // the tuner runs some time after a collection
			runtime.GC()
			metrics.Read(percent)
			if percent[0].Value.Uint64() == want {
				return
			}
		}
		t.Fatalf("GOGC is %d, want %d", percent[0].Value.Uint64(), want)
	}
	large := make([]byte, heapRoom)
	await(leastPercent)
	runtime.KeepAlive(large)
	await(mostPercent)
}
