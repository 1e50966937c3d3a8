package virtual

import (
	"os"
	"strconv"
	"strings"
	"syscall"
)

// A process ID with fewer digits makes shorter strings, which moves a program's objects to other addresses, and Celery
// orders its startup by addresses. IDs are short in a new container, and after they have wrapped around. A program
// would then differ from its own copies, so those IDs are skipped.
const (
	minPID = 10_000
	// sparePIDs is the room that a program's children need below the kernel's limit.
	sparePIDs = 1_000
)

// skipShortPIDs makes the IDs of the next processes have at least five digits. That takes up to a second.
func skipShortPIDs() {
	lastPID := func() int { return lastNumberIn("/proc/loadavg") }
	takePID := func() { _, _ = syscall.ForkExec("", nil, nil) } // the child ends at once, because its exec fails
	skipPIDs(lastNumberIn("/proc/sys/kernel/pid_max"), lastPID, takePID)
}

// skipPIDs takes IDs until the last one is neither short nor near the limit. It does nothing if the limit leaves no
// such range, and gives up if the last ID does not change, as in a sandbox whose /proc is made up.
func skipPIDs(limit int, last func() int, take func()) {
	if limit < 2*minPID {
		return
	}
	for previous, pid := -1, last(); pid != previous; previous, pid = pid, last() {
		if minPID <= pid && pid < limit-sparePIDs {
			return
		}
		take()
	}
}

// lastNumberIn returns the number with which a file ends, or 0.
func lastNumberIn(path string) int {
	content, _ := os.ReadFile(path)
	text := strings.TrimSpace(string(content))
	number, _ := strconv.Atoi(text[strings.LastIndex(text, " ")+1:])
	return number
}
