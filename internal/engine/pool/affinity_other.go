//go:build !linux

package pool

// pinned calls start. Only Linux can pin a process to a CPU.
func pinned(start func()) (unpin func()) {
	start()
	return func() {}
}
