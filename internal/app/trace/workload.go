package trace

import "time"

// Workload is the kind of program under test.
type Workload int

// The workloads.
const (
	// Job does its work and exits.
	Job Workload = iota
	// Endless runs until it is stopped, as a scheduler or a queue's consumer does.
	Endless
	// Service listens on a port, and works when a request command calls it.
	Service
)

// Calibration is what the runner needs to know about a program from its runs without faults.
type Calibration struct {
	Workload Workload
	// Files are the data files that the program writes outside the run's directory.
	Files []string `json:",omitempty"`
	// Constants are numbers that the program uses. They are not mistaken for an equal process ID.
	Constants []int `json:",omitempty"`
	// Pools are the keys that a repeated setup must leave alone. They may contain secrets.
	Pools []string `json:",omitempty"`
	// Began is the time from [Epoch] to the start of the first worker.
	Began time.Duration
	// SetupBegan is the same for the setup, which waits for real Redis servers.
	SetupBegan time.Duration `json:",omitempty"`
	// Duration is how long one worker alone is active.
	Duration time.Duration
	// WorksAfterResponse is true if a service's handler goes on working after it has responded.
	WorksAfterResponse bool `json:",omitempty"`
	// Silence is how long a service must make no request for a run to end. 0 means [DefaultSilence].
	Silence time.Duration `json:",omitempty"`
}
