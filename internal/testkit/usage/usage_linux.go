package usage

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/system/child"
)

// CPU returns the CPU time of this process and of its descendants, running or not.
func CPU() time.Duration {
	total := cpuOf(syscall.RUSAGE_SELF) + cpuOf(syscall.RUSAGE_CHILDREN)
	for _, stat := range descendants() {
		total += stat.CPU + stat.ChildrenCPU
	}
	return total
}

func rusage(who int) syscall.Rusage {
	var u syscall.Rusage
	_ = syscall.Getrusage(who, &u) // it fails only for other arguments
	return u
}

func cpuOf(who int) time.Duration {
	u := rusage(who)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// PageFaults returns the minor page faults of the children that this process has waited for.
func PageFaults() int { return int(rusage(syscall.RUSAGE_CHILDREN).Minflt) }

// Memory returns the bytes that the descendants of this process use. A shared page counts once.
func Memory() (total int) {
	for pid := range descendants() {
		text, _ := child.TaskOf(pid).Read("smaps_rollup") // it may have exited
		_, value, _ := strings.Cut(string(text), "\nPss:")
		var kibibytes int
		if _, err := fmt.Sscan(value, &kibibytes); err == nil {
			total += kibibytes << 10
		}
	}
	return total
}

// descendants returns the processes below this one, by ID.
func descendants() map[int]child.Stat {
	stats, children := map[int]child.Stat{}, map[int][]int{}
	for _, pid := range child.PIDs() {
		if stat, err := child.TaskOf(pid).Stat(); err == nil {
			stats[pid] = stat
			children[stat.Parent] = append(children[stat.Parent], pid)
		}
	}
	found := map[int]child.Stat{}
	for queue := children[os.Getpid()]; len(queue) > 0; queue = queue[1:] {
		found[queue[0]] = stats[queue[0]]
		queue = append(queue, children[queue[0]]...)
	}
	return found
}

// Cost is what a command and all its descendants have used.
type Cost struct {
	CPU time.Duration
	// PeakMemory is the largest sample of [Memory].
	PeakMemory int
}

const sampleInterval = 500 * time.Millisecond

// Run runs a command until all its descendants have exited. The caller must have no other children.
func Run(cmd *exec.Cmd) (Cost, error) {
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return Cost{}, fmt.Errorf("adopt orphans: %w", err)
	}
	before := cpuOf(syscall.RUSAGE_CHILDREN)
	done := make(chan error)
	go func() {
		err := cmd.Run()
		reapOrphans()
		done <- err
	}()
	var cost Cost
	for wait := sampleInterval; ; {
		select {
		case began := <-time.After(wait):
			cost.PeakMemory = max(cost.PeakMemory, Memory())
			wait = max(sampleInterval, 50*time.Since(began)) // a sample of many large processes takes long
		case err := <-done:
			cost.CPU = cpuOf(syscall.RUSAGE_CHILDREN) - before
			return cost, err
		}
	}
}

func reapOrphans() {
	for {
		if _, err := syscall.Wait4(-1, nil, 0, nil); err != nil && !errors.Is(err, syscall.EINTR) {
			return
		}
	}
}
