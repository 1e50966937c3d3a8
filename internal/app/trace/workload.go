package trace

import "time"

// Role is how a program gets its work.
type Role int

// The roles.
const (
	// Job does its work and exits.
	Job Role = iota
	// Endless runs until it is stopped, as a scheduler or a queue's consumer does.
	Endless
	// Service listens on a port, and works when it is called.
	Service
)

// Workload has the role of each program under test, by the program's name. The zero value stands for one job.
type Workload map[string]Role

// RoleOf returns the role of a program. An only program needs no name, and among several, a program that has not been
// seen to end is [Endless].
func (w Workload) RoleOf(program string) Role {
	for name, role := range w {
		if name == program || !w.IsPipeline() {
			return role
		}
	}
	if len(w) == 0 {
		return Job
	}
	return Endless
}

// Has reports whether any program has a role.
func (w Workload) Has(role Role) bool {
	for _, other := range w {
		if other == role {
			return true
		}
	}
	return len(w) == 0 && role == Job
}

// IsPipeline reports whether work may pass from one program to another, so that no single worker shows all of it.
func (w Workload) IsPipeline() bool { return len(w) > 1 }

// Loops reports whether a run goes on until its stop, because some worker may always find further work. The workers
// then use up the work that the setup has provided.
func (w Workload) Loops() bool { return w.IsPipeline() || w.Has(Endless) }

// Ends reports whether a run ends by itself.
func (w Workload) Ends() bool { return !w.Loops() }

// Serves reports whether a worker is a request command together with a replica's work on that request.
func (w Workload) Serves() bool { return w.Ends() && w.Has(Service) }

// KeepsRunning reports whether the workers of a program go on after their work. Equal requests then recur, and many
// of them find nothing to do or come from a framework. Any other worker is stuck if it keeps running.
func (w Workload) KeepsRunning(program string) bool { return w.Loops() && w.RoleOf(program) != Job }

// Calibration is what the runner needs to know about a program from its runs without faults.
type Calibration struct {
	Workload Workload
	// Idle are the programs that were seen to do nothing. They run only in a plan that names them.
	Idle []string `json:",omitempty"`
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
	// BusyWaits are those of the first run that has had any.
	BusyWaits []BusyWait `json:",omitempty"`
}

// BusyWait is a thread's first long wait without sleeping, in which it has polled the clock.
type BusyWait struct {
	// Host is the name of the replica, and ID stands for the thread and the time.
	Host   string
	ID     int64
	Length time.Duration
}

// Network is what a run finds out about the program's connections only when it is too late. The run is then repeated.
type Network struct {
	// RequiresTLS is true if a client of a database does not connect without TLS.
	RequiresTLS bool `json:",omitempty"`
	// RequiresBinding is true if such a client also requires channel binding.
	RequiresBinding bool `json:",omitempty"`
	// OwnPorts are ports at which the application calls itself before it listens. No stub answers there.
	OwnPorts []int `json:",omitempty"`
	// WebServers are addresses whose HTTP clients are silent at first, as if they waited for a mail server.
	WebServers []string `json:",omitempty"`
	// CheckCalls is true if the check calls the service.
	CheckCalls bool `json:",omitempty"`
	// ServerPrograms are those of several programs that listen, if the preparation or the check needs them. With a
	// preparation they start first, and Lead is how much later the other programs do.
	ServerPrograms []string      `json:",omitempty"`
	Lead           time.Duration `json:",omitempty"`
}
