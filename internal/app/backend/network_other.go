//go:build !linux

package backend

import (
	"context"
	"net"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/world/database"
)

// Network reaches no server on this platform, where no program runs in virtual time.
type Network struct{}

// NewNetwork returns an empty network.
func NewNetwork(context.Context, []Server, Monitor) *Network { return &Network{} }

// Manage does nothing.
func (*Network) Manage(*database.Server) {}

// Dial knows no address.
func (*Network) Dial(string) (net.Conn, string, error) { return nil, "", nil }

// Finish does nothing.
func (*Network) Finish() (blocked bool, assumed, err error) { return false, nil, nil }

// ReviewClock does nothing.
func (*Network) ReviewClock(bool) (isVirtual, hasChanged bool, obstacle error) {
	return false, false, nil
}

// Schemas knows no database.
func (*Network) Schemas() (clock *trace.RealClock, rewritten []string) { return nil, nil }

// StopClock does nothing.
func (*Network) StopClock(time.Duration) {}

// Close does nothing.
func (*Network) Close() {}
