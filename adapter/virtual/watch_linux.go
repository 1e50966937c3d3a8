package virtual

import (
	"bytes"
	"fmt"
	"time"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

// watch looks at a program that says nothing, and tells one that computes from one that
// never will: it is not held to virtual time, or waits for something past the library.
type watch struct {
	pid     int
	stderr  func() string
	busy    func()
	stopped func() error
	heard   bool // the library has said something

	// application is set for a program whose child processes run in virtual time.
	application      bool
	idleUncontrolled int
	unblock          func() (progress bool, err error) // may be nil

	questions int
	idle      int // looks in a row at which nothing ran
	spent     time.Duration
	start     time.Duration // of the processor's time, when it last said something
}

const (
	// glance is how often a silent program is looked at, and stillness after how many looks
	// without any work it is given up: within a second.
	glance    = 200 * time.Millisecond
	stillness = 4
	// mostWork is how much processor time a program may take without a wait. The start of a
	// JVM takes two seconds.
	mostWork = 30 * time.Second
	// mostInAll is the same for a whole run, and is looked at after so many questions.
	mostInAll, questionsALook = 2 * time.Minute, 2000
)

// begin is called before each question. A run of many takes long on a busy machine, so it is
// bounded by the processor's time, and not by the wall clock.
func (w *watch) begin() error {
	w.idle, w.start = 0, -1
	w.questions++
	if w.questions%questionsALook != 0 {
		return nil
	}
	if err := w.look(); err != nil || w.spent <= mostInAll {
		return err
	}
	return fmt.Errorf("it used more than %v of CPU time in one run, probably in a busy loop", mostInAll)
}

// look is called at each glance.
func (w *watch) look() error {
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
	asleep, others, used := w.state()
	if w.start < 0 {
		w.start, w.spent = used, used
	}
	if asleep && used == w.spent {
		w.idle++
	} else {
		w.idle = 0
	}
	w.spent = used
	switch {
	case w.application && w.idle >= stillness:
		return unableApplication("it is blocked on something that virtual time does not see, such as a terminal, a full pipe that it writes with C's stdio, popen, sigwait or a raw system call, as in a Go program")
	case !w.application && !w.heard && w.idle >= 2 && !w.loaded():
		return unable("it did not load the preload library, probably because it is linked statically or against a different C library%s", w.stderr())
	case w.idle >= stillness && others:
		return unable("it is waiting for a child process, which runs in real time: run that program directly, or with exec in a script")
	case w.idle >= stillness:
		return unable("it is blocked on something that virtual time does not see, such as a terminal, a pipe, a signal or a raw system call")
	case used-w.start > mostWork:
		return fmt.Errorf("it used %v of CPU time without waiting for anything, probably in a busy loop", mostWork)
	}
	return nil
}

// loaded says whether the library is in the program's memory.
func (w *watch) loaded() bool {
	maps, err := proc.TaskOf(w.pid).Read("maps")
	return err != nil || bytes.Contains(maps, []byte(turns))
}

// Awake says whether a thread runs or wants to, of any process or of those that it has started.
func Awake(pid int) bool {
	asleep, _, _ := (&watch{pid: pid}).state()
	return !asleep
}

// state says whether all threads sleep, of the program and of those that it has started, and
// how much processor time they have used.
func (w *watch) state() (asleep, others bool, used time.Duration) {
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
		others = others || len(family) > 1
	}
	return asleep, others, used
}
