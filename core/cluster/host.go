package cluster

import "context"

// Host connects a lock that runs as a separate program to its client's world. In-process locks do not
// need one: they see the world's clock and pause with their client.
type Host struct {
	// Lost aborts the run because the program has exited or cannot be run. Later events are no evidence
	// about the lock.
	Lost func(error)

	// The remaining fields are nil on real servers, where the program also runs in real time.

	// Step blocks while the client is paused.
	Step func()
	// Slot returns a nanosecond offset within the microsecond that is unique to this program, because
	// two programs that woke at the same instant would race.
	Slot func() int64
	// Busy signals that the program is computing, which takes no virtual time.
	Busy func()
	// Stacks is set in a run that looks for the source lines of commands. It registers wrote,
	// which is called whenever the client writes to a node. The program passes the call stack of
	// the client's latest writes to report.
	Stacks func(wrote func()) (report func(stack []string))
	// HasProcesses is set in a run in which a Go lock must build its objects in processes of their own.
	HasProcesses bool
	// Adopt makes the run responsible for such a process.
	Adopt func(Child)
}

// Child is the process of a Go lock's object. It outlives the object, so that the run can examine it at its end.
type Child interface {
	// Stuck returns the stacks of the goroutines that are in the lock's code.
	Stuck() string
	// Leak describes goroutines that the closed lock has left behind, or returns "".
	Leak() string
	Kill()
}

// OutsideRun returns the host of a program that is started in virtual time before any run. Its calls return any error.
func OutsideRun() *Host {
	return &Host{Step: func() {}, Slot: func() int64 { return 999 }, Busy: func() {}, Lost: func(error) {}}
}

// Virtual reports whether the world runs in virtual time.
func (h *Host) Virtual() bool { return h != nil && h.Step != nil }

type hostKey struct{}

// WithHost returns a client's context with h attached.
func WithHost(ctx context.Context, h *Host) context.Context {
	return context.WithValue(ctx, hostKey{}, h)
}

// HostOf returns the host of a client's context, or nil if it has none.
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
