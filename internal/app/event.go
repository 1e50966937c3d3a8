package app

import (
	"regexp"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// Kind is the kind of an event: a protocol of package wire for a request, or one of these.
type Kind string

// The kinds that are no protocol.
const (
	File   Kind = "file"   // a request
	Output Kind = "output" // a line that a worker printed
	Note   Kind = "note"   // a fault, or the start or end of a worker

	Received Kind = "received" // an HTTP request that reaches a replica
	Response Kind = "response" // its Reply is the status
)

// Event is one thing that happened in a run.
type Event struct {
	At time.Duration `json:"t"`
	// Worker is counted from 1. It is 0 for what happens to Redis.
	Worker int  `json:"worker"`
	Kind   Kind `json:"kind"`
	// Request counts the worker's requests from 1, and again after a replica's startup. It is 0 for other events.
	Request int `json:"request,omitempty"`
	// Text and Reply of a request have the application's data, so that redaction cannot change
	// a verdict. They must not be reported: Shown and ShownReply are for that.
	Text       string `json:"text"`
	Reply      string `json:"reply,omitempty"`
	Shown      string `json:"shown,omitempty"`
	ShownReply string `json:"shown_reply,omitempty"`
	// Server is the one of [Deployment.Redis] that gets the request. It is empty for the default server.
	Server string `json:"server,omitempty"`
	// Answered is when the reply arrived, or 0.
	Answered time.Duration `json:"answered,omitempty"`
	// Write is true if the request is one that changes data, or a lock. MayWrite is true if it is
	// not known to be a read, which is a reason to inject a fault but no evidence for a cause.
	Write    bool `json:"write,omitempty"`
	MayWrite bool `json:"may_write,omitempty"`
	// Commits is true if it commits a transaction that an earlier request has begun.
	Commits bool `json:"commits,omitempty"`
	// Locks is true if it asks for a lock of a database, and Denied if the reply refuses that.
	Locks  bool `json:"locks,omitempty"`
	Denied bool `json:"denied,omitempty"`
	// Tables are those of an SQL request. They must not be reported.
	Tables []string `json:"tables,omitempty"`
	// Parameters and InTransaction are as in package wire. Connection is the index of the first request on the same one.
	Parameters    uint32 `json:"parameters,omitempty"`
	InTransaction bool   `json:"in_transaction,omitempty"`
	Connection    int    `json:"connection,omitempty"`
	// Parts has the commands of a short pipeline.
	Parts []Part `json:"parts,omitempty"`
	// Line is the source line that made the request, and Thread identifies its thread or task.
	Line   string `json:"line,omitempty"`
	Thread string `json:"thread,omitempty"`

	commands [][]string
	// cachedSite is set by site.
	cachedSite string
}

// Part is one command of a pipeline.
type Part struct {
	Shown, ShownReply string
	// Line is set if the program wrote each command by itself.
	Line string `json:",omitempty"`
}

// Access is one command of Redis on one key, or the key's expiry.
type Access struct {
	At time.Duration
	// Event is the index of the request, or -1.
	Event int
	// Server is as in [Event].
	Server string `json:",omitempty"`
	// Key must not be reported. Shown is the key without secrets, once the run is over.
	Cmd, Key, Shown string
	// Tokens are the values or members in the key afterwards, by aliases.
	Tokens []string `json:",omitempty"`
	// PTTL is that of the key afterwards: -1 without an expiry, -2 if it does not exist.
	PTTL int64
	// Exclusive is true if the command sets a key only if it does not exist.
	Exclusive bool `json:",omitempty"`
	// Zero is true if the key is a count of holders, and is 0 afterwards.
	Zero bool `json:",omitempty"`
}

// keyID identifies a key among those of all servers.
type keyID struct{ server, name string }

func (a Access) id() keyID { return keyID{a.Server, a.Key} }

// variable matches what differs between workers and runs: tokens, IDs, times and counts.
var variable = regexp.MustCompile(`[\w+/=-]*\d[\w+/=.-]*|[\w+/=-]{20,}`)

// pattern returns text without its variable parts.
func pattern(text string) string { return variable.ReplaceAllString(text, "#") }

var (
	// keyWord matches a word, with a number or without, unless it is too irregular to be one.
	keyWord = regexp.MustCompile(`^([A-Z]{3,}|[A-Z]?[a-z]{3,}(?:[A-Z][a-z]+)*)\d*$`)
	hexWord = regexp.MustCompile(`^[[:xdigit:]]+$`)
)

// keyPattern is pattern for a key. It keeps the words next to an ID, because only they tell the
// lock order-7-lock from the data order-7.
func keyPattern(key string) string {
	return variable.ReplaceAllStringFunc(key, func(part string) string {
		words := "#"
		for _, field := range alphanumeric.FindAllString(part, -1) {
			if m := keyWord.FindStringSubmatch(field); m != nil && !hexWord.MatchString(field) {
				words += m[1] + "#"
			}
		}
		return words
	})
}

// works reports whether a request writes, or is a statement that may. An HTTP GET may write too,
// but hardly ever does.
func (e *Event) works() bool {
	return e.Write || e.MayWrite && (e.Kind == wire.Postgres || e.Kind == wire.MySQL)
}

// textAsEval is equal for a script that is sent in full and by its digest.
func (e *Event) textAsEval() string { return strings.ReplaceAll(e.Text, "EVALSHA", "EVAL") }

// site identifies the requests that the same code makes for the same purpose.
func (e *Event) site() string {
	if e.cachedSite != "" {
		return e.cachedSite
	}
	words := strings.Fields(pattern(e.Text))
	if e.Kind == "redis" { // the command and its key
		words = words[:min(len(words), 2)]
	}
	e.cachedSite = strings.TrimSpace(strings.Join(words, " ") + " " + e.Server)
	return e.cachedSite
}
