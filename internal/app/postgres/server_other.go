//go:build !linux

package postgres

import (
	"context"
	"errors"
	"time"
)

var errPlatform = errors.New("PostgreSQL runs in virtual time only on Linux")

// Server is a server on a copy of a template. There is none on this platform.
type Server struct{}

// NewTemplate always fails on this platform.
func NewTemplate(Installation, string) (*Template, func() error, error) {
	return nil, nil, errPlatform
}

// Initialize always fails on this platform.
func (*Template) Initialize(context.Context) error { return errPlatform }

// NewServer always fails on this platform.
func (*Template) NewServer(uint64) (*Server, error) { return nil, errPlatform }

// IsStarted is false on this platform.
func (*Server) IsStarted() bool { return false }

// Reset always fails on this platform.
func (*Server) Reset(context.Context, time.Time) error { return errPlatform }

// Exec always fails on this platform.
func (*Server) Exec(context.Context, string) error { return errPlatform }

// AdoptSettings always fails on this platform.
func (*Server) AdoptSettings(context.Context) (string, error) { return "", errPlatform }

// Save always fails on this platform.
func (*Server) Save(context.Context) (*Template, error) { return nil, errPlatform }

// Close does nothing.
func (*Server) Close() error { return nil }
