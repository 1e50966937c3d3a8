//go:build realtime && linux && !small

package cli

import (
	"syscall"
	"testing"
)

// An interrupt leaves nothing behind, even with a frozen server and a stopped client.
func TestInterruptInContainers(t *testing.T) {
	t.Parallel()
	v := launchInContainer(t)
	pids := v.pids()
	v.signal(syscall.SIGINT)
	v.wantAborted("interrupted: undoing", "interrupted: 1 of 1 runs", "stored under runs")
	v.checkNoContainersLeft(pids)
}
