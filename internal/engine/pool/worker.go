package pool

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/internal/engine/blame"
)

const (
	// exitTimeout is how long a dying worker may take to finish its output.
	exitTimeout = time.Second
	// teardownTimeout is how long an idle worker may take to exit. It reaps its programs then, and a test binary
	// stops the servers of its TestMain.
	teardownTimeout = 10 * time.Second
)

// ErrDied means that a worker exited while it was needed. Its output follows in the message.
var ErrDied = errors.New("the child process died")

// Worker is one worker process.
//
// A dedicated worker reads requests from its standard input and writes responses to its
// standard output. If its command has a Stdout, it is embedded in a program that needs those
// itself, such as a test binary, and uses two extra files: see [Embedded].
type Worker struct {
	// Calls is the number of requests that the worker has been sent.
	Calls int

	cmd       *exec.Cmd
	requests  io.WriteCloser
	responses io.ReadCloser
	reader    *bufio.Reader
	output    *blame.LastWords
	embedded  bool
	unpin     func()
}

func startWorker(cmd *exec.Cmd, pin bool) (*Worker, error) {
	w := &Worker{cmd: cmd, output: &blame.LastWords{}, embedded: cmd.Stdout != nil, unpin: func() {}}
	cmd.Stderr, cmd.WaitDelay = w.output, exitTimeout
	var err error
	if pin {
		w.unpin = pinned(func() { err = w.connect() })
	} else {
		err = w.connect()
	}
	if err == nil {
		w.reader = bufio.NewReaderSize(w.responses, 1<<16)
		if w.embedded {
			if _, err = w.reader.ReadBytes('\n'); err != nil {
				err = w.died(" before it was ready", err)
			}
		}
	}
	if err != nil {
		w.unpin()
		return nil, fmt.Errorf("%w: %w", ErrNoWorker, err)
	}
	return w, nil
}

// connect starts the process with one pipe for requests and one for responses.
func (w *Worker) connect() (err error) {
	if !w.embedded {
		if w.requests, err = w.cmd.StdinPipe(); err != nil {
			return err
		}
		if w.responses, err = w.cmd.StdoutPipe(); err != nil {
			return err
		}
		return w.cmd.Start()
	}
	w.cmd.Stdout = w.output
	theirIn, requests, err := os.Pipe()
	if err != nil {
		return err
	}
	defer theirIn.Close()
	responses, theirOut, err := os.Pipe()
	if err != nil {
		return errors.Join(err, requests.Close())
	}
	defer theirOut.Close()
	w.requests, w.responses, w.cmd.ExtraFiles = requests, responses, append([]*os.File{theirIn, theirOut}, w.cmd.ExtraFiles...)
	if err := w.cmd.Start(); err != nil {
		return errors.Join(err, requests.Close(), responses.Close())
	}
	return nil
}

// Call sends a request and decodes the response. When ctx is canceled the worker is asked to
// finish early, and is killed if it has not responded within grace. After an error the worker
// must be discarded.
func (w *Worker) Call(ctx context.Context, grace time.Duration, request, response any) error {
	line, err := json.Marshal(request)
	if err != nil {
		return err
	}
	w.Calls++
	finished, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(ctx, func() { w.interrupt(finished, grace) })()
	if _, err := w.requests.Write(append(line, '\n')); err != nil {
		return w.died("", err)
	}
	if line, err = w.reader.ReadBytes('\n'); err != nil {
		return w.died(" during the run", err)
	}
	if err := json.Unmarshal(line, response); err != nil {
		return fmt.Errorf("the child process said %q: %w", bytes.TrimSpace(line), err)
	}
	return nil
}

func (w *Worker) interrupt(finished context.Context, grace time.Duration) {
	// A test binary has its own uses for signals, and Windows cannot send any.
	if w.embedded || w.cmd.Process.Signal(syscall.SIGTERM) != nil {
		_ = w.requests.Close() // it may have exited already
	}
	select {
	case <-finished.Done():
	case <-time.After(grace):
		_ = w.cmd.Process.Kill() // it may have exited already
	}
}

// died waits for the worker's output, which arrives through another pipe than its responses,
// and returns an error that includes it.
func (w *Worker) died(when string, err error) error {
	if killed, exit := w.wait(exitTimeout); exit != nil && !killed {
		err = fmt.Errorf("%w (%w)", err, exit)
	}
	return fmt.Errorf("%w%s: %w\n%s", ErrDied, when, err, w.output)
}

// wait closes the worker's input and waits for it to exit, killing it after timeout.
func (w *Worker) wait(timeout time.Duration) (killed bool, exit error) {
	_ = w.requests.Close() // it may have exited already
	defer w.responses.Close()
	timer := time.AfterFunc(timeout, func() { _ = w.cmd.Process.Kill() })
	exit = w.cmd.Wait()
	return !timer.Stop(), exit
}

// stop lets the worker exit. If it were killed, nobody would wait for its programs, and tools such as time would miss
// their cost.
func (w *Worker) stop() {
	_, _ = w.wait(teardownTimeout) // its runs have been reported
	w.unpin()
}

// Output returns what the worker has written to its standard error, shortened.
func (w *Worker) Output() string { return w.output.String() }

// State returns how the worker exited, or nil.
func (w *Worker) State() *os.ProcessState { return w.cmd.ProcessState }
