// Package blame decides whether the lock or holdfast caused a process to die or to stall, from
// the process's output and the stacks of its goroutines.
package blame

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// Lock reports whether the first goroutine of a dump is running the lock's code. Going outward
// from the innermost call, the first function of a built-in lock or of holdfast decides.
// Other code belongs to whoever called it:
//
//	go-redis, nil dereference        undecided
//	example.com/orders.Acquire       undecided
//	internal/lock/harness/play, the workload       the lock: the workload calls no other outside code
//
// A goroutine without a function of holdfast belongs to the lock, unless it runs a library that
// the worlds are built from.
func Lock(stack string) bool {
	outside := false
	frames := framesOf(firstGoroutine(stack))
	for i, f := range slices.Backward(frames) {
		if strings.HasPrefix(f.function, "panic(") { // what is above it only handles the panic
			frames = frames[i:]
			break
		}
	}
	for i, f := range frames {
		switch f.owner() {
		case builtinLock:
			return true
		case world:
			return false
		case harness:
			return outside && slices.ContainsFunc(frames[:i], frame.isLocks) && slices.ContainsFunc(frames[i:], frame.callsLocks)
		case library, other:
			outside = true
		}
	}
	return outside
}

// Errors for a lock that crashes or hangs its process. They are wrapped with the process's output.
var (
	ErrLockPanics = errors.New("the lock panicked")
	ErrLockExits  = errors.New("the lock ended the process")
	// ErrLockHangs is wrapped with the stacks of the lock's goroutines.
	ErrLockHangs = errors.New("the lock hangs")
	// ErrRace is wrapped with the stacks of both goroutines.
	ErrRace = errors.New("the race detector found a data race")
)

// OwnWord is the prefix of the error messages that holdfast prints before it exits.
const OwnWord = "holdfast:"

// Process returns the lock's part in the unexpected exit of a child process, judging by the exit
// state and stderr. It returns nil if nothing points to the lock:
//
//	a signal                    nil: killed from outside
//	a race detector report      ErrRace
//	a fatal error of synctest   ErrOutside: a limit of virtual time
//	a trace of the lock's code  ErrLockPanics
//	any other trace             nil: a bug in holdfast
//	a line with OwnWord         nil: an error in holdfast
//	none of these               ErrLockExits: holdfast calls os.Exit only at the end of main
func Process(state *os.ProcessState, stderr string) error {
	if state == nil || !state.Exited() {
		return nil
	}
	return Exit(state.ExitCode(), stderr)
}

// Exit is [Process] for a process that has exited with a status.
func Exit(status int, stderr string) error {
	if report := end.FindStringIndex(stderr); report != nil {
		stderr = stderr[report[0]:]
	}
	switch {
	case strings.HasPrefix(stderr, dataRace):
		return fmt.Errorf("%w\n%s", ErrRace, stderr)
	case crossedBubble.MatchString(stderr):
		return UsedOutside(stderr)
	case Lock(stderr):
		return fmt.Errorf("%w\n%s", ErrLockPanics, stderr)
	case firstGoroutine(stderr) != "" || hasOwnError(stderr):
		return nil
	}
	return fmt.Errorf("%w with exit status %d\n%s", ErrLockExits, status, stderr)
}

func hasOwnError(stderr string) bool {
	for line := range strings.Lines(stderr) {
		if strings.HasPrefix(line, OwnWord) {
			return true
		}
	}
	return false
}

// firstGoroutine cuts a dump after its first goroutine, which is the one that
// panicked.
func firstGoroutine(dump string) string {
	at := strings.Index(dump, "\ngoroutine ")
	if strings.HasPrefix(dump, "goroutine ") {
		at = 0
	}
	if at < 0 {
		return ""
	}
	first, _, _ := strings.Cut(strings.TrimPrefix(dump[at:], "\n"), "\n\n")
	return first
}

// Waiting is the suffix of the goroutine states that let a bubble's virtual time advance.
const Waiting = "(durable)"

// Stacks returns the stacks of all goroutines.
func Stacks() string {
	for size := 1 << 20; ; size *= 4 {
		dump := make([]byte, size)
		if n := runtime.Stack(dump, true); n < size {
			return string(dump[:n])
		}
	}
}

// bubbleOf finds the number of a goroutine's bubble in the first line of its stack.
var bubbleOf = regexp.MustCompile(`^.*synctest bubble (\d+)`)

// OfLastRun returns the stacks of the newest bubble. The dump may still have goroutines from earlier
// runs that stalled.
func OfLastRun(dump string) string {
	var own []string
	last := 0
	for g := range strings.SplitSeq(dump, "\n\n") {
		m := bubbleOf.FindStringSubmatch(g)
		if m == nil {
			continue
		}
		n, _ := strconv.Atoi(m[1]) // digits
		if n > last {
			last, own = n, nil
		}
		if n == last {
			own = append(own, g)
		}
	}
	return strings.Join(own, "\n\n")
}

// Called reports whether the workload has called the lock on this goroutine, as opposed to the
// lock having started it.
func Called(stack string) bool {
	isCaller := func(f frame) bool { return !f.creator && (f.in(workloadPackage) || f.in(hostedPackage)) }
	return slices.ContainsFunc(framesOf(stack), isCaller) && slices.ContainsFunc(framesOf(stack), frame.isLocks)
}

// Frames returns the calls of a stack that belong to a lock or to its libraries, and the function
// that started the goroutine if it does.
func Frames(stack string) (lines []string) {
	for _, f := range framesOf(stack) {
		if f.isLocks() || f.owner() == library {
			lines = append(lines, f.function)
		}
	}
	return lines
}

// Own reports whether a goroutine is in the lock's own code or was started by it, and is not
// only in the client library.
func Own(stack string) bool { return slices.ContainsFunc(framesOf(stack), frame.isLocks) }

// InLibrary reports whether a goroutine is in the client library.
func InLibrary(stack string) bool {
	return slices.ContainsFunc(framesOf(stack), func(f frame) bool { return f.owner() == library })
}

// Brief reduces each stack of a dump to its state and the calls in the lock's code, without their arguments.
func Brief(dump string) string {
	var all []string
	for g := range strings.SplitSeq(dump, "\n\n") {
		head, _, _ := strings.Cut(g, "\n")
		_, state, hasState := strings.Cut(head, " [")
		if !hasState {
			continue
		}
		state, _, _ = strings.Cut(strings.TrimSuffix(state, "]:"), ",") // without how long it has waited
		text := "goroutine [" + state + "]:"
		for _, f := range framesOf(g) {
			if f.isLocks() && !f.creator {
				text += "\n" + f.function[:max(0, strings.LastIndex(f.function, "("))] + "\n\t" + f.file
			}
		}
		if !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return strings.Join(all, "\n\n")
}

// Stuck returns the stacks in the lock's code that keep virtual time from advancing or, with
// all, every stack in the lock's code. Pending calls come first, because reports show only the start.
func Stuck(dump string, all bool) string {
	var calls, background []string
	for g := range strings.SplitSeq(dump, "\n\n") {
		head, _, _ := strings.Cut(g, "\n")
		switch {
		case !all && strings.Contains(head, Waiting), !Lock(g), !Own(g):
		case Called(g):
			calls = append(calls, g)
		default:
			background = append(background, g)
		}
	}
	return strings.Join(append(calls, background...), "\n\n")
}
