package subprocess

// outside runs functions for a run outside of its bubble, where another bubble can begin. A wait on a channel from
// outside stops the bubble's clock, so a call takes no virtual time.
type outside struct {
	calls    chan func()
	returned chan struct{}
}

// newOutside must be called outside any bubble. Its result must be closed when no run is in progress.
func newOutside() outside {
	o := outside{make(chan func()), make(chan struct{})}
	go func() {
		for f := range o.calls {
			f()
			o.returned <- struct{}{}
		}
	}()
	return o
}

// call runs f after any other call, and waits for it.
func (o outside) call(f func()) {
	o.calls <- f
	<-o.returned
}

func (o outside) close() { close(o.calls) }
