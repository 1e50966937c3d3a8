package trace

import "time"

// Refusal stands for a worker's attempts to connect to one address that the user has not named.
type Refusal struct {
	Worker int
	// Address is a host and a port, or the path of a Unix socket.
	Address     string
	First, Last time.Duration
	// Absent is true for a Unix socket that does not exist, to which the program could not connect
	// without holdfast either.
	Absent bool `json:",omitempty"`
	// Protocol names what such an address usually speaks, if holdfast does not support that.
	Protocol string `json:",omitempty"`
}
