package blame

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"strings"
)

// ErrOutside means that the lock uses a channel or timer from outside its run. That is normal in a
// real program, but virtual time works only with objects created in the same bubble.
var ErrOutside = errors.New("the simulation cannot continue")

// crossedBubble matches the runtime's fatal errors about a channel, timer, sync.Cond or
// sync.WaitGroup that is shared between a bubble and the outside, or between two bubbles.
var crossedBubble = regexp.MustCompile(`(?m)^fatal error: .*synctest.* bubble`)

// WaitsOutside returns an error if a goroutine dump shows the lock waiting on a channel created
// outside its bubble. Such a wait is not durable, so it stops virtual time. line is where it waits.
func WaitsOutside(dump string) (line string, err error) {
	for g := range strings.SplitSeq(dump, "\n\n") {
		head, _, _ := strings.Cut(g, "\n")
		_, state, _ := strings.Cut(head, "[")
		state, bubble, _ := strings.Cut(state, ",")
		if (state == "select" || state == "chan receive" || state == "chan send") && strings.Contains(bubble, "synctest bubble") && Lock(g) {
			return Line(g), fmt.Errorf("%w: %s waits on a channel that was created outside the run: "+
				"create it in New, or derive it from env.Context\n%s", ErrOutside, Line(g), g)
		}
	}
	return "", nil
}

// SharedGoroutine is part of the error of [UsedOutside].
const SharedGoroutine = "uses a channel or a timer of the run in a goroutine that was started outside it"

// UsedOutside returns the error for a process that crashed because a goroutine outside a bubble used
// one of the bubble's objects. Its argument is the process's stderr.
func UsedOutside(stderr string) error {
	if at := strings.Index(stderr, "fatal error: "); at > 0 {
		stderr = stderr[at:]
	}
	return fmt.Errorf("%w: %s %s: start the goroutine in New, or set HOLDFAST_PROCESSES=1\n%s",
		ErrOutside, Line(firstGoroutine(stderr)), SharedGoroutine, stderr)
}

// OwnLine is like [Line], but skips the Redis client libraries. It returns "" if there is no such position.
func OwnLine(stack string) string {
	for _, f := range framesOf(stack) {
		if f.file != "" && f.isLocks() && !f.in(libraryDir) {
			return path.Base(f.file)
		}
	}
	return ""
}

// Line returns the innermost position of a stack in the code of a lock or of its libraries,
// such as payouts.go:88.
func Line(stack string) string {
	for _, f := range framesOf(stack) {
		if f.file != "" && (f.isLocks() || f.owner() == library) {
			return path.Base(f.file)
		}
	}
	return "the lock"
}
