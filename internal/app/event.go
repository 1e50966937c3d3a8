package app

import (
	"regexp"
	"strings"
	"time"
)

// Kind is the kind of an event: a protocol of package wire for a request, or one of these.
type Kind string

// The kinds that are no protocol.
const (
	File   Kind = "file"   // a request
	Output Kind = "output" // a line that a worker printed
	Note   Kind = "note"   // a fault, or the start or end of a worker
)

// Event is one thing that happened in a run.
type Event struct {
	At time.Duration `json:"t"`
	// Worker is counted from 1. It is 0 for what happens to Redis.
	Worker int  `json:"worker"`
	Kind   Kind `json:"kind"`
	// Request counts the worker's requests from 1. It is 0 for other events.
	Request int    `json:"request,omitempty"`
	Text    string `json:"text"`
	Reply   string `json:"reply,omitempty"`
	// Answered is when the reply arrived, or 0.
	Answered time.Duration `json:"answered,omitempty"`
	// Write is true if the request may change data, or a lock.
	Write bool `json:"write,omitempty"`
	// Line is the source line that made the request, and Thread identifies its thread or task.
	Line   string `json:"line,omitempty"`
	Thread string `json:"thread,omitempty"`

	commands [][]string
}

// Access is one command of Redis on one key, or the key's expiry.
type Access struct {
	At time.Duration
	// Event is the index of the request, or -1.
	Event    int
	Cmd, Key string
	// Tokens are the values or members in the key afterwards, by aliases.
	Tokens []string `json:",omitempty"`
	// PTTL is that of the key afterwards: -1 without an expiry, -2 if it does not exist.
	PTTL int64
	// Exclusive is true if the command sets a key only if it does not exist.
	Exclusive bool `json:",omitempty"`
	// Zero is true if the key is a count of holders, and is 0 afterwards.
	Zero bool `json:",omitempty"`
}

// variable matches what differs between workers and runs: tokens, IDs, times and counts.
var variable = regexp.MustCompile(`[\w+/=-]*\d[\w+/=.-]*|[\w+/=-]{20,}`)

// pattern returns text without its variable parts.
func pattern(text string) string { return variable.ReplaceAllString(text, "#") }

// site identifies the requests that the same code makes for the same purpose.
func (e *Event) site() string {
	words := strings.Fields(pattern(e.Text))
	if e.Kind == "redis" { // the command and its key
		words = words[:min(len(words), 2)]
	}
	return strings.Join(words, " ")
}
