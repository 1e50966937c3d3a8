//go:build realtime && linux && !small

package cli

import (
	"syscall"
	"testing"
)

// TestInterruptInContainers: a frozen server, a stopped client, and nothing is
// left of either when the command has ended.
func TestInterruptInContainers(t *testing.T) {
	t.Parallel()
	v := launchInContainer(t)
	pids := v.pids()
	v.signal(syscall.SIGINT)
	v.judged("interrupted: undoing", "interrupted: 1 of 1 runs", "stored under runs")
	v.leftNoThings(pids)
}
