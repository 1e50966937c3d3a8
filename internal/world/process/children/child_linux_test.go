//go:build integration

package children

import (
	"os/exec"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/system/child"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// A process with a parent-death signal dies with the thread that started it. Servers and adapters in
// virtual time are started on any thread, so nothing may end one.
func TestNoThreadEndsWithAChild(t *testing.T) {
	needs.Programs(t, "sleep", "true")
	for name, use := range map[string]func(){
		"Spawner": func() { NewSpawner().Close() },
		"Start": func() {
			done, err := child.Start(exec.Command("true"), syscall.SIGKILL)
			<-done
			if err != nil {
				t.Error(err)
			}
		},
	} {
		var others []*exec.Cmd
		for range 20 {
			other := exec.Command("sleep", "60")
			other.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
			if err := other.Start(); err != nil {
				t.Fatal(err)
			}
			others = append(others, other)
			use()
		}
		killed := 0
		for _, other := range others {
			_ = other.Process.Signal(syscall.SIGTERM) // the status shows which signal came first
			_ = other.Wait()
			if other.ProcessState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGTERM {
				killed++
			}
		}
		if killed > 0 {
			t.Errorf("%s killed %d unrelated processes", name, killed)
		}
	}
}

func TestCloseEndsTheChildren(t *testing.T) {
	needs.Programs(t, "sleep")
	var reapers sync.WaitGroup
	s := NewSpawner()
	c, err := s.Start("sleep", exec.Command("sleep", "60"), reapers.Go)
	if err != nil {
		t.Fatal(err)
	}
	s.Close()
	select {
	case <-c.Exited:
	case <-time.After(30 * time.Second):
		t.Error("the child still runs")
	}
	reapers.Wait()
}
