package runner

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// partition holds up the traffic between a running worker and its Redis servers and databases. At its end, whatever has
// waited arrives in order, as TCP retransmits it. A request whose connection the worker has closed by then is lost.
//
//	worker   renew -->|           write -->|                   <-- 0   <-- OK
//	network           |-------- partition --------|  renew, write
//	server                 lease ends
//
// A request enters the trace when it arrives, so that the events stay in the order of their effects.
type partition struct {
	began time.Time
	// lock has the keys or tables that a [plan.PartitionLock] cuts off. Without any, all connections are cut.
	lock []string

	mu sync.Mutex
	// waiting has an action for each piece of traffic. The partition is over when the last one is done.
	waiting []func()
	isOver  bool
}

// hold queues an action for the end of the partition. It reports false if there is no partition any more.
func (p *partition) hold(action func()) bool {
	if p == nil {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.isOver {
		p.waiting = append(p.waiting, action)
	}
	return !p.isOver
}

// next removes and returns the oldest action. Without one it ends the partition, and returns nil.
func (p *partition) next() (action func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isOver = len(p.waiting) == 0; !p.isOver {
		action, p.waiting = p.waiting[0], p.waiting[1:]
	}
	return action
}

// cutOffIfDue begins the plan's partition, if that is planned for a request.
func (c *Client) cutOffIfDue(o *observation) {
	f := c.run.strike(nextNote, func(f plan.Fault) bool {
		return injections[f.Kind].effect == trace.CutOff && o.isTarget(f)
	})
	if f.Kind != "" {
		c.cutOff(f, target{objects: o.Objects})
	}
}

// cutOff begins a partition. It ends early with the worker, whose sessions would otherwise outlast the run.
func (c *Client) cutOff(f plan.Fault, at target) {
	p, from := &partition{began: time.Now()}, "its servers"
	if f.Kind == plan.PartitionLock && len(at.objects) > 0 {
		p.lock, from = at.objects, "its lock"
	}
	c.partition.Store(p)
	c.run.noteFault(c.Worker, "is cut off from %s for %s", from, format.Seconds(f.For))
	c.run.background.Go(func() {
		c.sleep(untilSlot(partitionSlot, f.For))
		for {
			time.Sleep(untilSlot(partitionSlot, resumeInterval)) // two readers must not wake at the same instant
			action := p.next()
			if action == nil {
				return
			}
			action()
		}
	})
}

// cutIfOnLock adds the connection to a partition of a lock, if a request uses the key or the table of that lock.
// Whatever follows on the connection waits too, because TCP keeps the order.
func (t *tap) cutIfOnLock(o *observation) {
	p := t.client.acting().partition.Load()
	isLock := func(name string) bool { return slices.Contains(p.lock, name) }
	if p != nil && slices.ContainsFunc(o.Objects, isLock) {
		t.cutAt.CompareAndSwap(nil, new(time.Now()))
	}
}

// partition returns the partition that affects the connection, or nil. It may be over.
func (t *tap) partition() *partition {
	p := t.client.acting().partition.Load()
	if p == nil || !t.kind.IsStore() || (p.lock != nil && t.cutAt.Load() == nil) {
		return nil
	}
	return p
}

// Unreachable reports whether the network drops the connection's packets, which TCP keepalive would notice.
func (t *tap) Unreachable() bool {
	p := t.partition()
	if p == nil {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.isOver
}

// holdBytes reports whether a partition holds up bytes that are no request, such as a handshake.
func (t *tap) holdBytes(b []byte) bool {
	if !t.Unreachable() {
		return false
	}
	b = slices.Clone(b)
	return t.partition().hold(func() {
		if !t.isClosed.Load() && !t.client.Ended() {
			t.clearWriteDeadline()
			_, _ = t.forward(0, b) // a read reports any error
		}
	})
}

// holdRequest reports whether a partition holds up a request.
func (t *tap) holdRequest(o observation, request wire.Request, b []byte) bool {
	if !t.Unreachable() {
		return false
	}
	r := t.client.run
	b, o.Issued = slices.Clone(b), r.now()
	return t.partition().hold(func() {
		switch {
		case t.client.Ended():
		case t.isClosed.Load():
			event := r.record(o)
			t.noteConnection(event)
			r.markLost(event)
		default:
			t.clearWriteDeadline()
			_, _ = t.send(o, request, b) // a read reports any error
		}
	})
}

// holdReply blocks while a partition holds up the bytes that have just been read. The reply to a request from before
// the partition still arrives, because the time of a reply is taken for the time of a statement's effect.
func (t *tap) holdReply() {
	p := t.partition()
	if p == nil || time.Since(*cmp.Or(t.cutAt.Load(), &p.began)) <= trace.ReplyTime {
		return
	}
	arrived := make(chan struct{})
	if p.hold(func() { close(arrived) }) {
		select {
		case <-arrived:
		case <-t.client.killed:
		}
	}
}

// holdClose reports whether a partition keeps a database from learning that the connection is closed, so that its
// session keeps its locks. A connection without a request has none, and would only use up the server's connections.
func (t *tap) holdClose() bool {
	if !t.kind.IsSQL() || !t.hasSent.Load() || t.client.Ended() {
		return false
	}
	return t.partition().hold(func() { _ = t.Conn.Close() }) // nobody waits for the result
}
