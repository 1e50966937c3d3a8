package simulator

import (
	"context"
	"errors"

	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/world/resource/value"
)

// storageProxy runs a storage backend's calls outside the bubble, because database drivers need real deadlines
// and connections. A wait on a channel from outside a bubble stops the bubble's clock, so a call
// takes no virtual time.
type storageProxy struct {
	storage play.Storage
	calls   chan value.Call
	answers chan reply
	stop    chan struct{}
	done    chan struct{} // closed when serve returns
}

// reply is the result of a storage call.
type reply struct {
	out value.Outcome
	err error
}

// errRunOver is returned to clients that are still running in an abandoned bubble.
var errRunOver = errors.New("the run is over")

// newStorageProxy starts a proxy for s. It must be called outside the bubble.
func newStorageProxy(s play.Storage) *storageProxy {
	d := &storageProxy{
		storage: s, calls: make(chan value.Call), answers: make(chan reply, 1),
		stop: make(chan struct{}), done: make(chan struct{}),
	}
	go d.serve()
	return d
}

func (d *storageProxy) serve() {
	defer close(d.done)
	for {
		select {
		case c := <-d.calls:
			var r reply
			r.out, r.err = d.storage.Do(context.Background(), c) // a storage backend has a time limit of its own
			d.answers <- r
		case <-d.stop:
			return
		}
	}
}

// end stops the proxy and waits for its goroutine.
func (d *storageProxy) end() {
	close(d.stop)
	<-d.done
}

// Do forwards a call out of the bubble. [play.Resource] serializes the calls.
func (d *storageProxy) Do(_ context.Context, c value.Call) (value.Outcome, error) {
	select {
	case d.calls <- c:
		r := <-d.answers
		return r.out, r.err
	case <-d.stop:
		return value.Outcome{}, errRunOver
	}
}

// Version returns the storage's version.
func (d *storageProxy) Version() string { return d.storage.Version() }

// Close does nothing: the storage is closed where it was opened, outside.
func (d *storageProxy) Close(context.Context) error { return nil }
