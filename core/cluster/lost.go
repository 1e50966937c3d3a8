package cluster

import "errors"

// ErrLost matches every error that reports an unplanned failure of a part of the world.
var ErrLost = errors.New("a part of the world is gone")

// ErrNotSimulated is wrapped by the error of a run in which a program used a feature that the
// simulator lacks. The result of such a run is unknown.
var ErrNotSimulated = errors.New("not simulated")

// Lost reports that a part of the world failed without an injected fault: a server died, or a proxy
// stopped accepting connections. What happens to clients afterwards is no evidence about the lock.
type Lost struct {
	// What describes the failure, such as "server n1 ended by itself".
	What string
	// Err is the cause, or nil if it is unknown.
	Err error
}

// Error implements error.
func (l *Lost) Error() string {
	if l.Err == nil {
		return l.What
	}
	return l.What + ": " + l.Err.Error()
}

// Unwrap returns the cause.
func (l *Lost) Unwrap() error { return l.Err }

// Is reports whether target is [ErrLost].
func (l *Lost) Is(target error) bool { return target == ErrLost }
