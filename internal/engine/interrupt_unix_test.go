//go:build unix

package engine

import (
	"context"
	"os"
	"os/exec"
	"testing"
)

func TestAnInterruptedWorkerIsNotReused(t *testing.T) {
	started, notify, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer started.Close()
	defer notify.Close()
	e := observed(func(string) {}).engine(t)
	e.Command = func() *exec.Cmd { // it answers when it is interrupted
		cmd := exec.Command("sh", "-c", `trap 'echo {}' TERM; read -r job; echo >&3; while :; do sleep 0.01; done`)
		cmd.ExtraFiles = []*os.File{notify}
		return cmd
	}
	ctx, interrupt := context.WithCancel(t.Context())
	go func() { // the run below waits for it
		_, _ = started.Read(make([]byte, 1)) // an error ends the run as well
		interrupt()
	}()
	if _, err := e.Run(ctx, Request{}); err != nil {
		t.Fatal(err)
	}
	w, err := e.Workers.Get(e.Command, false)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Workers.Discard(w)
	if w.Calls > 0 {
		t.Error("the next job gets the interrupted worker")
	}
}
