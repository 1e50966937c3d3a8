package simulator

import (
	"context"
	"errors"

	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/internal/system/outside"
	"github.com/holdfast-io/holdfast/resource/value"
)

// storeProxy runs a store's calls outside the bubble, because database drivers need real deadlines and connections.
type storeProxy struct {
	store  play.Store
	caller *outside.Caller
}

// errRunOver is returned to clients that are still running in an abandoned bubble.
var errRunOver = errors.New("the run is over")

// newStoreProxy starts a proxy for s. It must be called outside the bubble.
func newStoreProxy(s play.Store) *storeProxy { return &storeProxy{s, outside.NewCaller()} }

// end stops the proxy and waits for its goroutine.
func (d *storeProxy) end() { d.caller.Close() }

// Do forwards a call out of the bubble. A store has a time limit of its own.
func (d *storeProxy) Do(_ context.Context, c value.Call) (out value.Outcome, err error) {
	if !d.caller.Call(func() { out, err = d.store.Do(context.Background(), c) }) {
		return value.Outcome{}, errRunOver
	}
	return out, err
}

// Version returns the store's version.
func (d *storeProxy) Version() string { return d.store.Version() }

// Close does nothing: the store is closed where it was opened, outside.
func (d *storeProxy) Close(context.Context) error { return nil }
