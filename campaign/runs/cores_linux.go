package runs

import (
	"os"
	"runtime"
	"sync"
	"syscall"
	"unsafe"
)

// coreSet has a bit for each core. Package unix has the same, and every test would compile it.
type coreSet [128]byte

// affinity gets or sets the cores of this thread, and says whether it could.
func affinity(call uintptr, set *coreSet) bool {
	_, _, errno := syscall.RawSyscall(call, 0, unsafe.Sizeof(*set), uintptr(unsafe.Pointer(set)))
	return errno == 0
}

// cores counts the children that are kept on each.
var cores struct {
	sync.Mutex
	children [8 * len(coreSet{})]int
}

// onOneCore keeps what start starts on the core that has the fewest such children, until leave
// is called. A child and its adapters take turns, thousands of times in a run, and to wake each
// other across cores costs more than they compute.
func onOneCore(start func()) (leave func()) {
	runtime.LockOSThread() // a process inherits the cores of the thread that starts it
	defer runtime.UnlockOSThread()
	var allowed, one coreSet
	if !affinity(syscall.SYS_SCHED_GETAFFINITY, &allowed) {
		start()
		return func() {}
	}
	core := takeCore(&allowed)
	one[core/8] = 1 << (core % 8)
	affinity(syscall.SYS_SCHED_SETAFFINITY, &one) // without it runs are slower, and the same
	start()
	affinity(syscall.SYS_SCHED_SETAFFINITY, &allowed)
	return func() {
		cores.Lock()
		defer cores.Unlock()
		cores.children[core]--
	}
}

func takeCore(allowed *coreSet) int {
	cores.Lock()
	defer cores.Unlock()
	var all []int
	for core := range cores.children {
		if allowed[core/8]>>(core%8)&1 == 1 {
			all = append(all, core)
		}
	}
	best := -1
	for i := range all {
		core := all[(os.Getpid()+i)%len(all)] // programs beside this one begin elsewhere
		if best < 0 || cores.children[core] < cores.children[best] {
			best = core
		}
	}
	cores.children[best]++
	return best
}
