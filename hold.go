package holdfast

import (
	"context"
	"errors"
	"sync"
)

// Hold returns a [Lock] for a library that holds its lock around a callback:
//
//	return holdfast.Hold(func(ctx context.Context, work func(context.Context) error) error {
//		return locker.Do(ctx, env.Name, work)
//	}), nil
//
// The function hold must call work while it holds the lock. If it returns without doing so, the acquire has failed with
// its error, or was refused if that is nil. What it returns after work is the result of the release.
//
// Its context is canceled if the caller gives up before work begins. The end of the context that work gets is the
// notice that the lease is lost, unless that is the same context.
func Hold(hold func(ctx context.Context, work func(context.Context) error) error) Lock {
	return callbackLock(hold)
}

type callbackLock func(ctx context.Context, work func(context.Context) error) error

// block is one call of a callback lock.
type block struct {
	// leave lets the callback return, and lost is closed if its context ends before that.
	leave func()
	lost  chan struct{}
	// done is closed when the call has returned err.
	done chan struct{}
	err  error
}

// notifyingBlock is a block whose library can end the callback's context.
type notifyingBlock struct{ *block }

// Lost implements impl.LossNotifier.
func (b notifyingBlock) Lost() <-chan struct{} { return b.lost }

// Acquire implements [Lock].
func (hold callbackLock) Acquire(caller context.Context) (Lease, error) {
	// The caller's context ends with the acquire, but the library's must last until the release.
	ctx, cancel := context.WithCancel(context.WithoutCancel(caller))
	detach := context.AfterFunc(caller, cancel)
	defer detach()
	left, granted := make(chan struct{}), make(chan Lease)
	b := &block{leave: sync.OnceFunc(func() { close(left) }), lost: make(chan struct{}), done: make(chan struct{})}
	work := func(held context.Context) error {
		if !detach() {
			return errors.New("holdfast.Hold: the caller has given up, or work has been called before")
		}
		if held.Done() == nil || held.Done() == ctx.Done() {
			granted <- b
		} else {
			granted <- notifyingBlock{b}
		}
		select {
		case <-left:
			return nil
		case <-held.Done():
			close(b.lost)
			<-left // the workload takes a moment to stop, as a real holder does
			return context.Cause(held)
		}
	}
	go func() {
		defer close(b.done)
		defer cancel()
		b.err = hold(ctx, work)
	}()
	select {
	case lease := <-granted:
		return lease, nil
	case <-b.done:
		if b.err == nil {
			return nil, ErrNotObtained.With(errors.New("the function of holdfast.Hold has not called work"))
		}
		return nil, b.err
	}
}

// Release implements [Lease]. It waits for the library, which takes no context for it.
func (b *block) Release(context.Context) error {
	b.leave()
	<-b.done
	return b.err
}
