package ahead

import (
	"testing"
	"testing/fstest"
)

func TestAvailableMemory(t *testing.T) {
	const machine, v1, v2 = 8000 << 10, "sys/fs/cgroup/memory/", "sys/fs/cgroup/"
	for name, c := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"no limit": {map[string]string{"proc/self/cgroup": "0::/\n", v2 + "memory.max": "max\n"}, machine},
		"a limit on a parent group": {map[string]string{
			"proc/self/cgroup": "0::/ci/job\n", v2 + "ci/job/memory.max": "max\n", v2 + "ci/memory.max": "1000\n",
			v2 + "ci/memory.current": "700\n", v2 + "ci/memory.stat": "active_file 5\ninactive_file 200\n",
		}, 500},
		"a container of version 1": {map[string]string{
			"proc/self/cgroup": "5:cpu:/docker/1\n4:memory:/docker/1\n", v1 + "memory.limit_in_bytes": "1000\n",
			v1 + "memory.usage_in_bytes": "400\n",
		}, 600},
		"no memory information": {map[string]string{"proc/meminfo": ""}, 0},
	} {
		root := fstest.MapFS{"proc/meminfo": {Data: []byte("MemTotal: 9000 kB\nMemAvailable:    8000 kB\n")}}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := AvailableMemory(root); got != c.want {
			t.Errorf("%s: %d bytes, want %d", name, got, c.want)
		}
	}
}
