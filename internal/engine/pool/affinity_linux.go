package pool

import (
	"os"
	"runtime"
	"sync"
	"syscall"
	"unsafe"
)

// cpuSet has one bit per CPU. Importing x/sys/unix for it would slow every user's first build.
type cpuSet [128]byte

// affinity gets or sets the CPUs of this thread, and reports whether it succeeded.
func affinity(call uintptr, set *cpuSet) bool {
	_, _, errno := syscall.RawSyscall(call, 0, unsafe.Sizeof(*set), uintptr(unsafe.Pointer(set)))
	return errno == 0
}

// load counts the workers that are pinned to each CPU.
var load struct {
	sync.Mutex
	workers [8 * len(cpuSet{})]int
}

// pinned calls start so that the process it starts is pinned to the least loaded CPU. If another program keeps that
// busy, the process is not pinned, so that the kernel can move it to whichever CPU becomes free.
func pinned(start func()) (unpin func()) {
	runtime.LockOSThread() // a process inherits the affinity of the thread that starts it
	defer runtime.UnlockOSThread()
	var allowed, one cpuSet
	if !affinity(syscall.SYS_SCHED_GETAFFINITY, &allowed) {
		start()
		return func() {}
	}
	cpu := reserveCPU(&allowed, busyCPUs())
	if cpu < 0 {
		start()
		return func() {}
	}
	one[cpu/8] = 1 << (cpu % 8)
	affinity(syscall.SYS_SCHED_SETAFFINITY, &one) // if this fails, runs are only slower
	start()
	affinity(syscall.SYS_SCHED_SETAFFINITY, &allowed)
	return func() {
		load.Lock()
		defer load.Unlock()
		load.workers[cpu]--
	}
}

// reserveCPU returns -1 if other programs use all CPUs that have no worker.
func reserveCPU(allowed *cpuSet, busy map[int]bool) int {
	load.Lock()
	defer load.Unlock()
	var all []int
	for cpu := range load.workers {
		if allowed[cpu/8]>>(cpu%8)&1 == 1 {
			all = append(all, cpu)
		}
	}
	best := -1
	for i := range all {
		cpu := all[(os.Getpid()+i)%len(all)] // spread different holdfast processes over the CPUs
		isIdler := best >= 0 && load.workers[cpu] == load.workers[best] && busy[best] && !busy[cpu]
		if best < 0 || load.workers[cpu] < load.workers[best] || isIdler {
			best = cpu
		}
	}
	if busy[best] && load.workers[best] == 0 {
		return -1
	}
	load.workers[best]++
	return best
}
