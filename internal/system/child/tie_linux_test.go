package child

import (
	"os/exec"
	"syscall"
	"testing"
)

func TestReapTiedWaitsOnlyForTiedGroups(t *testing.T) {
	start := func() *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", "read -r _")
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		_, err := cmd.StdinPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() }) // it has been killed
		return cmd
	}
	tied, other := start().Process.Pid, start().Process.Pid
	defer Tie(tied)()
	ReapTied()
	if s, err := TaskOf(tied).Stat(); err == nil {
		t.Errorf("the tied process is still there, in state %c", s.State)
	}
	if s, err := TaskOf(other).Stat(); err != nil || s.Exited() {
		t.Errorf("the other process has ended: %v", err)
	}
}
