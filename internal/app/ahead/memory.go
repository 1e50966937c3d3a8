package ahead

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
)

const (
	// minWorkerMemory is assumed of every worker.
	minWorkerMemory = 512 << 20
	// growth is how many times the memory of a search's first runs a worker may need. Those runs have one replica of
	// each program, whereas a warm worker has an original and a copy of every replica.
	growth = 4
)

// memoryUse estimates the memory of a worker from how the available memory has fallen. Other programs can only make
// the estimate too high, unless they free memory meanwhile.
type memoryUse struct{ initial, perWorker int64 }

func newMemoryUse(available int64) memoryUse {
	return memoryUse{initial: available, perWorker: minWorkerMemory}
}

// add adds a sample. While there is only one worker, it is taken to be cold.
func (m *memoryUse) add(workers int, available int64) {
	used := (m.initial - available) / int64(max(workers, 1))
	if workers == 1 {
		used *= growth
	}
	m.perWorker = max(m.perWorker, used)
}

// hasRoom reports whether a further worker fits. The workers that have just started do not show in the available
// memory yet, so all of them together get at most three quarters of what was available at first.
func (m *memoryUse) hasRoom(workers int, available int64) bool {
	return available >= m.perWorker && int64(workers+1)*m.perWorker <= m.initial/4*3
}

// cgroupFiles has the names that differ between the two versions of control groups.
type cgroupFiles struct{ mount, limit, usage, reclaimable string }

// cgroups has the files by the controller's name in /proc/self/cgroup, which is empty in version 2.
var cgroups = map[string]cgroupFiles{
	"":       {"sys/fs/cgroup", "memory.max", "memory.current", "inactive_file"},
	"memory": {"sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_inactive_file"},
}

// AvailableMemory returns how many more bytes this process and its children can use, on the machine and in each
// control group that contains them. It is 0 if the root file system does not show that.
func AvailableMemory(root fs.FS) int64 {
	kibibytes, _ := readNumber(root, "proc/meminfo", "MemAvailable:")
	available := kibibytes << 10
	memberships, _ := fs.ReadFile(root, "proc/self/cgroup") // without it there is no further limit
	for line := range strings.Lines(string(memberships)) {
		_, membership, _ := strings.Cut(strings.TrimSpace(line), ":")
		controller, group, _ := strings.Cut(membership, ":")
		files, limitsMemory := cgroups[controller]
		for dir := path.Join(files.mount, group); limitsMemory && len(dir) >= len(files.mount); dir = path.Dir(dir) {
			if limit, isLimited := readNumber(root, path.Join(dir, files.limit), ""); isLimited {
				used, _ := readNumber(root, path.Join(dir, files.usage), "")
				reclaimable, _ := readNumber(root, path.Join(dir, "memory.stat"), files.reclaimable+" ")
				available = min(available, limit-max(used-reclaimable, 0))
			}
		}
	}
	return max(available, 0)
}

// readNumber returns the number in the first line of a file that has a prefix.
func readNumber(root fs.FS, file, prefix string) (n int64, ok bool) {
	text, _ := fs.ReadFile(root, file) // a missing file has no number
	for line := range strings.Lines(string(text)) {
		if value, found := strings.CutPrefix(line, prefix); found {
			_, err := fmt.Sscan(value, &n)
			return n, err == nil
		}
	}
	return 0, false
}
