package verdict

import (
	"errors"
	"fmt"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/files/secret"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/engine/pool"
	"github.com/holdfast-io/holdfast/internal/lock/harness/simulator"
)

// Conduct names the check for a lock that ends its own run, which no history can record. The
// other constants are its kinds of violation.
const (
	KindPanic = "panic"
	KindHang  = "hang"
	KindExit  = "exit"
	KindRace  = "data-race"
)

// ConductAbout is the one-line description of the Conduct check.
const ConductAbout = "the lock does not panic, spin, or end its process"

// conduct converts a run's error to a violation if the lock caused it: the lock hung, or it panicked
// or exited and so ended the run's or a client's process. A panic in the harness stays an error.
func conduct(err error) (checker.Result, bool) {
	kind, summary, text := "", "", secret.Redact(err.Error())
	switch {
	case errors.Is(err, blame.ErrRace):
		return dataRace(text)
	case errors.Is(err, blame.ErrLockHangs):
		kind, summary = KindHang, judge.FirstLine(text)+"."
	case errors.Is(err, blame.ErrLockExits):
		kind, summary = KindExit, exitLine(text)+", which would terminate the application."
	case errors.Is(err, blame.ErrLockPanics),
		(errors.Is(err, pool.ErrDied) || errors.Is(err, simulator.ErrEndedEarly)) && blame.Lock(text):
		kind, summary = KindPanic, panicked(text)
	default:
		return checker.Result{}, false
	}
	_, stack, _ := strings.Cut(text, "\n")
	return violation(kind, summary, stack), true
}

func violation(kind, summary, stack string) checker.Result {
	return checker.Result{
		Name: checks.Conduct, Verdict: checker.Violation, Applies: true, Kind: kind, Reason: strings.TrimSpace(stack),
		Violations: []checker.Found{{Kind: kind, Ops: []int{}, Summary: summary, Severity: checks.Bug}},
	}
}

// dataRace converts a report of the race detector. A race in which holdfast has a part stays an error.
func dataRace(report string) (checker.Result, bool) {
	accesses, isLocks := blame.Race(report)
	if !isLocks {
		return checker.Result{}, false
	}
	a, b := accesses[0], accesses[1]
	summary := fmt.Sprintf("a %s at %s and a %s at %s use the same memory on two goroutines, and nothing orders them.",
		a.Kind, a.Line, b.Kind, b.Line)
	return violation(KindRace, summary, a.Kind+":\n"+a.Stack+b.Kind+" on another goroutine:\n"+b.Stack), true
}

// Misconduct returns the run's [Conduct] violation, if the lock panicked, hung, exited or had a data race.
func Misconduct(run judge.Run) (checker.Result, bool) {
	if len(run.Checks) > 0 && run.Checks[0].Name == checks.Conduct {
		return run.Checks[0], true
	}
	return checker.Result{}, false
}

func panicked(text string) string {
	return "the lock panicked, which would crash the application: " + panicLine(text) + "."
}

// exitLine returns the line of an error that describes the lock's exit.
func exitLine(text string) string {
	at := strings.Index(text, blame.ErrLockExits.Error())
	return judge.FirstLine(text[at:])
}

// panicLine returns the panic or fatal error message from the output of a crashed program.
func panicLine(text string) string {
	for line := range strings.Lines(text) {
		at := strings.Index(line, "panic: ")
		if at < 0 {
			at = strings.Index(line, "panic in the simulation: ")
		}
		if at >= 0 {
			line, _, _ = strings.Cut(line[at:], " [recovered") // added when sync.WaitGroup panics again
			return strings.TrimSpace(line)
		}
		if strings.HasPrefix(line, "fatal error:") {
			return strings.TrimSpace(line)
		}
	}
	return "no message was printed"
}
