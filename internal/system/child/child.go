// Package child starts processes that do not outlive this one, even if it exits without cleaning up,
// as a test does on a timeout. It also reads the state of processes from /proc.
package child

import (
	"os/exec"
	"runtime"
	"syscall"
)

// Start starts cmd. The channel done is closed when the process has exited and cmd.ProcessState is
// set. On systems that support it, the process gets deathSignal when this one dies.
func Start(cmd *exec.Cmd, deathSignal syscall.Signal) (done <-chan struct{}, err error) {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	dieWithParent(cmd.SysProcAttr, deathSignal)
	started, ended := make(chan error, 1), make(chan struct{})
	go startAndReap(cmd, started, ended) // ends with the process
	return ended, <-started
}

// startAndReap starts and reaps a process on one OS thread, because the parent-death signal is sent
// when the starting thread exits.
func startAndReap(cmd *exec.Cmd, started chan<- error, ended chan<- struct{}) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread() // or the thread would exit, killing children that it started earlier
	defer close(ended)
	err := cmd.Start()
	started <- err
	if err == nil {
		_ = cmd.Wait() // the result is in cmd.ProcessState
	}
}
