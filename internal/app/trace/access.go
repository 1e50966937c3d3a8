package trace

import (
	"cmp"
	"strings"
	"time"
	"unicode/utf8"
)

// Key names a key of Redis, or a lock in a database. The zero value stands for no key.
type Key struct {
	// Name may contain secrets, and must not be reported.
	Name     string
	Database int `json:",omitempty"`
	// Field identifies a field with a TTL, which counts as a key of its own. Name is then that of its hash.
	Field Hash `json:",omitempty"`
	// Pattern is equal for keys that differ only in an ID. It must not be reported either.
	Pattern string `json:",omitempty"`
	// Dated is true if the name contains the time of day or the date.
	Dated bool `json:",omitempty"`
	// Shown is the key without secrets.
	Shown string
}

// Escape returns a name as a trace has it. A trace is sent and stored as JSON, which would make all
// bytes that are not UTF-8 equal, so each such byte becomes a character of Unicode's private use area.
func Escape(name string) string {
	const privateUse = 0xF700
	if utf8.ValidString(name) {
		return name
	}
	var escaped strings.Builder
	for name != "" {
		r, size := utf8.DecodeRuneInString(name)
		if r == utf8.RuneError && size == 1 {
			r = privateUse + rune(name[0])
		}
		escaped.WriteRune(r)
		name = name[size:]
	}
	return escaped.String()
}

// IsZero reports whether k stands for no key.
func (k Key) IsZero() bool { return k == Key{} }

// String returns the key for a report.
func (k Key) String() string { return cmp.Or(k.Shown, "the lock") }

// Location identifies a key among the keys of all servers.
type Location struct {
	// Server is as in [Event].
	Server string `json:",omitempty"`
	Key    Key
}

// The special values of [Access.PTTL].
const (
	Persistent = -1 // the key has no expiry
	Missing    = -2 // the key does not exist
)

// Access is one command of Redis on one key, or the key's expiry or loss.
type Access struct {
	At time.Duration
	// Event is the index of the worker's request, or -1.
	Event int
	Verb  Verb `json:",omitempty"`
	Location
	// Tokens identify the key's value or members after the access. They are aliases, not the real data.
	Tokens []string `json:",omitempty"`
	// Fields identify the fields of a hash that the command names. Without any, it may use the whole key.
	Fields []Hash `json:",omitempty"`
	// ScriptFields identify the fields that a script has named in its commands. Only a simulated server reports them.
	ScriptFields []Hash `json:",omitempty"`
	// PTTL is the key's remaining time in milliseconds afterwards, or [Persistent] or [Missing].
	PTTL int64
	// Changed is true if the command has changed the values or scores in a small key.
	Changed bool `json:",omitempty"`
	// State covers the values in a small key after such a change, without their tokens, times and counts above 0.
	State Hash `json:",omitempty"`
	// Time is the latest time of day that the command has stored in a small key, in Unix milliseconds, or 0.
	Time int64 `json:",omitempty"`
	// Exclusive is true if the command sets a key only if it does not exist.
	Exclusive bool `json:",omitempty"`
	// Zero is true if the key is a counter that is 0 afterwards.
	Zero bool `json:",omitempty"`
}

// ByWorker reports whether a worker's request has caused the access.
func (a *Access) ByWorker() bool { return a.Event >= 0 }

// IsConditional reports whether the command writes only if it finds the key absent, or with a certain value.
func (a *Access) IsConditional() bool { return a.Exclusive || a.Verb.Has(Compare) }

// Exists reports whether the key exists afterwards.
func (a *Access) Exists() bool { return a.PTTL != Missing }

// Deadline returns when the key will expire. It is valid only if the key has a TTL.
func (a *Access) Deadline() time.Duration { return a.At + time.Duration(a.PTTL)*time.Millisecond }
