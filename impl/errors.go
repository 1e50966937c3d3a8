package impl

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"
)

// Code identifies an error class. It appears in the error's text so that users can search for
// it.
type Code string

// The error codes that a lock can return. [Classify] reports which of them are definite.
const (
	CodeNotObtained   Code = "LOCK_TIMEOUT"
	CodeNotHeld       Code = "UNLOCK_FAILED"
	CodeUnreachable   Code = "REDIS_CONNECTION"
	CodeUnknown       Code = "UNKNOWN_OUTCOME"
	CodeQuorum        Code = "QUORUM_NOT_REACHED"
	CodeClockDrift    Code = "CLOCK_DRIFT"
	CodeRenewalFailed Code = "WATCHDOG_RENEWAL_FAILED"
	CodeScript        Code = "LUA_SCRIPT"
	CodeOOM           Code = "OOM"
	CodeUnclassified  Code = "UNCLASSIFIED"
)

// Sentinel errors for errors.Is. Every lock error wraps one of them.
var (
	// ErrNotObtained means that another client holds the lock and the call had no lasting effect.
	// It is definite.
	ErrNotObtained = &Error{Code: CodeNotObtained, Detail: "the lock is held by somebody else"}
	// ErrNotHeld means that a release or extend found the lease already gone. It is definite.
	ErrNotHeld = &Error{Code: CodeNotHeld, Detail: "this acquisition does not hold the lock"}
	// ErrUnreachable means that the lock knows that no request was sent. It is definite.
	ErrUnreachable = &Error{Code: CodeUnreachable, Detail: "the node cannot be reached"}
	// ErrUnknownOutcome means that the request may or may not have taken effect.
	ErrUnknownOutcome = &Error{Code: CodeUnknown, Detail: "the request may have taken effect"}
	// ErrQuorum means that the lock got fewer votes than the quorum and released them on every
	// node that it could reach. It is definite.
	ErrQuorum = &Error{Code: CodeQuorum, Detail: "too few nodes voted yes"}
	// ErrValidityUsedUp means that the lock got enough votes, but collecting them took longer than
	// the TTL. It is definite: the lock released the votes.
	ErrValidityUsedUp = &Error{Code: CodeClockDrift, Detail: "the validity was used up before acquire returned"}
	// ErrRenewalFailed means that a background renewal was rejected or failed, and that there will
	// be no further renewals. [SelfRenewing] reports it.
	ErrRenewalFailed = &Error{Code: CodeRenewalFailed, Detail: "the lease was not lengthened"}
	// ErrScript means that the server replied with an error. It is definite, unless the Redis
	// error may have occurred partway through a script or transaction, whose earlier commands have
	// taken effect.
	ErrScript = &Error{Code: CodeScript, Detail: "a script failed on the server"}
	// ErrOOM means that the server rejects writes because it is out of memory. It is definite.
	ErrOOM = &Error{Code: CodeOOM, Detail: "the server refuses writes"}
)

// ErrUnanswered is wrapped by an error when the caller stopped waiting for a library call that
// cannot be canceled. Commands that the library sends afterwards still belong to that call.
var ErrUnanswered = errors.New("it has not answered")

// ErrNotOpened is wrapped by the error of an adapter that is running, but whose library has rejected the lock.
var ErrNotOpened = errors.New("it failed to open the lock")

// ErrNoLease is reported when Acquire returns neither a lease nor an error.
var ErrNoLease = errors.New("the lock's Acquire returned neither a lease nor an error: return ErrNotObtained where it is taken")

// Error is an error returned by a lock, with the node and key that it concerns.
type Error struct {
	Code   Code
	Detail string
	Op     string // acquire, release, extend, renew
	Node   string
	Key    string
	Err    error // the cause, if any
}

// Error returns the code, the location and the cause on one line.
func (e *Error) Error() string {
	var b strings.Builder
	b.Grow(64) // enough for a refusal
	b.WriteString(string(e.Code))
	if e.Op != "" {
		b.WriteString(": " + e.Op)
	}
	if e.Key != "" {
		b.WriteString(" " + e.Key)
	}
	if e.Node != "" {
		b.WriteString(" on " + e.Node)
	}
	if e.Detail != "" {
		b.WriteString(": " + e.Detail)
	}
	if e.Err != nil {
		fmt.Fprintf(&b, ": %v", e.Err)
	}
	return b.String()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Is reports whether the target has the same code, so that an error matches its sentinel.
func (e *Error) Is(target error) bool {
	t, ok := errors.AsType[*Error](target)
	return ok && t.Code == e.Code
}

// With returns a copy of a sentinel with the location and cause filled in.
func (e *Error) With(op, node, key string, cause error) *Error {
	c := *e
	c.Op, c.Node, c.Key, c.Err = op, node, key, cause
	return &c
}

// Class is what the harness may conclude from an error.
type Class struct {
	Code Code
	// Definite means that the operation did not take effect. Otherwise it may have, and the
	// history records it as info.
	Definite bool
}

// table is the only definition of which errors are definite.
var table = map[Code]bool{
	CodeNotObtained:   true,
	CodeNotHeld:       true,
	CodeUnreachable:   true,
	CodeQuorum:        true,
	CodeClockDrift:    true,
	CodeScript:        true,
	CodeOOM:           true,
	CodeRenewalFailed: false,
	CodeUnknown:       false,
	CodeUnclassified:  false,
}

// Classify returns the class of any error. An error that does not wrap an [Error] is
// unclassified and indefinite, which is always a safe assumption.
func Classify(err error) Class {
	if e, ok := errors.AsType[*Error](err); ok {
		return Class{Code: e.Code, Definite: table[e.Code] && !(e.Code == CodeScript && mayHaveRun(e.Err))}
	}
	return Class{Code: CodeUnclassified, Definite: false}
}

// refusals are the error replies that a server sends before it executes anything. A script cannot
// cause them after a write, because Redis then lets it finish whatever the server's state.
// Source: processCommand, scriptVerifyWriteCommandAllow and scriptVerifyOOM in Redis 7.
var refusals = []string{
	"NOSCRIPT", "BUSY ", "MISCONF", "OOM", "NOAUTH", "EXECABORT", "CROSSSLOT",
	"NOPERM this user", "NOPERM User", "NOPERM No permissions", "unknown command", "Error compiling",
}

// mayHaveRun reports whether an error reply may follow a partial execution: a script stops at its
// first error without a rollback, and a transaction continues past it.
//
//	redis.call('set', KEYS[1], ARGV[1])     -- this has happened
//	redis.call('incr', KEYS[1])             -- ERR value is not an integer
func mayHaveRun(cause error) bool {
	var reply redis.Error
	return errors.As(cause, &reply) && !begins(reply, refusals)
}

// begins reports whether an error reply starts with one of the prefixes.
func begins(reply redis.Error, beginnings []string) bool {
	msg := strings.TrimPrefix(reply.Error(), "ERR ")
	return slices.ContainsFunc(beginnings, func(b string) bool { return strings.HasPrefix(msg, b) })
}

// FromRedis classifies an error returned by go-redis. An error reply is definite if it means
// that the server executed nothing. It is not definite if a script or transaction may have
// been partly executed, or if go-redis retries on it automatically: a LOADING or READONLY
// error ends a series of up to four requests, and an earlier one may have been applied:
//
//	t=0    SET NX is applied, and the node crashes before it replies
//	t=10ms go-redis reconnects: the node is back and replies LOADING
//	t=1s   the last retry also gets LOADING: the caller sees an error
//	       reply, but the key exists
//
// The same can precede any other error reply, but only if a broken connection and that error
// occur within one call. A lock that must be exact disables go-redis's retries and does its
// own, as impl/reference does.
//
// Everything else (timeouts, broken connections, refused dials, a canceled context) is an
// unknown outcome for the same reason: a refused dial may be the retry of a request whose
// reply was lost. FromRedis returns nil for a nil error.
func FromRedis(op, node, key string, err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return ErrUnknownOutcome.With(op, node, key, err)
	}
	var reply redis.Error
	if !errors.As(err, &reply) || errors.Is(err, redis.Nil) {
		return ErrUnknownOutcome.With(op, node, key, err)
	}
	switch {
	case begins(reply, retriedReplies):
		return ErrUnknownOutcome.With(op, node, key, err)
	case begins(reply, []string{"OOM"}):
		return ErrOOM.With(op, node, key, err)
	}
	return ErrScript.With(op, node, key, err)
}

// retriedReplies are the error replies after which go-redis v9 sends the
// command again. Source: shouldRetry in its error.go; MOVED and ASK are followed
// by its client for a Redis Cluster, in the same count.
var retriedReplies = []string{
	"MOVED", "ASK",
	"LOADING", "READONLY", "MASTERDOWN", "CLUSTERDOWN", "TRYAGAIN", "NOREPLICAS", "max number of clients",
}
