package sim

import (
	"context"
	"net"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// dial opens a connection. It takes one round trip, like the TCP handshake.
func (w *World) dial(ctx context.Context, cl *client, target string) (net.Conn, error) {
	use := w.takePlace(cl, target)
	c, err := w.connect(ctx, cl, target)
	if err != nil {
		w.failDial(use)
		return nil, &net.OpError{Op: "dial", Net: "sim", Source: addr(cl.name), Addr: addr(target), Err: err}
	}
	c.place = use
	return c, nil
}

func (w *World) connect(ctx context.Context, cl *client, target string) (*conn, error) {
	cl.gate.pass()
	c, wait, err := w.handshake(ctx, cl, target)
	if err != nil {
		return nil, err
	}
	d := w.startDial(handshake{c, wait})
	for d.isInterrupted(ctx) {
		w.identify(d)
		if ctx.Err() != nil {
			w.staggerFailedDial(cl, target) // first, so that the other dials of this instant can still trade with it
			w.endDial(d).shut(net.ErrClosed)
			return nil, ctx.Err()
		}
	}
	c = w.endDial(d)
	cl.gate.pass()
	w.mu.Lock()
	defer w.mu.Unlock()
	return c, c.err
}

// lastSYN is how long Linux waits for the answer to its seventh and last SYN. It waits one second for
// the first, and doubles the wait each time (RFC 6298, tcp_syn_retries).
const lastSYN = 64 * time.Second

// handshake retransmits the SYN while it or its answer is lost.
func (w *World) handshake(ctx context.Context, cl *client, target string) (*conn, time.Duration, error) {
	w.mu.Lock()
	cl.dialAttempts[target]++
	w.mu.Unlock()
	c, trip, err := w.open(cl, target)
	if c != nil || err != nil {
		return c, trip, err
	}
	for silence := time.Second; c == nil && err == nil; silence *= 2 {
		select {
		case <-ctx.Done():
			err = ctx.Err()
		case <-time.After(silence + w.staggerDelay(cl, target)): // never at the instant of a deadline or a heal
			err = syscall.ETIMEDOUT
			if silence < lastSYN {
				c, trip, err = w.open(cl, target)
			}
		}
	}
	if err != nil {
		w.staggerFailedDial(cl, target)
	}
	return c, trip, err
}

// staggerFailure sleeps after a failure for a short time that is unique to the client and target; see
// [failureStagger].
func (w *World) staggerFailure(cl *client, target string) {
	time.Sleep(w.staggerDelay(cl, target))
	cl.gate.pass()
}

// staggerFailedDial is [World.staggerFailure] for a dial. go-redis dials on one goroutine and waits
// for the dial on another, and a lock may give both the same timeout. If both ended at the same
// instant, they would race for which error the caller sees.
func (w *World) staggerFailedDial(cl *client, target string) {
	time.Sleep(w.staggerDelay(cl, target))
	if cl.gate.isShut() { // the failed command reaches the gate at this instant, and resumes first
		time.Sleep(time.Nanosecond)
	}
	cl.gate.pass()
}

func (w *World) staggerDelay(cl *client, target string) time.Duration {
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
