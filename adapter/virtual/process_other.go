//go:build !linux

package virtual

import "time"

// Process is a program that runs. None does here.
type Process struct{}

// Start says why nothing starts.
func (p Program) Start() (*Process, error) {
	_, err := library()
	return nil, err
}

// Send does nothing.
func (*Process) Send(string) {}

// Close does nothing.
func (*Process) Close() {}

// Keep keeps nothing.
func (*Process) Keep(time.Time, bool) (*Original, error) { return nil, ErrUnable }

// Original is a program that has started. None does here.
type Original struct{ Obstacle string }

// Spent is always so.
func (*Original) Spent() bool { return true }

// Close does nothing.
func (*Original) Close() {}

// Awake cannot be told here.
func Awake(int) bool { return false }
