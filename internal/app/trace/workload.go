package trace

import "time"

// Workload is the kind of program under test. The stages ask for its traits, and do not compare it with a name.
type Workload int

// The workloads.
const (
	// Job does its work and exits.
	Job Workload = iota
	// Endless runs until it is stopped, as a scheduler or a queue's consumer does.
	Endless
	// Service listens on a port, and works when a request command calls it.
	Service
	// Mixed is several programs, each of which may be of any of the other kinds.
	Mixed
)

// workloads has the traits of each workload. The methods of the same names define them.
var workloads = [...]struct{ ends, loops, serves, isMixed bool }{
	Job:     {ends: true},
	Endless: {loops: true},
	Service: {ends: true, serves: true},
	Mixed:   {loops: true, isMixed: true},
}

// Ends reports whether a worker ends by itself, so that a worker which keeps running is stuck.
func (w Workload) Ends() bool { return workloads[w].ends }

// Loops reports whether a worker looks for work again and again. Equal requests then recur, many of them find
// nothing to do or come from a framework, and the workers use up the work that the setup has provided.
func (w Workload) Loops() bool { return workloads[w].loops }

// Serves reports whether a worker is a request command together with a replica's work on that request.
func (w Workload) Serves() bool { return workloads[w].serves }

// IsMixed reports whether the workers are replicas of different programs.
func (w Workload) IsMixed() bool { return workloads[w].isMixed }

// Calibration is what the runner needs to know about a program from its runs without faults.
type Calibration struct {
	Workload Workload
	// Jobs are those of several programs that exit when they have done their work.
	Jobs []string `json:",omitempty"`
	// Files are the data files that the program writes outside the run's directory.
	Files []string `json:",omitempty"`
	Network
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

// Network is what a run finds out about the program's connections only when it is too late. The run is then repeated.
type Network struct {
	// RequiresTLS is true if a client of PostgreSQL does not connect without TLS.
	RequiresTLS bool `json:",omitempty"`
	// OwnPorts are ports at which the application calls itself before it listens. No stub answers there.
	OwnPorts []int `json:",omitempty"`
}
