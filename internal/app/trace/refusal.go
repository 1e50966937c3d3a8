package trace

import (
	"slices"
	"time"
)

// Refusal stands for a worker's attempts to connect to one address that the user has not named.
type Refusal struct {
	Worker int
	// Address is a host and a port, or the path of a Unix socket.
	Address     string
	First, Last time.Duration
	// Prompted has the times of the first further attempts that came right after a request or a reply of the worker.
	// The other attempts follow a timer, as those of a client that reconnects in the background do.
	Prompted []time.Duration `json:",omitempty"`
	// Absent is true for a Unix socket that does not exist, to which the program could not connect
	// without holdfast either.
	Absent bool `json:",omitempty"`
	// Protocol names what such an address usually speaks, if holdfast does not support that.
	Protocol string `json:",omitempty"`
	// Role is empty if the protocol does not show what the server is for. It may then only take metrics or logs.
	Role ServerRole `json:",omitempty"`
}

// ServerRole is what a program uses a server for.
type ServerRole string

const (
	Broker ServerRole = "broker"
	Store  ServerRole = "store"
)

// maxPrompted bounds [Refusal.Prompted].
const maxPrompted = 20

// Repeat adds an attempt at a time. It gets the events so far.
func (r *Refusal) Repeat(at time.Duration, events []Event) {
	const recent, atOnce = 50, 100 * time.Microsecond
	prompts := func(e Event) bool {
		isExchange := e.IsRequest() || e.Kind == Received
		return isExchange && e.Worker == r.Worker && at-e.End() <= atOnce
	}
	r.Last = at
	if len(r.Prompted) < maxPrompted && slices.ContainsFunc(events[max(len(events)-recent, 0):], prompts) {
		r.Prompted = append(r.Prompted, at)
	}
}

// Shift moves the times of all attempts.
func (r *Refusal) Shift(by time.Duration) {
	r.First, r.Last = r.First+by, r.Last+by
	for i := range r.Prompted {
		r.Prompted[i] += by
	}
}

// Attempts returns the times of the attempts that may be a part of the worker's work.
func (r *Refusal) Attempts() []time.Duration { return append([]time.Duration{r.First}, r.Prompted...) }
