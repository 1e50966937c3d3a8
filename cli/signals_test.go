//go:build realtime && linux

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// launch starts the scenario and returns when a worker and a server are
// stopped.
func launch(t *testing.T) *victim {
	t.Helper()
	needServers(t)
	v := start(t, t.TempDir(), "run", write(t, "breaking.yaml", breaking), "--on", "process", "--lock", "basic", "--ttl", leases.String())
	v.awaitBreakage()
	return v
}

func TestInterrupt(t *testing.T) {
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		t.Run(sig.String(), func(t *testing.T) {
			t.Parallel()
			v := launch(t)
			pids := v.pids()
			v.signal(sig)
			v.judged("interrupted: undoing", "interrupted: 1 of 1 runs", "stored under runs")
			v.leftNothing(pids, true)
		})
	}
}

// TestDoubleTap: people press Ctrl-C twice, and the history must not be the price.
func TestDoubleTap(t *testing.T) {
	for _, apart := range []time.Duration{10 * time.Millisecond, signalDebounce / 2} {
		t.Run(apart.String(), func(t *testing.T) {
			t.Parallel()
			v := launch(t)
			pids := v.pids()
			v.signal(syscall.SIGINT)
			time.Sleep(apart)
			_ = v.cmd.Process.Signal(syscall.SIGINT) // it may have ended
			v.judged("interrupted: undoing", "interrupted: 1 of 1 runs", "stored under runs")
			v.leftNothing(pids, true)
		})
	}
}

// TestWorkerKilledFromOutside, at once and in order: neither is the lock's deed.
func TestWorkerKilledFromOutside(t *testing.T) {
	for sig, says := range map[syscall.Signal]string{
		syscall.SIGKILL: "exited unexpectedly: signal: killed",
		syscall.SIGTERM: "worker: terminated by a signal",
	} {
		t.Run(sig.String(), func(t *testing.T) { killWorker(t, sig, says) })
	}
}

func killWorker(t *testing.T, sig syscall.Signal, says string) {
	t.Parallel()
	v := launch(t)
	pids := v.pids()
	workers := v.running("worker")
	paused := v.stopped("worker")
	for _, pid := range workers {
		if !slices.Contains(paused, pid) {
			if err := syscall.Kill(pid, sig); err != nil {
				t.Fatal(err)
			}
			break
		}
	}
	v.judged(says)
	text, err := os.ReadFile(filepath.Join(v.folder(), store.HistoryFile))
	if err != nil || !strings.Contains(string(text), `"f":"crash"`) {
		t.Errorf("the history does not know that the client died, and would believe in it for ever: %v", err)
	}
	v.leftNothing(pids, true)
}

// TestHarnessKilled: nobody can tidy up then, but the kernel ends everybody,
// and the next run removes what is left. Meanwhile nobody else may write to
// the run's folder.
func TestHarnessKilled(t *testing.T) {
	t.Parallel()
	v := launch(t)
	pids := v.pids()
	second := exec.Command(binary(t), v.cmd.Args[1:]...)
	second.Dir = v.dir
	if out, _ := second.CombinedOutput(); second.ProcessState.ExitCode() != reports.ExitError ||
		!strings.Contains(strings.Join(strings.Fields(string(out)), " "), "another run is writing to this directory") { // the line may wrap
		t.Errorf("a second run into the same folder: exit code %d\n%s", second.ProcessState.ExitCode(), out)
	}
	v.signal(syscall.SIGKILL)
	v.exit()
	v.leftNothing(nil, false)
	next := exec.Command(binary(t), "run", "calm", "--on", "process", "--lock", "basic", "--out", t.TempDir())
	next.Env = v.cmd.Env
	if out, err := next.CombinedOutput(); err != nil {
		t.Errorf("the next run: %v\n%s", err, out)
	}
	v.leftNothing(pids, true)
}

// TestSecondInterrupt ends the program at once, in the middle of what the first
// one began: here it waits for a server that somebody stops again and again.
// Now and then the server gets through all the same between two stops, and the
// first interrupt has done its work before the second one comes: that says
// nothing, and is tried again.
func TestSecondInterrupt(t *testing.T) {
	t.Parallel()
	for range 5 {
		if interruptTwice(t) {
			return
		}
	}
	t.Error("the first interrupt was done five times before the second one came")
}

// interruptTwice says whether the second interrupt came in time.
func interruptTwice(t *testing.T) bool {
	t.Helper()
	v := launch(t)
	servers := v.running("redis-server")
	quit, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for {
			select {
			case <-quit:
				return
			case <-time.After(time.Millisecond):
				_ = syscall.Kill(servers[0], syscall.SIGSTOP) // it may have ended
			}
		}
	}()
	defer func() { close(quit); <-ended }()
	v.signal(syscall.SIGINT)
	v.await("the first interrupt's message", func() bool {
		return strings.Contains(v.said("stderr"), "to exit immediately, wait a second and interrupt again")
	})
	time.Sleep(signalDebounce + 100*time.Millisecond) // sooner, it is a part of the first
	began := time.Now()
	_ = v.cmd.Process.Signal(syscall.SIGINT) // it may have ended
	state := v.exit()
	status, ok := state.Sys().(syscall.WaitStatus)
	if ok && status.Exited() && status.ExitStatus() == reports.ExitError {
		return false
	}
	needs.Within(t, "ending", time.Since(began), 2*time.Second)
	if !ok || !status.Signaled() {
		t.Errorf("it ended with %v", state)
	}
	v.leftNothing(nil, false)
	return true
}
