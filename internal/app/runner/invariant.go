package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// outputFile is the file in the run's directory in which the check finds what the workers printed.
// responsesFile has only what the request commands of a service printed.
const outputFile, responsesFile = "output", "responses"

// checkInvariant sets Broken, and what the run shows about the invariant itself.
func (r *run) checkInvariant() error {
	r.checkOnce()
	if r.IsBroken() || r.app.Check == nil || r.isUnknown() {
		return nil
	}
	if err := r.writeOutput(); err != nil || r.isUnknown() {
		return err
	}
	check, firstAccess, ok := r.runCheck()
	if !ok {
		return nil
	}
	if err := r.judgeCheck(check, firstAccess); err != nil {
		return err
	}
	check.client.mark(strings.Join(check.output, "\n"))
	return nil
}

// judgeCheck records the verdict of the check. firstAccess is the index of the check's first access.
func (r *run) judgeCheck(check commandResult, firstAccess int) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Nothing shows which variables a Go function reads. If it makes no request, they may reflect any data.
	_, isFunction := r.app.Check.(Func)
	readsVariables := isFunction && check.client.Requests() == 0
	r.Blind = !readsVariables && check.client.Requests() == 0 && !check.examined
	r.readOutput, r.read = check.readOutput, check.read
	r.read.everything = r.read.everything || readsVariables
	r.read.keys = map[trace.Location]bool{}
	for _, a := range r.Accesses[firstAccess:] {
		if !a.Verb.Has(trace.Expired) {
			r.read.keys[a.Location] = true
		}
	}

	status, message, verbatim := check.status, format.Excerpt(check.output), format.Excerpt(check.verbatim)
	switch {
	case r.Unknown != "" || status == 0:
	case couldNotRun(status, verbatim):
		return fmt.Errorf("the check could not run (exit status %d): %s", status, format.OneLine(message))
	case wasKilled(status, verbatim):
		reason := fmt.Sprintf("the check was killed by signal %d (exit status %d), so it judged nothing",
			status-signalStatus, status)
		r.Unknown = strings.TrimSuffix(reason+": "+format.OneLine(message), ": ")
	case message == "":
		r.Broken = fmt.Sprintf("the check exits with status %d", status)
	default:
		r.Broken, r.verbatim = message, verbatim
	}
	return nil
}

// brokenCheck matches the output of a check that failed before it could judge anything.
var brokenCheck = regexp.MustCompile(
	`(?m)^[\w.]*(ModuleNotFound|Import|Syntax|Indentation|Name|Reference|NoClassDefFound)Error\b|` +
		`Cannot find module|can't open file|Could not find or load main class`)

func couldNotRun(status int, output string) bool {
	const notExecutable, notFound = 126, 127
	return status == notExecutable || status == notFound || brokenCheck.MatchString(output)
}

// signalStatus is what a shell adds to the number of the signal that has ended a command.
const signalStatus = 128

// wasKilled reports whether a signal has ended a check before its verdict. An assertion in C
// gives its verdict with SIGABRT.
func wasKilled(status int, output string) bool {
	const sigabrt, lastSignal = 6, 31
	signal := status - signalStatus
	isAssertion := signal == sigabrt && strings.Contains(output, "Assertion")
	return signal >= 1 && signal <= lastSignal && !isAssertion
}

// writeOutput writes the files in which the check finds what the workers printed.
func (r *run) writeOutput() error {
	if r.app.Dir == "" {
		return nil
	}
	lines := r.printedLines()
	if err := r.writeLines(outputFile, lines); err != nil || len(r.app.Requests) == 0 {
		return err
	}
	isOfReplica := func(l printedLine) bool { return l.client.isWorker() }
	return r.writeLines(responsesFile, slices.DeleteFunc(slices.Clone(lines), isOfReplica))
}

func (r *run) writeLines(name string, lines []printedLine) error {
	path := filepath.Join(r.app.Dir, name)
	if _, err := os.Lstat(path); err == nil {
		r.setUnknown("the setup or the program has created $HOLDFAST_DIR/" + name +
			", where the check finds what the workers printed. Use another name")
		return nil
	}
	var output strings.Builder
	for _, l := range lines {
		output.WriteString(l.text + "\n")
	}
	return os.WriteFile(path, []byte(output.String()), 0o600)
}

// noteVisibility records what the invariant can see of the workers' work.
func (r *run) noteVisibility() {
	r.mu.Lock()
	defer r.mu.Unlock()
	seesFiles := r.read.files || r.read.everything
	r.Visible = r.InProcess || (seesFiles && r.data != r.startingData)
	if r.setting.Serves() {
		return
	}
	seen := map[int]bool{}
	for _, l := range r.printed {
		if worker := l.client.Worker; !seen[worker] && r.isJudged(l) {
			seen[worker] = true
			r.FirstSeen = append(r.FirstSeen, trace.SeenLine{Worker: worker, At: l.at})
		}
	}
}

// isJudged reports whether the invariant sees a line.
func (r *run) isJudged(l printedLine) bool { return r.readOutput || len(r.matchesIn(l)) > 0 }
