package pool

import "testing"

func TestNoWorkerIsPinnedToTheCPUOfAnotherProgram(t *testing.T) {
	const first = 1000 // no worker of another test is there
	var allowed cpuSet
	allowed[first/8] = 0b111
	t.Cleanup(func() { clear(load.workers[first:]) })
	busy := map[int]bool{first: true, first + 2: true}
	for _, want := range []int{first + 1, -1} {
		if got := reserveCPU(&allowed, busy); got != want {
			t.Errorf("CPU %d, want %d", got, want)
		}
	}
}
