//go:build integration

package virtual

import (
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/world/sim"
)

// heard is a program's output until it exited or timed out.
type heard struct {
	lines []string
	err   error
	took  time.Duration // virtual
}

// runProgram runs a program for ten virtual minutes at most. It may end before.
func runProgram(t *testing.T, program Program, input ...string) (h heard) {
	t.Helper()
	needs.Programs(t, "cc", "python3")
	err := sim.Bubble(func() {
		start, ended := time.Now(), make(chan error, 1)
		program.Host = &cluster.Host{Step: func() {}, Busy: func() {}}
		program.Seed, program.Slot = 7, 999
		program.Line = func(line string) { h.lines = append(h.lines, line) }
		program.Ended = func(err error) { ended <- err }
		if program.Dial == nil {
			program.Dial = func(context.Context, string) (net.Conn, error) { return nil, errors.New("refused") }
		}
		p, err := program.Start()
		if err != nil {
			t.Error(err)
			return
		}
		for _, line := range input {
			time.Sleep(time.Millisecond) // so that the program has to wait for each line
			p.Send(line)
		}
		select {
		case h.err = <-ended:
		case <-time.After(10 * time.Minute):
		}
		h.took = time.Since(start)
		p.Close()
	})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func TestSleepsTakeNoTime(t *testing.T) {
	began := time.Now()
	h := runProgram(t, Program{Args: []string{"python3", "-c", "import time\nt = time.time()\ntime.sleep(60)\nprint(round(time.time() - t), flush=True)"}})
	if len(h.lines) != 1 || h.lines[0] != "60" || !strings.Contains(h.err.Error(), "exit status 0") {
		t.Errorf("%+v", h)
	}
	t.Log(time.Since(began))
}

// With attempts:0 glibc's DNS client sends nothing and reports a temporary failure, which shows
// whether it was asked.
func TestNamesAreNotLookedUpInDNS(t *testing.T) {
	const script = `
import os, socket
os.environ["RES_OPTIONS"] = "attempts:0"
try:
    socket.getaddrinfo("redis.invalid", 1)
except socket.gaierror as e:
    print(e.errno == socket.EAI_NONAME, socket.gethostbyname("localhost"), flush=True)
`
	if h := runProgram(t, Program{Args: []string{"python3", "-c", script}}); strings.Join(h.lines, "") != "True 127.0.0.1" {
		t.Errorf("%+v", h)
	}
}

// Java 8 and 11 find their clock in this way.
func TestTheClockOfLibrtIsVirtual(t *testing.T) {
	const script = `
import ctypes, time
now = (ctypes.c_long * 2)()
ctypes.CDLL("librt.so.1").clock_gettime(time.CLOCK_REALTIME, now)
print(now[0] == int(time.time()), flush=True)
`
	if h := runProgram(t, Program{Args: []string{"python3", "-c", script}}); strings.Join(h.lines, "") != "True" {
		t.Errorf("%+v", h)
	}
}

// built compiles a C program in testdata and returns its command line.
func built(t *testing.T, name string) []string {
	t.Helper()
	needs.Programs(t, "cc")
	program := filepath.Join(t.TempDir(), name)
	if out, err := exec.Command("cc", "-o", program, "testdata/"+name+".c").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return []string{program}
}

// jumpsBack is a wall clock that jumps back by 30 s after 5 s.
func jumpsBack() time.Time {
	if now := time.Now(); now.Sub(now.Truncate(24*time.Hour)) < 5*time.Second { // bubbles begin at midnight
		return now
	}
	return time.Now().Add(-30 * time.Second)
}

// The wall clock jumps back 30 s, 5 s into a wait of 10 s. A wait on the wall clock takes that much
// longer, as it does under the kernel.
func TestTheTimeOfDayJumps(t *testing.T) {
	program := built(t, "jumps")
	for _, wait := range []string{"sleep", "condition", "semaphore", "timer", "futex"} {
		for clock, want := range map[string]string{"monotonic": "10 s, -20 by the day", "wall": "40 s, 10 by the day"} {
			h := runProgram(t, Program{Args: append(program, wait, clock), WallClock: jumpsBack})
			if got := strings.Join(h.lines, "\n"); got != want {
				t.Errorf("%s by the %s clock: %q (%v), want %q", wait, clock, got, h.err, want)
			}
		}
	}
}

func TestTimersAndTimeOutsOfSockets(t *testing.T) {
	h := runProgram(t, Program{Args: built(t, "waits"), Dial: func(context.Context, string) (net.Conn, error) {
		silent, _ := net.Pipe()
		return silent, nil
	}})
	if got := strings.Join(h.lines, ", "); got != "rang at 20, connected, gave up at 45, rang 3 times" {
		t.Errorf("%s: %v", got, h.err)
	}
}

// Standard input is a socket, from which bash would conclude that a remote shell daemon has started it.
func TestBashReadsNoStartupFile(t *testing.T) {
	needs.Programs(t, "bash")
	home := t.TempDir()
	if err := os.WriteFile(filepath.Join(home, ".bashrc"), []byte("echo startup\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"bash", "-c", "echo command"}, {"sh", "-c", "SHLVL=0 bash -c 'echo command'; :"}} {
		h := runProgram(t, Program{Args: args, Env: []string{"HOME=" + home, "SHLVL=0"}, Application: &Application{}})
		if !slices.Equal(h.lines, []string{"command"}) {
			t.Errorf("%q printed %q, and ended with: %v", args, h.lines, h.err)
		}
	}
}

// A shell script does this with "exec 3<file".
func TestAProgramReplacesItsConnectionToTheSimulator(t *testing.T) {
	const start = "import os, socket, time\n"
	for name, script := range map[string]string{
		"by a silent socket": "a, b = socket.socketpair()\nos.dup2(a.fileno(), 3)\ntime.sleep(1)",
		"by a pipe":          "os.dup2(os.pipe()[0], 3)\ntime.sleep(1)",
		"by a file":          "os.dup2(os.open(os.devnull, os.O_RDWR), 3)\ntime.sleep(1)",
		"by nothing":         "os.close(3)\ntime.sleep(1)",
	} {
		h := runProgram(t, Program{Args: []string{"python3", "-c", start + script}})
		if h.err == nil || !strings.Contains(h.err.Error(), "replaced file descriptor 3") {
			t.Errorf("%s: %v", name, h.err)
		}
	}
}
