// Package startup makes the initialization of the program's other packages cheaper. Every worker process repeats that
// initialization, and it takes longer than most runs.
//
// Go initializes packages in the order of their paths, as soon as their imports allow. So this package must import
// only what nearly all others import too. The order affects nothing but the speed.
package startup

import (
	"os"
	"runtime/debug"
)

// procVariable is where Testcontainers looks for the processes of the machine. It reads all of them, to give its
// session the same ID as other children of the same parent. holdfast does not use that ID.
const procVariable = "HOST_PROC"

var (
	gcPercent  int
	hidesProcs bool
)

func init() {
	gcPercent = debug.SetGCPercent(-1) // most of what packages allocate at first stays alive
	if _, isSet := os.LookupEnv(procVariable); !isSet {
		hidesProcs = os.Setenv(procVariable, os.DevNull) == nil
	}
}

// End restores the garbage collector and the environment, which the programs under test inherit.
func End() {
	debug.SetGCPercent(gcPercent)
	if hidesProcs {
		_ = os.Unsetenv(procVariable) // the name is valid
	}
}
