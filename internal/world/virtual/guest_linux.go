package virtual

import (
	"debug/buildinfo"
	"debug/elf"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

// This file has what the simulator does for Go programs; see library/guest.h.

// hostScript is HOST_SCRIPT of library/guest_parts.h.
const hostScript = `echo "holdfast: the preload library could not start $0" >&2; exit 126`

// withHost returns the path and the arguments that start a program, in a host if it is static.
func withHost(path string, args []string) (string, []string) {
	absolute, err := filepath.Abs(path) // the host starts in another directory
	if err != nil || !isStatic(path) {
		return path, args
	}
	return "/bin/sh", append([]string{"sh", "-c", hostScript, absolute}, args...)
}

// IsGuest reports whether the command is a static program or a Go program.
func (p *Program) IsGuest() bool {
	path, err := p.executable()
	if err != nil {
		return false
	}
	_, notGo := buildinfo.ReadFile(path)
	return notGo == nil || isStatic(path)
}

// isStatic reports whether a file is an executable that loads no libraries.
func isStatic(path string) bool {
	f, err := elf.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	// The dynamic loader names no interpreter either, but it does preload libraries.
	isLoader := strings.HasPrefix(filepath.Base(path), "ld-") || strings.HasPrefix(filepath.Base(path), "ld.so")
	return !isLoader && !slices.ContainsFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
}

// goRun sends a host the program to execute instead of "go run".
func (p *Process) goRun(m *member) error {
	if p.Application.GoRun == nil {
		return unableApplication(`it executes "go run"`)
	}
	command, err := hostedCommand(m.pid)
	if err != nil {
		return fmt.Errorf(`read the command "go run": %w`, err)
	}
	program, err := p.Application.GoRun(command)
	if err != nil {
		return err
	}
	text := program.Dir + "\x00" + strings.Join(program.Args, "\x00") + "\x00"
	m.reply(int64(len(text)), text)
	return nil
}

// hostedCommand returns the command that a host stands for.
func hostedCommand(pid int) (*exec.Cmd, error) {
	task := proc.TaskOf(pid)
	line, lineErr := task.Read("cmdline")
	environment, environmentErr := task.Read("environ")
	dir, dirErr := os.Readlink(string(task) + "/cwd")
	if err := errors.Join(lineErr, environmentErr, dirErr); err != nil {
		return nil, err
	}
	split := func(list []byte) []string { return strings.Split(strings.TrimSuffix(string(list), "\x00"), "\x00") }
	args := split(line)
	if len(args) <= hostArguments { // it has been killed
		return nil, errGone
	}
	return &exec.Cmd{Path: args[hostArguments-1], Args: args[hostArguments:], Env: split(environment), Dir: dir}, nil
}

// locateBusy adds to the error of a busy loop where a Go program is. The library answers SIGSYS
// with the line, and has none while the program is in its runtime.
func locateBusy(m *member, busy error) error {
	const samples, timeout = 20, time.Second
	for i := 0; i < samples && catches(m.pid, syscall.SIGSYS); i++ {
		_ = syscall.Kill(m.pid, syscall.SIGSYS) // the poll shows a failure
		channel := []unix.PollFd{readable(m.channel)}
		poll(channel, timeout)
		if channel[0].Revents == 0 {
			break
		}
		q, fd, err := receiveQuestion(m.channel, &watchdog{pid: m.pid, busy: func() {}})
		if fd >= 0 {
			_ = syscall.Close(fd)
		}
		if err != nil || q.what != questionBusyAt {
			break
		}
		if line := m.readText(q); line != "" {
			return fmt.Errorf("%w at %s", busy, line)
		}
	}
	return busy
}
