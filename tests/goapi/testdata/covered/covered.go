// Package covered has a lock that reports its errors to a server of its own.
package covered

import (
	"context"
	"errors"
	"net"

	"github.com/holdfast-io/holdfast"
)

type lock struct {
	holdfast.Lock
	address string
}

func (l lock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := l.Lock.Acquire(ctx)
	if err != nil && !errors.Is(err, holdfast.ErrNotObtained) {
		_, _ = net.Dial("tcp", l.address)
	}
	return lease, err
}
