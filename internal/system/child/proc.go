package child

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"time"
)

// Task is the directory in /proc of a process or a thread. Where there is no /proc, every task
// seems to have exited.
type Task string

// TaskOf returns the task of a process.
func TaskOf(pid int) Task { return Task("/proc/" + strconv.Itoa(pid)) }

// PIDs returns the IDs of all processes.
func PIDs() []int {
	entries, _ := os.ReadDir("/proc")
	var pids []int
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids
}

// Read returns one of the task's files.
func (t Task) Read(name string) ([]byte, error) { return os.ReadFile(string(t) + "/" + name) }

// Threads returns the threads of a process, or none if it has exited.
func (t Task) Threads() []Task {
	entries, _ := os.ReadDir(string(t) + "/task")
	threads := make([]Task, len(entries))
	for i, e := range entries {
		threads[i] = t + "/task/" + Task(e.Name())
	}
	return threads
}

// MainThread returns the first thread of a process.
func MainThread(pid int) Task { return TaskOf(pid) + "/task/" + Task(strconv.Itoa(pid)) }

// Children returns the processes that a thread has started. Not every kernel lists them.
func (t Task) Children() []Task {
	pids, _ := t.Read("children")
	var children []Task
	for pid := range strings.FieldsSeq(string(pids)) {
		children = append(children, Task("/proc/"+pid))
	}
	return children
}

// Stat is part of a task's stat file; see proc_pid_stat(5).
type Stat struct {
	State   byte // such as R, S, T or Z
	Parent  int
	CPU     time.Duration // user and system time
	Threads int
	// ChildrenCPU is the time of the children that it has waited for.
	ChildrenCPU time.Duration
	// StartTime, in ticks since boot, distinguishes a process from a later one with the same ID.
	StartTime string
	// WaitStatus is what wait(2) would report for a zombie, or -1 if the kernel does not show it.
	WaitStatus int
}

// Exited reports whether the task has exited and not been reaped.
func (s Stat) Exited() bool { return s.State == 'Z' || s.State == 'X' }

// Stat reads the task's stat file. If the task is gone, the error is [fs.ErrNotExist] or ESRCH.
func (t Task) Stat() (Stat, error) {
	text, err := t.Read("stat")
	if err != nil {
		return Stat{}, err
	}
	s, ok := parseStat(text)
	if !ok {
		return Stat{}, fmt.Errorf("%s/stat is incomplete: %w", t, fs.ErrNotExist)
	}
	return s, nil
}

// tick is the unit of times in a stat file.
const tick = 10 * time.Millisecond

func parseStat(text []byte) (Stat, bool) {
	// The fields are counted from the end of the name, which may contain spaces and parentheses.
	const state, parent, threads, startTime, waitStatus = 0, 1, 17, 19, 49
	const userTime, systemTime, childrenUserTime, childrenSystemTime = 11, 12, 13, 14
	end := bytes.LastIndexByte(text, ')')
	fields := strings.Fields(string(text[end+1:]))
	if end < 0 || len(fields) <= startTime {
		return Stat{}, false
	}
	number := func(i int) int {
		n, _ := strconv.Atoi(fields[i]) // written by the kernel
		return n
	}
	s := Stat{
		State: fields[state][0], Parent: number(parent), CPU: time.Duration(number(userTime)+number(systemTime)) * tick,
		Threads: number(threads), StartTime: fields[startTime], WaitStatus: -1,
		ChildrenCPU: time.Duration(number(childrenUserTime)+number(childrenSystemTime)) * tick,
	}
	if len(fields) > waitStatus {
		s.WaitStatus = number(waitStatus)
	}
	return s, true
}
