package hosted

import (
	"encoding/json"
	"errors"
	"runtime"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/optional"
)

// verb is what a child is asked to do. Most verbs are methods of the lock or of a lease.
type verb int

const (
	hello verb = iota + 1
	build
	forName
	acquire
	acquireRead
	acquireWrite
	release
	extend
	extendFor
	fence
	until
	renewalErr
	closeLock
	// stuck asks for the goroutines that are in the lock's code.
	stuck
	// leak asks for those that a closed lock has left behind.
	leak

	// These are not answered by a reply with their number.

	// cancel ends the context of the call that has the same number.
	cancel
	// endClient ends [impl.Env.Context].
	endClient
	// findSender asks which goroutine has just sent a command.
	findSender
)

// request is a line to a child. Both sides are the same program, so the format has no version.
type request struct {
	Number int  `json:"n,omitzero"`
	Verb   verb `json:"v"`
	Lease  int  `json:"l,omitzero"`
	// Name is the argument of ForName, or selects its result. It is empty for the lock that was built.
	Name string `json:"name,omitzero"`
	// Timeout is the time that the call's context has left, or nil if it has no deadline.
	Timeout *time.Duration `json:"t,omitzero"`
	// IsCanceled is true if that context has been canceled already, and IsDetached if it never ends.
	IsCanceled bool `json:"canceled,omitzero"`
	IsDetached bool `json:"detached,omitzero"`
	// TTL is the argument of ExtendFor.
	TTL time.Duration `json:"ttl,omitzero"`
	Env *environment  `json:"env,omitzero"`
}

// reply is a line from a child. Without a number it reports a loss or a sender.
type reply struct {
	Number int        `json:"n,omitzero"`
	Err    *lockError `json:"err,omitzero"`
	// Lease numbers a new lease from 1. It is 0 if Acquire has returned none.
	Lease int `json:"l,omitzero"`
	// Methods and Declarations describe a new lock or lease.
	Methods      optional.Set             `json:"m,omitzero"`
	Declarations map[string]runtime.Frame `json:"declared,omitzero"`
	Permits      int                      `json:"permits,omitzero"`
	Fence        uint64                   `json:"fence,omitzero"`
	// Left is the time until the result of Until.
	Left time.Duration `json:"left,omitzero"`
	// Lost is a lease whose channel has been closed.
	Lost int `json:"lost,omitzero"`
	// Goroutines answers stuck and leak. Sender has frames as in [cluster.Host.Stacks].
	Goroutines string   `json:"goroutines,omitzero"`
	Sender     []string `json:"sender,omitzero"`

	// at is when the parent has received it.
	at time.Time
}

// marker precedes each message, because TestMain and a logger may write to the same output.
const marker = "\x00holdfast "

func encode(message any) string {
	text, _ := json.Marshal(message) // both kinds of message are always encodable
	return marker + string(text)
}

// decode reports whether a line has a message.
func decode(line string, message any) bool {
	_, text, ok := strings.Cut(line, marker)
	return ok && json.Unmarshal([]byte(text), message) == nil
}

// lockError is an error of the lock, with all that the workload concludes from it.
type lockError struct {
	Text      string
	Class     impl.Class
	IsNotHeld bool
}

// maxText keeps a message within the longest line that a child may write.
const maxText = 8 << 10

func newLockError(err error) *lockError {
	if err == nil {
		return nil
	}
	return &lockError{shorten(err.Error()), impl.Classify(err), errors.Is(err, impl.ErrNotHeld)}
}

func shorten(text string) string { return text[:min(len(text), maxText)] }

func (e *lockError) Error() string { return e.Text }

// Unwrap returns an error that [impl.Classify] puts into the same class.
func (e *lockError) Unwrap() error {
	class := &impl.Error{Code: e.Class.Code}
	switch {
	case e.IsNotHeld:
		class.Err = impl.ErrNotHeld
	case !e.Class.Definite:
		class.Err = midwayError{}
	}
	return class
}

// midwayError is a server's error after which a script may have had an effect.
type midwayError struct{}

func (midwayError) Error() string { return "ERR" }

// RedisError implements redis.Error.
func (midwayError) RedisError() {}
