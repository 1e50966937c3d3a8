package blame

import (
	"fmt"
	"path"
	"runtime"
	"slices"
)

// isCallerOfClient reports whether a frame is in a lock's code, and not in its client library.
func isCallerOfClient(f runtime.Frame) bool {
	caller := frame{function: f.Function, file: f.File}
	isClient := slices.Contains(multiplexers, caller.pkg()) || slices.ContainsFunc(storeClients, caller.in)
	return caller.isLocks() && !isClient
}

// LockLine returns the innermost position of a stack in a lock's code, such as payouts.go:88. It is "" for a goroutine
// of a client library.
func LockLine(stack []runtime.Frame) string {
	if i := slices.IndexFunc(stack, isCallerOfClient); i >= 0 {
		return fmt.Sprintf("%s:%d", path.Base(stack[i].File), stack[i].Line)
	}
	return ""
}

// AwaitsServer reports whether a stack shows a lock's code that waits for a reply.
func AwaitsServer(stack []runtime.Frame) bool {
	i := slices.IndexFunc(stack, func(f runtime.Frame) bool { return IsForeign(f.Function) })
	if i < 0 {
		return false
	}
	readsSocket := slices.ContainsFunc(stack[:i], func(f runtime.Frame) bool { return f.Function == "net.(*conn).Read" })
	isMultiplexed := slices.Contains(multiplexers, frame{function: stack[i].Function}.pkg())
	return (readsSocket || isMultiplexed) && slices.ContainsFunc(stack, isCallerOfClient)
}

// Selector returns the name of a client library on a stack whose runs no seed repeats, or "".
func Selector(stack []runtime.Frame) string {
	for _, f := range stack {
		if pkg := (frame{function: f.Function}).pkg(); slices.Contains(selectors, pkg) {
			return path.Base(pkg)
		}
	}
	return ""
}
