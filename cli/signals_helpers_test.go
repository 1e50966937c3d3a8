//go:build linux

package cli

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// breaking has a client stopped and a node stalled from early on until long
// after the test: whoever interrupts it, interrupts both.
const breaking = `name: breaking
about: A client is paused and a node stalls until the end.
clients: 3
locks: [basic]
length: 300ttl
workload: {hold: 0.005ttl, stagger: 0.0005ttl, call-timeout: 100ttl, acquire-timeout: 100ttl, write-timeout: 100ttl}
nemesis:
  - when: {op: write, type: invoke, nth: 1}
    pause: {client: caller}
  - when: {op: write, type: invoke, nth: 1, after: 0.002ttl}
    stall: {node: [n1]}
expect: {exclusion: pass}
`

// leases are long enough to outlast the test, so that nobody loses one.
const leases = 30 * time.Second

// marker in the environment tells our processes from all others, whoever
// their parent is by then.
const marker = "HOLDFAST_TEST_MARK"

// victim is a running holdfast with everything that belongs to it.
type victim struct {
	t         *testing.T
	cmd       *exec.Cmd
	mark      string
	temp, dir string
	began     time.Time
	known     map[int]string // pid to start
	world     string
	patience  time.Duration // of await
}

// start starts a command line in a folder.
func start(t *testing.T, dir string, args ...string) *victim {
	t.Helper()
	return startWith(t, dir, func(*exec.Cmd) {}, args...)
}

// startWith is like start, but lets adapt change the command first.
func startWith(t *testing.T, dir string, adapt func(*exec.Cmd), args ...string) *victim {
	t.Helper()
	v := &victim{t: t, mark: fmt.Sprintf("%s=%d-%d", marker, os.Getpid(), time.Now().UnixNano()), temp: t.TempDir(), dir: dir, began: time.Now(), known: map[int]string{}, world: "process", patience: 10 * time.Second}
	v.cmd = exec.Command(binary(t), args...)
	v.cmd.Dir, v.cmd.Stdout, v.cmd.Stderr = v.dir, v.file("stdout"), v.file("stderr")
	v.cmd.Env = append(os.Environ(), v.mark, "TMPDIR="+v.temp)
	adapt(v.cmd)
	if err := v.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for _, pid := range v.pids() {
			_ = syscall.Kill(pid, syscall.SIGKILL) // ours by its mark or its parent
		}
		// Who was killed cannot tidy up, and a later process with the same pid
		// would be blamed for it.
		for pid := range v.known {
			for _, file := range sharedMemory(pid) {
				_ = os.Remove(file) // the next start of libfaketime does not mind
			}
		}
	})
	return v
}

// awaitBreakage waits until the scenario breaking has struck.
func (v *victim) awaitBreakage() {
	v.t.Helper()
	v.await("a stopped worker and a stopped server", func() bool {
		return len(v.stopped("worker")) == 1 && len(v.stopped("redis-server")) == 1
	})
}

// file takes one of the program's streams: tests read it while it runs.
func (v *victim) file(name string) *os.File {
	v.t.Helper()
	f, err := os.Create(filepath.Join(v.dir, name))
	if err != nil {
		v.t.Fatal(err)
	}
	v.t.Cleanup(func() { _ = f.Close() })
	return f
}

func (v *victim) said(name string) string {
	b, err := os.ReadFile(filepath.Join(v.dir, name))
	if err != nil {
		v.t.Error(err)
	}
	return string(b)
}

// await polls, by default for at most ten seconds.
func (v *victim) await(what string, ok func() bool) {
	v.t.Helper()
	for limit := time.Now().Add(v.patience); !ok(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(limit) {
			v.t.Fatalf("waited in vain for %s\n%s%s", what, v.said("stdout"), v.said("stderr"))
		}
	}
}

// pids are all processes of ours that run: those with the mark, the children
// of ours, and those that were found before. A redis-server writes its
// title over its environment, and who has lost its parent is no child any more,
// so that neither is enough.
func (v *victim) pids() []int {
	out := v.found()
	for known := -1; known != len(v.known); out = v.found() { // a child may be listed before its parent
		known = len(v.known)
	}
	return out
}

func (v *victim) found() []int {
	files, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is fine
	var out []int
	for _, file := range files {
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		if err != nil {
			continue
		}
		stat, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		// Behind the name in brackets: the state, the parent, and as the
		// twentieth the start, which tells a pid from its next owner.
		fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
		if len(fields) < 20 || fields[0] == "Z" {
			continue
		}
		env, _ := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid)) // it may have ended
		parent, _ := strconv.Atoi(fields[1])                        // the kernel writes a number
		ours := v.known[pid] == fields[19] || parent == v.cmd.Process.Pid || v.known[parent] != "" ||
			slices.Contains(strings.Split(string(env), "\x00"), v.mark)
		if ours {
			v.known[pid] = fields[19]
			out = append(out, pid)
		}
	}
	return out
}

// sharedMemory are the files that libfaketime makes for a process.
func sharedMemory(pid int) []string {
	found, _ := filepath.Glob(fmt.Sprintf("/dev/shm/*faketime*_%d", pid)) // the pattern is fine
	return found
}

// running are the processes of ours whose command line has a word.
func (v *victim) running(word string) []int {
	return slices.DeleteFunc(v.pids(), func(pid int) bool {
		line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
		return err != nil || !strings.Contains(string(line), word)
	})
}

// stopped are those that stand still under SIGSTOP.
func (v *victim) stopped(word string) []int {
	return slices.DeleteFunc(v.running(word), func(pid int) bool {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		return err != nil || !strings.Contains(string(stat), ") T ")
	})
}

// signal sends one to the program alone.
func (v *victim) signal(sig syscall.Signal) {
	v.t.Helper()
	if err := v.cmd.Process.Signal(sig); err != nil {
		v.t.Fatal(err)
	}
}

// exit waits for the program's end, which must come soon.
func (v *victim) exit() *os.ProcessState {
	v.t.Helper()
	done := make(chan struct{})
	go func() { defer close(done); _ = v.cmd.Wait() }()
	select {
	case <-done:
	case <-time.After(20 * time.Second):
		v.t.Fatalf("it did not end\n%s%s", v.said("stdout"), v.said("stderr"))
	}
	return v.cmd.ProcessState
}

// leftNothing looks for everything that a run could leave behind. Pids are
// those of the run's processes.
func (v *victim) leftNothing(pids []int, scratchToo bool) {
	v.t.Helper()
	v.await("the end of all processes", func() bool { return len(v.pids()) == 0 })
	if !scratchToo {
		return
	}
	for _, pid := range pids {
		for _, file := range sharedMemory(pid) {
			info, err := os.Stat(file)
			if err == nil && info.ModTime().After(v.began) { // or it is of an earlier owner of the pid
				v.t.Errorf("left in shared memory: %s", file)
			}
		}
	}
	err := filepath.WalkDir(v.temp, func(path string, _ fs.DirEntry, err error) error {
		if path != v.temp {
			v.t.Errorf("left in the temporary folder: %s", path)
		}
		return err
	})
	if err != nil {
		v.t.Error(err)
	}
}

// folder is where the run is stored.
func (v *victim) folder() string {
	j := store.Job{Scenario: "breaking.yaml", Lock: "basic", World: v.world, Seed: 1, TTL: leases}
	return j.Dir(filepath.Join(v.dir, "runs"))
}

// judged wants exit code 12 with words on stderr, the verdict of what was
// recorded on stdout, every fault healed, and a history that check can read.
func (v *victim) judged(words ...string) {
	v.t.Helper()
	r := result{code: v.exit().ExitCode(), out: v.said("stdout"), errs: v.said("stderr")}
	r.want(v.t, reports.ExitError, append(words, "RUN FAILED", "breaking / basic")...)
	path := v.folder()
	text, err := os.ReadFile(filepath.Join(path, store.HistoryFile))
	if err != nil {
		v.t.Fatal(err)
	}
	for _, fault := range []string{"pause", "stall"} {
		for _, phase := range []string{"start", "stop"} {
			if !strings.Contains(string(text), fmt.Sprintf(`"fault":%q,"phase":%q`, fault, phase)) {
				v.t.Errorf("the history does not know the %s of %s", phase, fault)
			}
		}
	}
	check := invoke(v.t, "check", path)
	check.want(v.t, reports.ExitError, "RUN FAILED", "breaking / basic")
	if strings.Contains(check.out, "VIOLATION") {
		v.t.Errorf("the interruption was taken for a violation of the lock\n%s", check.out)
	}
}
