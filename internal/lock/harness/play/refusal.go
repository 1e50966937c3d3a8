package play

import (
	"cmp"
	"errors"
	"strings"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
)

// Refusal is an error that a lock's constructor has returned, as opposed to one of starting its adapter.
type Refusal struct{ Err error }

// Error returns the text of Err.
func (r Refusal) Error() string { return r.Err.Error() }

// Unwrap returns Err.
func (r Refusal) Unwrap() error { return r.Err }

// reason returns the text for [Result.Refusal], which must not be empty.
func (r Refusal) reason() string {
	text := strings.ReplaceAll(errorText(r), "\r\n", "\n")
	return cmp.Or(strings.TrimSpace(text), "no reason given")
}

// ErrConstructorPanics marks the error that stands for a panic of a lock's constructor. That is no [Refusal], because
// nothing shows that it was intended.
var ErrConstructorPanics = errors.New("panic")

// asRefusal marks an error of building a lock if the lock has returned it.
func asRefusal(lock impl.Spec, err error) error {
	hasAdapterFailed := lock.File != "" && !errors.Is(err, impl.ErrNotOpened)
	if hasAdapterFailed || errors.Is(err, ErrConstructorPanics) {
		return err
	}
	return Refusal{err}
}

// refusedAcquires returns the first error if every acquire failed before its deadline, without a command. Some
// libraries take the TTL with each acquire, and can reject it only there.
func refusedAcquires(h *history.History) (reason string) {
	if !h.Header.Traced || len(h.Header.Unsimulated) > 0 {
		return ""
	}
	deadlines := map[int]*int64{}
	for _, e := range h.Events {
		switch op := e.Op; {
		case e.Server != nil:
			return ""
		case op == nil || op.F != history.Acquire:
		case op.Type == history.Invoke:
			deadlines[op.Acq] = op.Deadline
		default:
			deadline := deadlines[op.Acq]
			if timedOut := deadline != nil && e.T >= *deadline; timedOut || op.Type == history.OK {
				return ""
			}
			if reason == "" {
				reason = op.Error
			}
		}
	}
	return reason
}
