package ahead

import "time"

// LogVariable is the environment variable that names a file for the [Entry] of each batch.
const LogVariable = "HOLDFAST_JOB_LOG"

// Entry describes a batch that has run. The entries of a search show which of its jobs could run in parallel.
type Entry struct {
	// Planning is the time that the search has taken for itself since the previous batch.
	Planning time.Duration
	Jobs     []LoggedJob
	// Next has the keys of [Batch.Next], and WarmsUp is true if there is a [Batch.WarmUp].
	Next        []string
	WarmsUp     bool
	IsExclusive bool
}

// LoggedJob is a job that the search has asked for.
type LoggedJob struct {
	Key, Plan string
	// IsCalm is true if the plan has no fault and no order, and IsCopied if the run has used an original.
	IsCalm, IsCopied bool
	// Took is the real time of the run.
	Took time.Duration
}
