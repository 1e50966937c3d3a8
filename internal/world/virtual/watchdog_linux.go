package virtual

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

// watchdog checks a silent program, and distinguishes one that is computing from one that will never
// respond: it has not loaded the library, or is blocked in a call that the library does not intercept.
type watchdog struct {
	pid       int
	stderr    func() string
	busy      func()
	stopped   func() error
	contacted bool // the library has sent a question

	// application is set for a program whose child processes run in virtual time.
	application bool
	unblock     func() (progress bool, err error) // may be nil
	// cpuLimit is [Application.CPULimit].
	cpuLimit time.Duration
	// stepLimit is [Program.StepLimit].
	stepLimit time.Duration

	questions int
	idle      int // consecutive checks at which nothing ran
	spent     time.Duration
	start     time.Duration // CPU time at the first check since the last question, or -1
}

const (
	// checkInterval is how often a silent program is checked. It is given up after maxIdleChecks
	// checks without progress, which is within a second.
	checkInterval = 200 * time.Millisecond
	maxIdleChecks = 4
	// A program that is never silent is checked every questionsPerCheck questions, which is prime so that every
	// process of an application has its turn.
	questionsPerCheck = 1999
)

// These limit the CPU time between two waits, and in a whole run. A JVM takes two seconds to start. Tests lower them.
var maxCPUPerStep, maxCPUPerRun = 30 * time.Second, 2 * time.Minute

// begin is called before each question. A run is limited by CPU time rather than wall time, which
// depends on the machine's load.
func (w *watchdog) begin() error {
	w.idle, w.start = 0, -1
	w.questions++
	if w.questions%questionsPerCheck != 0 {
		return nil
	}
	return w.check()
}

// check returns an error if the program is stuck or was stopped.
func (w *watchdog) check() error {
	w.busy()
	if w.stopped != nil {
		if err := w.stopped(); err != nil {
			return err
		}
	}
	if w.unblock != nil {
		if progress, err := w.unblock(); progress || err != nil {
			w.idle = 0
			return err
		}
	}
	asleep, hasChildren, used := w.state()
	if w.start < 0 {
		w.start, w.spent = used, used
	}
	if asleep && used == w.spent {
		w.idle++
	} else {
		w.idle = 0
	}
	w.spent = used
	stepLimit := cmp.Or(w.stepLimit, maxCPUPerStep)
	switch {
	case w.application && w.idle == 1:
		growPipe(w.pid)
	case w.application && w.idle >= maxIdleChecks:
		return unableApplication("it is blocked on something that virtual time does not see, such as a terminal, " +
			"a named pipe, a full pipe that it writes with C's stdio, popen, sigwait or a raw system call. " +
			"The process is " + w.command() + ". If that is a tool for development, such as a file watcher, " +
			"start the program without it")
	case !w.application && !w.contacted && w.idle >= 2 && !w.loaded():
		return unable("it did not load the preload library, probably because it is linked statically or against a different C library%s", w.stderr())
	case w.idle >= maxIdleChecks && hasChildren:
		return unable("it is waiting for a child process, which runs in real time: run that program directly, or with exec in a script")
	case w.idle >= maxIdleChecks:
		return unable("it is blocked on something that virtual time does not see, such as a terminal, a pipe, a signal or a raw system call")
	case w.cpuLimit > 0 && used > w.cpuLimit:
		return fmt.Errorf("it used more than %v of CPU time", w.cpuLimit)
	case w.cpuLimit > 0:
	case used-w.start > stepLimit:
		return fmt.Errorf("it used %v of CPU time without waiting for anything, %w", stepLimit, ErrBusy)
	case used > maxCPUPerRun:
		return fmt.Errorf("it used more than %v of CPU time in one run, probably in a busy loop that polls the clock "+
			"or a server without sleeping", maxCPUPerRun)
	}
	return nil
}

// command returns the name of the program, and that of its script if it has one. Other arguments may be secrets.
func (w *watchdog) command() string {
	line, _ := proc.TaskOf(w.pid).Read("cmdline") // a process that has just exited has no name
	args := strings.Split(string(line), "\x00")
	name := filepath.Base(args[0])
	if i := slices.IndexFunc(args[1:], scriptName.MatchString); i >= 0 {
		name += " " + scriptName.FindString(args[1+i])
	}
	return name
}

// scriptName matches the end of a script's path. Its directory identifies the package of a runner.js.
var scriptName = regexp.MustCompile(`(?:[\w.-]+/)?[\w.-]+\.(?:[cm]?[jt]s|py|rb|php|sh|jar)$`)

// loaded reports whether the program has loaded the library.
func (w *watchdog) loaded() bool {
	maps, err := proc.TaskOf(w.pid).Read("maps")
	return err != nil || bytes.Contains(maps, []byte(libraryFile))
}

// Awake reports whether any thread of a process or of its descendants is running or runnable.
func Awake(pid int) bool {
	asleep, _, _ := (&watchdog{pid: pid}).state()
	return !asleep
}

// state reports whether all threads of the program and its descendants are asleep, whether it has
// child processes, and how much CPU time they have all used.
func (w *watchdog) state() (asleep, hasChildren bool, used time.Duration) {
	asleep = true
	for family := []proc.Task{proc.TaskOf(w.pid)}; len(family) > 0; family = family[1:] {
		for _, thread := range family[0].Threads() {
			stat, err := thread.Stat()
			if err != nil {
				continue // it has just exited
			}
			asleep = asleep && (stat.State == 'S' || stat.State == 'Z' || stat.State == 'T')
			used += stat.CPU
			family = append(family, thread.Children()...)
		}
		hasChildren = hasChildren || len(family) > 1
	}
	return asleep, hasChildren, used
}
