//go:build !linux

package virtual

import (
	"net"
	"syscall"
	"time"
)

// Process is a running program. There is none on this platform.
type Process struct{}

// Available always fails on this platform.
func Available() error { return errPlatform() }

// Start always fails on this platform.
func (p Program) Start() (*Process, error) {
	return nil, errPlatform()
}

// Send does nothing.
func (*Process) Send(string) {}

// Close does nothing.
func (*Process) Close() {}

// Keep always fails on this platform.
func (*Process) Keep(time.Time, bool) (*Original, error) { return nil, ErrUnable }

// Original always fails on this platform.
func (*Process) Original() (*Original, error) { return nil, ErrUnable }

// Accept reports false.
func (*Process) Accept(int, net.Conn) bool { return false }

// EndStartup does nothing.
func (*Process) EndStartup() {}

// Signal does nothing.
func (*Process) Signal(syscall.Signal) {}

// Catches reports false.
func (*Process) Catches(syscall.Signal) bool { return false }

// ProcessIDs returns nil.
func (*Process) ProcessIDs() []int { return nil }

// Original is a started program that is suspended. There is none on this platform.
type Original struct {
	Obstacle  string
	Point     int
	ReadClock bool
	CPU       time.Duration
}

// Unstarted returns an original that no run can use.
func Unstarted() *Original { return &Original{} }

// ProcessID returns 0.
func (*Original) ProcessID() int { return 0 }

// Spent reports true.
func (*Original) Spent() bool { return true }

// Close does nothing.
func (*Original) Close() {}

// Awake always reports false on this platform.
func Awake(int) bool { return false }

// IsGuest reports false.
func (*Program) IsGuest() bool { return false }
