// Package virtual runs a program that knows nothing of it in a simulator's time: its clock
// is the simulator's, it waits without waiting, and its connections lead into the simulated
// network. The folder library has the other half, in C, which is loaded into the program.
//
// One goroutine of the bubble stands for the program. While the program computes it sits
// in a system call, so that virtual time stands; while the program waits it sleeps.
//
// It knows no lock, and no protocol: lines go in and come out.
package virtual

import (
	"context"
	"net"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
)

// Program says what to start, and what it meets.
type Program struct {
	Args []string
	Dir  string
	Env  []string // beside that of this process

	// From is the same program when it had started; nil starts it anew.
	From *Original
	// Behind is by how much its clock is behind the bubble's.
	Behind time.Duration
	// Stopped is asked while the program computes for long, and ends it with an error; it may
	// be nil.
	Stopped func() error

	// Host is the client's place in its world.
	Host *cluster.Host
	// WallClock is the client's time of day; nil is the bubble's.
	WallClock func() time.Time
	// Dial connects to an address; the error is that of a connection refused.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// Seed of all its randomness, more than 0.
	Seed int64
	// Slot is the nanosecond of each microsecond at which it goes on after a sleep, so that no
	// two programs of a run do so at the same instant.
	Slot int64
	// Line is given each line of its standard output, without its end.
	Line func(string)
	// Ended is told why it ended, unless it was closed. No line follows.
	Ended func(error)

	_ struct{} // named fields only
}
