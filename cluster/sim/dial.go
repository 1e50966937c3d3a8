package sim

import (
	"context"
	"net"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
)

// dial opens a connection. It costs one round trip, like TCP's hand-shake.
func (w *World) dial(ctx context.Context, cl *client, target string) (net.Conn, error) {
	cl.gate.pass()
	c, wait, err := w.handshake(ctx, cl, target)
	fail := func(err error) error {
		return &net.OpError{Op: "dial", Net: "sim", Source: addr(cl.name), Addr: addr(target), Err: err}
	}
	if err != nil {
		return nil, fail(err)
	}
	d := w.startDial(handshake{c, wait})
	select {
	case <-d.timer.C:
		c = w.endDial(d)
	case <-ctx.Done():
		w.giveUp(cl, target) // first, so that the other dials of this instant can still trade with it
		w.endDial(d).shut(net.ErrClosed)
		return nil, fail(ctx.Err())
	}
	cl.gate.pass()
	w.mu.Lock()
	defer w.mu.Unlock()
	if c.err != nil {
		return nil, fail(c.err)
	}
	return c, nil
}

// lastSYN is how long Linux waits for the answer to its seventh SYN. It waits a second for
// the first, and twice as long each time (RFC 6298, tcp_syn_retries).
const lastSYN = 64 * time.Second

// handshake sends a SYN again as long as it, or its answer, is lost.
func (w *World) handshake(ctx context.Context, cl *client, target string) (*conn, time.Duration, error) {
	w.mu.Lock()
	cl.asked[target]++
	w.mu.Unlock()
	c, trip, err := w.open(cl, target)
	if c != nil || err != nil {
		return c, trip, err
	}
	for silence := time.Second; c == nil && err == nil; silence *= 2 {
		select {
		case <-ctx.Done():
			err = ctx.Err()
		case <-time.After(silence + w.moment(cl, target)): // not in the instant of a deadline, or of a heal
			if err = syscall.ETIMEDOUT; silence < lastSYN {
				c, trip, err = w.open(cl, target)
			}
		}
	}
	if err != nil {
		w.giveUp(cl, target)
	}
	return c, trip, err
}

// giveUp lets a moment pass that a client has for this target alone, before it
// goes on after a failure; see [failures]. A dial does so too before it says that it
// timed out: go-redis dials on another goroutine than the one that waits for the
// dial, and a lock may bound both by the same span. Ended at the same instant, the
// two would race for which error the caller sees.
func (w *World) giveUp(cl *client, target string) {
	time.Sleep(w.moment(cl, target))
	cl.gate.pass()
}

func (w *World) moment(cl *client, target string) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if target == cluster.Primary && w.primary != nil {
		target = w.primary.name
	}
	moment := slots * time.Nanosecond
	if l, ok := w.links[cluster.Link{From: cl.name, To: target}]; ok {
		moment += time.Duration(l.slot)
	}
	return moment
}
