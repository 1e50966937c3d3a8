//go:build !linux

package database

import (
	"context"
	"errors"
	"time"
)

var errPlatform = errors.New("a database runs in virtual time only on Linux")

// Server is a server on a copy of a template. There is none on this platform.
type Server struct{}

// NewTemplate always fails on this platform.
func NewTemplate(Installation, string, []string) (*Template, func() error, error) {
	return nil, nil, errPlatform
}

// Initialize always fails on this platform.
func (*Template) Initialize(context.Context) ([]string, error) { return nil, errPlatform }

// NewServer always fails on this platform.
func (*Template) NewServer(uint64) (*Server, error) { return nil, errPlatform }

// IsStarted is false on this platform.
func (*Server) IsStarted() bool { return false }

// Reset always fails on this platform.
func (*Server) Reset(context.Context, time.Time) error { return errPlatform }

// Save always fails on this platform.
func (*Server) Save(context.Context) (*Template, []string, error) { return nil, nil, errPlatform }

// Close does nothing.
func (*Server) Close() error { return nil }
