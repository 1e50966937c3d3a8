package sim

import (
	"slices"
	"time"
)

// outputChunk is output for a connection. Besides direct replies, that is a push message or the reply to
// a request that was blocked.
type outputChunk struct {
	to          *nodeSession
	b           []byte
	end         bool          // the connection ends after it
	late        time.Duration // extra delay
	resumeInput bool          // more requests are queued behind the one that it answers
}

// post holds a chunk until the current request is complete. Chunks for one connection are merged, as a
// real server writes them together.
func (n *node) post(p outputChunk) {
	for i := len(n.pendingOutput) - 1; i >= 0; i-- {
		q := &n.pendingOutput[i]
		if q.to != p.to {
			continue
		}
		if q.end || q.late != p.late {
			break
		}
		q.b, q.end, q.resumeInput = append(q.b, p.b...), p.end, q.resumeInput || p.resumeInput
		return
	}
	n.pendingOutput = append(n.pendingOutput, p)
}

// collect removes and returns the pending chunks.
func (n *node) collect() []outputChunk {
	all := n.pendingOutput
	n.pendingOutput = nil
	return all
}

// queue adds chunks to the node's output. Before they are sent, the trace can trigger a fault and an
// earlier chunk can resume a request. Both produce more output, which must not overtake them.
func (n *node) queue(parcels ...outputChunk) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.output = append(n.output, parcels...)
}

// drain sends the node's output in order. The caller must hold no lock.
func (n *node) drain() {
	for {
		n.mu.Lock()
		if len(n.output) == 0 {
			n.mu.Unlock()
			return
		}
		p := n.output[0]
		n.output = slices.Delete(n.output, 0, 1)
		n.mu.Unlock()
		if p.to.send != nil {
			p.to.send(p)
		}
	}
}

// deliver emits a trace and then sends chunks. The caller must hold no lock.
func (n *node) deliver(trace []event, parcels []outputChunk) {
	n.queue(parcels...)
	n.world.emit(trace)
	if len(parcels) > 0 {
		n.drain()
	}
}

// send sends a chunk from the node to the client.
func (c *conn) send(p outputChunk) {
	c.reply(p.b, p.end, p.late)
	if p.resumeInput {
		c.serve("")
	}
}
