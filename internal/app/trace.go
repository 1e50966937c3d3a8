package app

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/orders"
)

// Exit is how a worker ended.
type Exit struct {
	At time.Duration
	// Status is the exit status; Killed and Stopped workers have none.
	Status          int
	Killed, Stopped bool
	// OfServer is true if it is that of a replica, and not of its request command.
	OfServer bool `json:",omitempty"`
}

// Trace is the record of a run.
type Trace struct {
	Plan     Plan
	Events   []Event
	Accesses []Access
	// Exits has one entry per worker.
	Exits []Exit
	// Struck is the index of the request or note at which the last fault struck, or -1.
	Struck int
	// Turns are the indices of the requests that were ordered, Delays what that took, and Record their effects.
	Turns  []int          `json:",omitempty"`
	Delays []Delay        `json:",omitempty"`
	Record *orders.Record `json:",omitempty"`
	// HungUp is when a worker closed its connection during a slow call, or 0.
	HungUp time.Duration `json:",omitempty"`
	// Elected is when the servers had replaced a primary that crashed, or an outage was over, or 0.
	Elected time.Duration `json:",omitempty"`
	// Broken is the invariant's message if it does not hold, and Repeated the index of the line
	// that was printed a second time, or -1.
	Broken   string
	Repeated int
	// Verbatim is Broken with its secrets, so that redaction cannot change a verdict. It must not be reported.
	Verbatim string `json:",omitempty"`
	// Match is the text that those lines share.
	Match string
	// Matches are the first pieces of output that match --once. Only runs without a fault have them.
	Matches []Match `json:",omitempty"`
	// Unmatched is true if the workers printed nothing that they must print only once.
	Unmatched bool
	// Unreported are the workers that printed no such text, if there is no check either.
	Unreported []int `json:",omitempty"`
	// Unchecked is true if there is no invariant.
	Unchecked bool `json:",omitempty"`
	// Blind is true if the check made no request and looked at no data file.
	Blind bool
	// Worked is true if the workers did anything besides locking, and Buffered if all output that
	// the invariant saw may have come from a buffer. Both are set only in runs without a fault.
	Worked, Buffered bool
	// Began is the time from [Epoch] to the start of the first worker, and Startup what replicas then took.
	Began, Startup time.Duration
	// InProcess is true if the workers are Go functions.
	InProcess bool `json:",omitempty"`
	// Copied is true if an actor or a database was a copy. Fingerprint is set if the setting asks for it.
	Copied      bool
	Fingerprint []string `json:",omitempty"`
	// CopyPoint is the earliest [Origin.Point] at which a worker was copied, or 0.
	CopyPoint int `json:",omitempty"`
	// StaleWorkers and StaleCheck name the copies that started later than their originals.
	StaleWorkers []int `json:",omitempty"`
	StaleCheck   bool  `json:",omitempty"`
	// Stuck is true if a worker that started an hour later could not get a lock without expiry.
	Stuck bool
	// Unknown is why the run proves nothing, and Error why it could not be run.
	Unknown, Error string
	// Remarks qualify the result.
	Remarks []string
	// Files are the data files that were written outside the run's own directory.
	Files []string
	// Blocked is true if a request waited for a lock of a database.
	Blocked bool
	// HandlesSIGTERM is true if a worker had a handler for it.
	HandlesSIGTERM bool
	// Served is true if the workers are requests to a service, and Port is the first on which one listened.
	Served bool `json:",omitempty"`
	Port   int  `json:",omitempty"`
	// Slow is the reason of [Client.Slow].
	Slow string `json:",omitempty"`
	// Unattributed is true if the work of a shared replica could not be told apart by request.
	Unattributed bool `json:",omitempty"`
}

// Digest identifies everything that happened, with its times.
func (t *Trace) Digest() string {
	h := sha256.New()
	for _, e := range t.Events {
		fmt.Fprintf(h, "%d %d %s %q %q %d\n", e.At, e.Worker, e.Kind, e.Text, e.Reply, e.Answered)
	}
	fmt.Fprintln(h, t.Broken)
	return fmt.Sprintf("%x", h.Sum(nil))
}

// last returns the time of a worker's last request or output.
func (t *Trace) last(worker int) time.Duration {
	for _, e := range slices.Backward(t.Events) {
		if e.Worker == worker && e.Kind != Note {
			return max(e.At, e.Answered)
		}
	}
	return 0
}

// lastRequest returns when the workers last made a request or got a reply.
func (t *Trace) lastRequest() (last time.Duration) {
	for _, e := range t.Events {
		if e.Request > 0 {
			last = max(last, e.At, e.Answered)
		}
	}
	return last
}

// lastLines returns the end of a worker's output.
func (t *Trace) lastLines(worker int) string {
	var lines []string
	for _, e := range t.Events {
		if e.Worker == worker && e.Kind == Output && e.At >= 0 {
			lines = append(lines, e.Text)
		}
	}
	return excerpt(lines)
}

// oneLine is for the reasons of a report, of which only the first line is printed.
func oneLine(text string) string { return strings.ReplaceAll(text, "\n", " | ") }

const excerptLines = 8

// problem matches the line of a stack trace or a test runner's output that has the message.
var problem = regexp.MustCompile(`^\s*(E\s+|Exception in thread "[^"]*" |Caused by: )?[\w.$]*(Error|Exception)\b|^E\s`)

// stackFrame matches the lines of a stack trace that say nothing about the data.
var stackFrame = regexp.MustCompile(`^\s+at |^\s*[~^]+$|^Picked up |^Node\.js v|^\s*$`)

// excerpt returns the lines of an output that explain a failure.
func excerpt(lines []string) string {
	lines = slices.DeleteFunc(slices.Clone(lines), stackFrame.MatchString)
	end := len(lines)
	for i, l := range lines {
		if problem.MatchString(l) {
			end = i + 1
		}
	}
	if end > 0 && problem.MatchString(lines[end-1]) {
		lines = slices.DeleteFunc(lines[:end], func(l string) bool { return !problem.MatchString(l) })
	}
	return strings.Join(lines[max(0, len(lines)-excerptLines):], "\n")
}
