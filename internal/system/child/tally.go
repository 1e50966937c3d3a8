package child

import "sync/atomic"

// The costly steps that this process has made. Unlike times, they do not depend on the machine, so a test can limit
// them.
var (
	// HandOvers counts the turns that the processes of an application get in virtual time.
	HandOvers atomic.Int64
	// Starts counts the programs of an application that start from scratch, and not as a copy.
	Starts atomic.Int64
)
