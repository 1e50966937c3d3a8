package child

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// statLine ends with the start time, and has a name that looks like the end of a name.
const statLine = "7 (a) R (b) Z 3 7 7 0 -1 4194304 90 0 0 0 12 5 100 200 20 0 4 0 8812"

func TestParseStat(t *testing.T) {
	want := Stat{State: 'Z', Parent: 3, CPU: 170 * time.Millisecond, ChildrenCPU: 3 * time.Second, Threads: 4, StartTime: "8812", WaitStatus: -1}
	if got, ok := parseStat([]byte(statLine)); !ok || got != want {
		t.Errorf("got %+v, %v, want %+v", got, ok, want)
	}
	want.WaitStatus = 256
	if got, ok := parseStat([]byte(statLine + strings.Repeat(" 0", 29) + " 256\n")); !ok || got != want {
		t.Errorf("got %+v, %v, want %+v", got, ok, want)
	}
	if got, ok := parseStat([]byte(strings.TrimSuffix(statLine, "8812"))); ok {
		t.Errorf("a truncated line gives %+v", got)
	}
}

func FuzzParseStat(f *testing.F) {
	f.Add([]byte(statLine))
	f.Fuzz(func(t *testing.T, text []byte) {
		if s, ok := parseStat(text); ok == (s.StartTime == "") {
			t.Errorf("got %+v, %v", s, ok)
		}
	})
}

func TestOwnProcessIsInProc(t *testing.T) {
	pid := os.Getpid()
	if s, err := TaskOf(pid).Stat(); err != nil || s.Parent != os.Getppid() || s.Exited() {
		t.Errorf("got %+v, %v", s, err)
	}
	if threads := TaskOf(pid).Threads(); !slices.Contains(threads, MainThread(pid)) {
		t.Errorf("%s is not among %q", MainThread(pid), threads)
	}
	if !slices.Contains(PIDs(), pid) {
		t.Errorf("process %d is not listed", pid)
	}
	if _, err := TaskOf(-1).Stat(); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a process that does not exist gives %v", err)
	}
}
