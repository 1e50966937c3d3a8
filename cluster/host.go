package cluster

import "context"

// Host is what a client's world is to a lock that is a program of its own, in a process beside
// this one. Other locks need none: they see the world's clock, and stand still with their
// client.
type Host struct {
	// Lost ends the run: the program is gone, or cannot be played, and nothing that follows
	// says anything about a lock.
	Lost func(error)

	// The others are nil on real servers, where the program lives in real time too.

	// Step stands still while the client is paused.
	Step func()
	// Slot is a nanosecond within the microsecond for this program alone: two that wake at
	// the same instant would race.
	Slot func() int64
	// Busy says that the program computes, which takes no virtual time.
	Busy func()
	// Stacks is set in a run that looks for the source lines of commands. It registers wrote,
	// which is called whenever the client writes to a node. The program passes the call stack of
	// the client's latest writes to report.
	Stacks func(wrote func()) (report func(stack []string))
}

// Virtual says whether the world's time is not the machine's.
func (h *Host) Virtual() bool { return h != nil && h.Step != nil }

type hostKey struct{}

// WithHost gives a client's context its host.
func WithHost(ctx context.Context, h *Host) context.Context {
	return context.WithValue(ctx, hostKey{}, h)
}

// HostOf is the host of a client's context; nil where there is none.
func HostOf(ctx context.Context) *Host {
	h, _ := ctx.Value(hostKey{}).(*Host)
	return h
}

type threadKey struct{}

// WithThread returns a context for the calls of a client's thread, so that a program can make each
// call on a corresponding thread of its own. Threads are numbered from 0.
func WithThread(ctx context.Context, thread int) context.Context {
	return context.WithValue(ctx, threadKey{}, thread)
}

// ThreadOf returns the thread of a context, or 0 if it has none.
func ThreadOf(ctx context.Context) int {
	thread, _ := ctx.Value(threadKey{}).(int)
	return thread
}
