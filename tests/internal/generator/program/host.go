package program

import (
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"time"
)

// Host is the world of one thread, which has its own connection to each server.
type Host interface {
	// Send makes one request, and never retries. It returns the last value of the reply, "" for nil, or the number
	// of rows that a statement has changed.
	Send(Request) (reply string, err error)
	Sleep(time.Duration)
	Now() time.Time
	// Go starts another thread of the same process.
	Go(func(Host))
}

// ErrNoScript is the error for a script whose digest Redis does not know.
var ErrNoScript = errors.New("NOSCRIPT")

// Request has exactly one of Commands, Script, Statement and Batch.
type Request struct {
	// Commands are for Redis, and are separated by ";".
	Commands string
	// Script is run atomically by Redis. Its reply is 1 if its test holds, and otherwise 0.
	Script   Step
	ByDigest bool
	// Statement is SQL.
	Statement string
	// Batch has requests for Redis that are sent at once, in one transaction if IsAtomic is true. The reply has a line
	// for each.
	Batch    []Request
	IsAtomic bool
	// IsCall is true if Commands only stand for a call with the body $entry. The model runs them in its place.
	IsCall bool
	Vars   Vars
}

// Vars has the values of the words that begin with "$". A name that begins with "$key" is a key of Redis.
// In a script, $clock is the server's time in milliseconds, and $clockend is one lease later.
type Vars map[string]string

// Value returns the value of a variable, or else the word itself.
func (v Vars) Value(word string) string {
	if !strings.HasPrefix(word, "$") {
		return word
	}
	value, ok := v[word]
	if !ok {
		panic("program: " + word + " has no value")
	}
	return value
}

// Expand splits commands into words, and applies a function to each word.
func Expand(commands string, replace func(word string) string) (expanded [][]string) {
	for command := range strings.SplitSeq(commands, ";") {
		words := strings.Fields(command)
		for i, word := range words {
			words[i] = replace(word)
		}
		if len(words) > 0 {
			expanded = append(expanded, words)
		}
	}
	return expanded
}

// Step means "run First; if the reply to Test is as wanted, run Then". One step yields a Lua script, a transaction
// with WATCH, or separate requests.
type Step struct {
	First, Test string
	Is          Comparison
	Want        string
	// Member, if set, means that the reply is nil or a JSON document, and that this member of it is tested.
	Member string
	// Vacant, if set, is a further reply for which the test holds.
	Vacant string
	Then   string
	// Reads are the last commands of a script whose test holds. Its reply has a further line for each.
	Reads string
}

// Comparison is how a step compares a reply with [Step.Want].
type Comparison int

// The comparisons.
const (
	Equal       Comparison = iota
	Present                // the reply is not nil
	Below                  // the reply is nil, or begins with a smaller number
	Suffix                 // the reply ends with the value
	Absent                 // the reply is nil
	SortsBefore            // the reply is nil, or is text that sorts before the value
)

// Accepts reports whether the test of the step holds.
func (s Step) Accepts(reply string, vars Vars) bool {
	if s.Member != "" && reply != "" {
		reply = memberOf(reply, s.Member)
	}
	if s.Vacant != "" && reply == vars.Value(s.Vacant) {
		return true
	}
	switch want := vars.Value(s.Want); s.Is {
	case Absent:
		return reply == ""
	case SortsBefore:
		return reply < want
	case Present:
		return reply != ""
	case Below:
		return Number(reply) < Number(want)
	case Suffix:
		return strings.HasSuffix(reply, want)
	default:
		return reply == want
	}
}

func memberOf(document, name string) string {
	var members map[string]json.RawMessage
	if err := json.Unmarshal([]byte(document), &members); err != nil {
		panic("program: " + document + " is no document")
	}
	return strings.Trim(string(members[name]), `"`)
}

// Number returns the number before the first colon of a reply, or the balance in a document, or else 0.
func Number(reply string) int64 {
	digits, _, _ := strings.Cut(reply, ":")
	if rest, isDocument := strings.CutPrefix(reply, `{"balance":`); isDocument {
		digits, _, _ = strings.Cut(rest, ",")
	}
	n, _ := strconv.ParseInt(digits, 10, 64)
	return n
}

func decimal(n int64) string        { return strconv.FormatInt(n, 10) }
func millis(d time.Duration) string { return decimal(d.Milliseconds()) }

// Event is what the latest request of a thread has meant. Only the model receives events.
type Event struct {
	Kind EventKind
	// Key is the name of the lock, and Token identifies the attempt to get it.
	Key, Token string
	// After Acquired and Extended, the lease ends at Deadline, or TTL after the server has run the request.
	// If both are zero, it does not expire.
	Deadline time.Time
	TTL      time.Duration
}

// EventKind is the kind of an [Event].
type EventKind int

// The kinds of events.
const (
	Acquired EventKind = iota
	Extended           // the lock was extended, whoever had it
	Removed            // the lock was freed, whoever had it
	Warned             // the server has answered that the lock is gone
	Wrote              // the thread has sent its write
	Finished           // the thread is about to release the lock
)
