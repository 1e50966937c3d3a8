package sim

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
)

// A primary numbers the changes that it sends to its replicas, and a replica reports its offset on request:
//
//	c1  SET, WAIT 1   n1 ---- change 7 ----> n2
//	                  n1 ---- how far? ----> n2
//	    1             n1 <------- 7 -------- n2
//
// WAIT covers the changes made up to the previous reply on its connection.

// waitForReplicas implements WAIT. It replies when enough replicas have the connection's writes, or when
// the timeout expires.
func (n *node) waitForReplicas(peer *replyWriter, args []string, _ bool) {
	replicas, ok := integer(args[1])
	until, problem := n.timeout(args[2], time.Millisecond)
	switch {
	case n.replica:
		problem = "ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is " +
			"configured to be writable (which is not the default) writes to replicas are just local and are not propagated."
	case !ok:
		problem = errInteger
	}
	if problem != "" {
		fail(peer, problem)
		return
	}
	w := &waiter{s: n.session, name: "WAIT", args: args, until: until, replicas: int(replicas), change: n.session.change}
	if n.session.executing || n.replicasWith(w.change) >= w.replicas {
		peer.WriteInt(n.replicasWith(w.change))
		return
	}
	n.hold(w)
	for _, other := range n.world.nodes {
		if other != n {
			n.world.send(n, other, func() { n.world.acknowledge(other, other.applied) })
		}
	}
}

// replicasWith returns the number of running replicas that have acknowledged a change.
func (n *node) replicasWith(change int64) int {
	count := 0
	for _, other := range n.world.nodes {
		if at, known := n.acks[other.name]; known && at >= change && !other.down.Load() {
			count++
		}
	}
	return count
}

// acknowledge sends a replica's offset to the primary. The caller must hold the replica's lock;
// acknowledge takes only the world's.
func (w *World) acknowledge(replica *node, change int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	primary := w.primary
	id := cluster.Link{From: replica.name, To: primary.name}
	l, st := w.links[id], w.streams[id]
	if primary == replica || l.cut != "" {
		return
	}
	at, cuts := l.arrival(time.Now(), st.rng, st.last), l.cuts
	st.last = at
	w.afterLocked(at, func() {
		w.mu.Lock()
		l.arrived(at)
		lost := l.cut != "" || l.cuts != cuts || w.primary != primary
		w.mu.Unlock()
		if !lost {
			primary.arrive(func() { primary.acknowledged(replica.name, change) })
		}
	})
}

// acknowledged records a replica's offset and answers the WAIT requests that are now satisfied.
func (n *node) acknowledged(replica string, change int64) {
	n.mu.Lock()
	n.trace = n.trace[:0]
	n.acks[replica] = max(n.acks[replica], change)
	for _, w := range slices.Clone(n.waiting) {
		if w.name == "WAIT" && n.replicasWith(w.change) >= w.replicas {
			n.answer(w, w.writeFinalReply)
		}
	}
	output := n.collect()
	n.mu.Unlock()
	n.deliver(nil, output)
}

// writeFinalReply writes the reply to a request that stops waiting without an element: the number of
// replicas for WAIT, and null for a blocking pop or read.
func (w *waiter) writeFinalReply(peer *replyWriter) {
	if w.name != "WAIT" {
		writeNullArray(peer)
		return
	}
	peer.WriteInt(w.s.node.replicasWith(w.change))
}
