package verdict

import (
	"errors"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/harness/blame"
	"github.com/holdfast-io/holdfast/harness/simulator"
	"github.com/holdfast-io/holdfast/internal/files/secret"
	"github.com/holdfast-io/holdfast/internal/pipeline/pool"
	"github.com/holdfast-io/holdfast/reports"
)

// What a lock can do that ends its run before a history could tell of it: the
// check that no history is needed for, and its kinds.
const (
	Conduct   = checks.Conduct
	KindPanic = "panic"
	KindHang  = "hang"
	KindExit  = "exit"
)

// ConductAbout is what the check is about, in a line.
const ConductAbout = "the lock does not panic, spin, or end its process"

// ErrProcessDied is the error of a run whose process is no more: a panic of a lock,
// or a kill from outside. The last words of the process follow.
var ErrProcessDied = pool.ErrDied

// conduct is the violation of a run that its lock has ended: it panicked or exited,
// and took the process of the run or of a client with it, or it hangs. That is an
// answer about the lock and no failure of the harness. A panic of the harness's own
// code stays an error.
func conduct(err error) (checker.Result, bool) {
	if err == nil {
		return checker.Result{}, false
	}
	kind, summary, text := "", "", secret.Redact(err.Error())
	switch {
	case errors.Is(err, blame.ErrLockHangs):
		kind, summary = KindHang, reports.FirstLine(text)+"."
	case errors.Is(err, blame.ErrLockExits):
		kind, summary = KindExit, exitLine(text)+", which would terminate the application."
	case errors.Is(err, blame.ErrLockPanics),
		(errors.Is(err, ErrProcessDied) || errors.Is(err, simulator.ErrEndedEarly)) && blame.Lock(text):
		kind, summary = KindPanic, panicked(text)
	default:
		return checker.Result{}, false
	}
	_, stack, _ := strings.Cut(text, "\n")
	return checker.Result{
		Name: Conduct, Verdict: checker.Violation, Applies: true, Kind: kind, Reason: strings.TrimSpace(stack),
		Violations: []checker.Found{{Kind: kind, Ops: []int{}, Summary: summary, Severity: checks.Bug}},
	}, true
}

// Misconduct is what a run says about its lock's conduct, if anything.
func Misconduct(run reports.Run) (checker.Result, bool) {
	if len(run.Checks) > 0 && run.Checks[0].Name == Conduct {
		return run.Checks[0], true
	}
	return checker.Result{}, false
}

func panicked(text string) string {
	return "the lock panicked, which would crash the application: " + panicLine(text) + "."
}

// exitLine is what an error says of a lock that ended its process.
func exitLine(text string) string {
	at := strings.Index(text, blame.ErrLockExits.Error())
	return reports.FirstLine(text[at:])
}

// panicLine is the line of a dying program that says why.
func panicLine(text string) string {
	for line := range strings.Lines(text) {
		at := strings.Index(line, "panic: ")
		if at < 0 {
			at = strings.Index(line, "panic in the simulation: ")
		}
		if at >= 0 {
			line, _, _ = strings.Cut(line[at:], " [recovered") // by sync.WaitGroup, which panics again
			return strings.TrimSpace(line)
		}
		if strings.HasPrefix(line, "fatal error:") {
			return strings.TrimSpace(line)
		}
	}
	return "no message was printed"
}
