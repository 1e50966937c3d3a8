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

// A PostgreSQL server is a process with children that each lead a session of
// their own, so that a signal to its process group reaches only the first.

// Process is a line of the kernel's table of processes.
type Process struct {
	Pid, parent int
	state       string
	begun       string // tells it from another that gets its number later
}

// Processes reads the kernel's table.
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

// readProcess reads one line, if the process is still there.
func readProcess(file string) (Process, bool) {
	text, err := os.ReadFile(file)
	if err != nil {
		return Process{}, false
	}
	// The name, in brackets, may hold anything.
	end := strings.LastIndexByte(string(text), ')')
	fields := strings.Fields(string(text[end+1:]))
	const stateAt, parentAt, begunAt = 0, 1, 19
	if end < 0 || len(fields) <= begunAt {
		return Process{}, false
	}
	pid, errPid := strconv.Atoi(filepath.Base(filepath.Dir(file)))
	parent, errParent := strconv.Atoi(fields[parentAt])
	return Process{Pid: pid, parent: parent, state: fields[stateAt], begun: fields[begunAt]}, errPid == nil && errParent == nil
}

// Descendants of a process: its children, theirs, and so on.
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

// eachDescendant sends a signal to all below the child, and waits for what it
// does. One that ends meanwhile is fine.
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

// Over says whether the process has ended, reaped or not.
func (p Process) Over() bool {
	now, ok := readProcess(fmt.Sprintf("/proc/%d/stat", p.Pid))
	return !ok || now.begun != p.begun || now.state == "Z" || now.state == "X"
}

// Kill ends the process as SIGKILL does.
func (p Process) Kill() error { return kill(p.Pid, syscall.SIGKILL) }

// endFamily kills the child and all below it, and waits until none is left: one
// that lived on would keep the server from being started again. The child is
// stopped first, so that it has no more children meanwhile.
func (c *Child) endFamily(ctx context.Context) error {
	if err := c.signal(sigStop); err == nil {
		_ = await(ctx, c, c.Pid, "stop", standsStill) // it may have ended by itself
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

// AwaitOver waits until all have ended; name is for errors: whose they were.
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
