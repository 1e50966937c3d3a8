package children

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/internal/system/wait"
)

// Each child of a PostgreSQL server leads its own session, so a signal to the server's process group
// reaches only the parent.

// Process is an entry in the kernel's process table.
type Process struct {
	Pid, parent int
	state       string
	startTime   string // distinguishes it from a later process with the same PID
}

// Processes reads the process table.
func Processes() ([]Process, error) {
	files, err := filepath.Glob("/proc/[0-9]*/stat")
	if err != nil {
		return nil, err
	}
	var out []Process
	for _, file := range files {
		if p, ok := readProcess(file); ok {
			out = append(out, p)
		}
	}
	return out, nil
}

// readProcess reads a stat file, and reports whether the process still exists.
func readProcess(file string) (Process, bool) {
	text, err := os.ReadFile(file)
	if err != nil {
		return Process{}, false
	}
	// The name, in parentheses, may contain any character.
	end := strings.LastIndexByte(string(text), ')')
	fields := strings.Fields(string(text[end+1:]))
	const stateAt, parentAt, begunAt = 0, 1, 19
	if end < 0 || len(fields) <= begunAt {
		return Process{}, false
	}
	pid, errPid := strconv.Atoi(filepath.Base(filepath.Dir(file)))
	parent, errParent := strconv.Atoi(fields[parentAt])
	return Process{Pid: pid, parent: parent, state: fields[stateAt], startTime: fields[begunAt]}, errPid == nil && errParent == nil
}

// Descendants returns a process's children, their children, and so on.
func Descendants(pid int) ([]Process, error) {
	all, err := Processes()
	if err != nil {
		return nil, err
	}
	var out []Process
	parents := []int{pid}
	for len(parents) > 0 {
		var next []int
		for _, p := range all {
			if p.parent == parents[0] {
				out = append(out, p)
				next = append(next, p.Pid)
			}
		}
		parents = append(parents[1:], next...)
	}
	return out, nil
}

// eachDescendant signals all descendants of the child and waits until ok accepts their state.
// Descendants that exit in the meantime are ignored.
func (c *Child) eachDescendant(ctx context.Context, sig syscall.Signal, what string, ok func(state string) bool) error {
	below, err := Descendants(c.Pid)
	if err != nil {
		return fmt.Errorf("the processes of %s: %w", c.name, err)
	}
	for _, p := range below {
		if err := kill(p.Pid, sig); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("signal %s to process %d of %s: %w", sig, p.Pid, c.name, err)
		}
	}
	for _, p := range below {
		err := await(ctx, c, p.Pid, what, func(state string) bool { return ok(state) || state == "Z" })
		if err != nil && !p.Over() {
			return err
		}
	}
	return nil
}

// Over reports whether the process has exited, reaped or not.
func (p Process) Over() bool {
	now, ok := readProcess(fmt.Sprintf("/proc/%d/stat", p.Pid))
	return !ok || now.startTime != p.startTime || now.state == "Z" || now.state == "X"
}

// Kill ends the process as SIGKILL does.
func (p Process) Kill() error { return kill(p.Pid, syscall.SIGKILL) }

// endTree kills the child and all its descendants, and waits until none is left, because a survivor
// would prevent a restart of the server. It stops the child first, so that it cannot fork in the
// meantime.
func (c *Child) endTree(ctx context.Context) error {
	if err := c.signal(sigStop); err == nil {
		_ = await(ctx, c, c.Pid, "stop", isStopped) // it may have ended by itself
	}
	below, err := Descendants(c.Pid)
	if err != nil {
		return errors.Join(fmt.Errorf("the processes of %s: %w", c.name, err), c.endGroup(ctx))
	}
	for _, p := range below {
		_ = p.Kill() // it may have ended by itself
	}
	if err := c.endGroup(ctx); err != nil {
		return err
	}
	return AwaitOver(ctx, c.name, below)
}

// AwaitOver waits until all the processes have exited. name identifies their owner in errors.
func AwaitOver(ctx context.Context, name string, all []Process) error {
	ctx, cancel := context.WithTimeout(ctx, WaitBound)
	defer cancel()
	for _, p := range all {
		for !p.Over() {
			if err := wait.For(ctx, time.Millisecond); err != nil {
				return fmt.Errorf("process %d of %s did not end: %w", p.Pid, name, err)
			}
		}
	}
	return nil
}
