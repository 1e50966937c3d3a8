package pool

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// The test binary is its own worker: it answers with its process ID.
const (
	workerVariable = "POOL_TEST_WORKER"
	// exclusiveVariable names a file that only one worker can create, like a port.
	exclusiveVariable = "POOL_TEST_EXCLUSIVE"
	// dedicated is the value of workerVariable for a worker that is not embedded.
	dedicated = "dedicated"
)

func TestMain(m *testing.M) {
	if os.Getenv(workerVariable) == "" {
		os.Exit(m.Run())
	}
	if path := os.Getenv(exclusiveVariable); path != "" && os.Mkdir(path, 0o700) != nil {
		os.Exit(1)
	}
	if os.Getenv(workerVariable) == dedicated {
		_ = Serve(os.Stdin, os.Stdout, answer)
		time.Sleep(100 * time.Millisecond) // it reaps its programs
		return
	}
	_ = Embedded(context.Background(), func(_ context.Context, in io.Reader, out io.Writer) error {
		return Serve(in, out, answer)
	})
}

func answer(request string) (pid int, err error) {
	switch request {
	case "panic":
		panic("as requested")
	case "hang":
		time.Sleep(time.Hour)
	}
	return os.Getpid(), nil
}

func command(env ...string) func() *exec.Cmd {
	return func() *exec.Cmd {
		cmd := exec.Command(os.Args[0])
		cmd.Env, cmd.Stdout = append(append(os.Environ(), workerVariable+"=1"), env...), io.Discard
		return cmd
	}
}

func call(ctx context.Context, p *Pool, cmd func() *exec.Cmd, request string) (pid int, err error) {
	w, err := p.Get(cmd, false)
	if err != nil {
		return 0, err
	}
	if err = w.Call(ctx, time.Millisecond, request, &pid); err != nil {
		p.Discard(w)
		return 0, err
	}
	p.Put(w)
	return pid, nil
}

func TestWorkerIsReusedUntilItDies(t *testing.T) {
	var p Pool
	defer p.Close()
	first, _ := call(t.Context(), &p, command(), "")
	if again, err := call(t.Context(), &p, command(), ""); err != nil || again != first {
		t.Errorf("process %d, then %d (%v)", first, again, err)
	}
	if _, err := call(t.Context(), &p, command(), "panic"); !errors.Is(err, ErrDied) || !strings.Contains(err.Error(), "panic: as requested") {
		t.Errorf("a panic gives %v", err)
	}
	if next, err := call(t.Context(), &p, command(), ""); err != nil || next == first {
		t.Errorf("process %d, and after its death %d (%v)", first, next, err)
	}
}

// A worker that is killed cannot wait for its programs.
func TestIdleWorkerExitsByItself(t *testing.T) {
	var p Pool
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), workerVariable+"="+dedicated)
	if _, err := call(t.Context(), &p, func() *exec.Cmd { return cmd }, ""); err != nil {
		t.Fatal(err)
	}
	p.Close()
	if !cmd.ProcessState.Success() {
		t.Errorf("the worker ended with %v", cmd.ProcessState)
	}
}

func TestCanceledWorkerIsKilled(t *testing.T) {
	var p Pool
	defer p.Close()
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(100*time.Millisecond, cancel)
	if _, err := call(ctx, &p, command(), "hang"); !errors.Is(err, ErrDied) {
		t.Errorf("got %v", err)
	}
}

func TestCallersShareTheOnlyWorkerThatStarts(t *testing.T) {
	var p Pool
	defer p.Close()
	cmd := command(exclusiveVariable + "=" + filepath.Join(t.TempDir(), "port"))
	var callers sync.WaitGroup
	for range 4 {
		callers.Go(func() {
			if _, err := call(t.Context(), &p, cmd, ""); err != nil {
				t.Error(err)
			}
		})
	}
	callers.Wait()
	p.Close()
	if _, err := call(t.Context(), &p, cmd, ""); !errors.Is(err, ErrNoWorker) {
		t.Errorf("without any worker: %v", err)
	}
}
