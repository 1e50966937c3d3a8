package hosted

import (
	"os"
	"syscall"
)

// standardInput waits in Go's poller. A thread that blocks in a read would keep the runtime's monitor awake.
func standardInput() *os.File {
	_ = syscall.SetNonblock(0, true) // a blocking input is only slower
	return os.NewFile(0, "stdin")
}
