// Package protocol defines the lines of text that holdfast and an adapter exchange on the
// adapter's standard input and output. docs/lock-reference.md describes them for adapter authors.
//
// It only formats and parses: it starts no programs.
//
// # Source lines
//
// An adapter may report which code sends each Redis command. These lines are optional and have no number:
//
//   - "#stacks push", from the adapter before its answer to open, offers to report after each send.
//   - "#stacks ask", at the same place, offers to report when asked, even during a call.
//   - "#stacks on", from holdfast, starts the reports. It follows only such an offer, when a finding is replayed in the
//     simulator.
//   - "#stack?", from holdfast after "#stacks ask", means that a command was just sent.
//   - "#stack", from the adapter, has the stack of the latest send, innermost frame first. Each frame is a tab and
//     "FILE:LINE FUNCTION".
package protocol

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Version is the protocol version. An adapter reports its own in its first answer.
const Version = 1

// Verb is what an adapter is asked to do.
type Verb string

// The verbs, each with its arguments.
const (
	Hello   Verb = "hello"   // VERSION
	Open    Verb = "open"    // NAME TTL_MS ADDRESS...
	Acquire Verb = "acquire" // TIMEOUT_MS
	// AcquireRead takes a read/write lock for reading; Acquire takes it for writing.
	AcquireRead Verb = "acquire-read" // TIMEOUT_MS
	Extend      Verb = "extend"       // LEASE TTL_MS
	Release     Verb = "release"      // LEASE
	Close       Verb = "close"
)

// Acquires reports whether a successful call of the verb grants a lease.
func (v Verb) Acquires() bool { return v == Acquire || v == AcquireRead }

// Call is one line to the adapter.
type Call struct {
	Number int
	Verb   Verb
	Args   []string
	// Thread, if positive, is the adapter's thread or task that makes the call. Calls on different
	// threads overlap, and can be canceled.
	Thread int
}

// String returns the line without a trailing newline.
func (c Call) String() string {
	words := []string{strconv.Itoa(c.Number)}
	if c.Thread > 0 {
		words = append(words, "on", strconv.Itoa(c.Thread))
	}
	return strings.Join(slices.Concat(words, []string{string(c.Verb)}, c.Args), " ")
}

// Cancellation returns the line that cancels a call on a thread. Only the call is answered.
func (c Call) Cancellation() string { return "0 cancel " + strconv.Itoa(c.Number) }

// Milliseconds formats a duration as whole milliseconds, rounded up.
func Milliseconds(d time.Duration) string {
	return strconv.FormatInt((d + time.Millisecond - 1).Milliseconds(), 10)
}

// Word is the status with which an answer starts.
type Word string

// The words of answers.
const (
	OK          Word = "ok"          // it has happened
	No          Word = "no"          // it has not happened, and will not
	Unknown     Word = "unknown"     // it may have happened
	Unsupported Word = "unsupported" // the adapter does not know the verb
	Lost        Word = "lost"        // sent without a call, with the number 0
)

// Answer is one line from the adapter.
type Answer struct {
	Number int
	Word   Word
	// Lease is the adapter's own name for what was acquired, or lost.
	Lease string
	// Fence is the fencing token, if HasFence.
	Fence    uint64
	HasFence bool
	// Valid is how long the lease is valid, counted from the call, if HasValid.
	Valid    time.Duration
	HasValid bool
	// Protocol is the version that the adapter reports in its first answer.
	Protocol int
	// Text is the free-form explanation after no, unknown or unsupported.
	Text string
}

// maxValidity keeps a validity from overflowing.
const maxValidity = 365 * 24 * time.Hour

// Parse reads a line of an adapter's standard output. Lines that do not begin with a number
// and a space are the library's log output: ours is false for them. The error describes a
// malformed answer.
func Parse(line string) (a Answer, ours bool, err error) {
	line = strings.TrimSuffix(line, "\r")
	first, rest, spaced := strings.Cut(line, " ")
	if !spaced || first == "" || strings.Trim(first, "0123456789") != "" {
		return a, false, nil
	}
	if a.Number, err = strconv.Atoi(first); err != nil || strconv.Itoa(a.Number) != first {
		return a, true, fmt.Errorf("%q is not a valid call number", first)
	}
	word, text, _ := strings.Cut(rest, " ")
	a.Word = Word(word)
	if (a.Word == Lost) != (a.Number == 0) {
		return a, true, fmt.Errorf("lost must have the number 0, and no other answer may: %q", line)
	}
	switch a.Word {
	case OK:
		return a, true, a.fields(text)
	case No, Unknown, Unsupported:
		a.Text = text
		return a, true, nil
	case Lost:
		if text == "" || strings.Contains(text, " ") {
			return a, true, fmt.Errorf("lost takes exactly one lease name: %q", line)
		}
		a.Lease = text
		return a, true, nil
	}
	return a, true, fmt.Errorf("an answer is ok, no, unknown or unsupported, not %q", word)
}

// fields parses the fields after ok, such as fence=7. Each may appear once.
func (a *Answer) fields(text string) error {
	seen := map[string]bool{}
	for field := range strings.FieldsSeq(text) {
		name, value, _ := strings.Cut(field, "=")
		if seen[name] {
			return fmt.Errorf("%s appears twice", name)
		}
		seen[name] = true
		var err error
		switch name {
		case "lease":
			a.Lease = value
			if value == "" {
				err = fmt.Errorf("lease= needs a name")
			}
		case "fence":
			a.HasFence = true
			a.Fence, err = strconv.ParseUint(value, 10, 64)
		case "valid":
			a.HasValid = true
			a.Valid, err = span(value)
		case "protocol":
			a.Protocol, err = strconv.Atoi(value)
		default:
			err = fmt.Errorf("the fields after ok are lease=, fence=, valid= and protocol=, not %q", field)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
	}
	return nil
}

// span parses milliseconds. They may be negative, since a lease can expire before the answer is sent.
func span(value string) (time.Duration, error) {
	ms, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("expected whole milliseconds, counted from the call")
	}
	if most := maxValidity.Milliseconds(); ms > most || ms < -most {
		return 0, fmt.Errorf("more than a year; expected milliseconds counted from the call, not a timestamp")
	}
	return time.Duration(ms) * time.Millisecond, nil
}

// AnsweredWithin reports whether any part of line looks like an answer to the call.
func (c Call) AnsweredWithin(line string) bool {
	return slices.ContainsFunc([]Word{OK, No, Unknown}, func(w Word) bool {
		return strings.Contains(line+" ", fmt.Sprintf("%d %s ", c.Number, w))
	})
}

// Answers returns an error if a is not a valid answer to the call.
func (c Call) Answers(a Answer) error {
	switch {
	case a.Number != c.Number:
		return fmt.Errorf("it answered call %d, but the pending call is %q", a.Number, c)
	case c.Verb == Hello && (a.Word != OK || a.Protocol == 0):
		return fmt.Errorf("the answer to hello must be ok protocol=%d", Version)
	case c.Verb == Hello && a.Protocol != Version:
		return fmt.Errorf("it uses protocol %d, but this holdfast uses %d", a.Protocol, Version)
	case c.Verb.Acquires() && a.Word == OK && a.Lease == "":
		return fmt.Errorf("a successful acquire must name the lease, as in: %d ok lease=1", c.Number)
	}
	return nil
}
