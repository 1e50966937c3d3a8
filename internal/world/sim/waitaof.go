package sim

import (
	"slices"
	"time"
)

// WAITAOF waits until a connection's writes are on disk. Every node syncs its append-only file at each full
// second of the run, whether or not a restart later needs that file; see [disk]. As in Redis, a node whose
// latest fsync is a second old does not keep the request waiting:
//
//	0.3   SET, WAITAOF 1 0 0; the node syncs, and replies
//	0.4   SET, WAITAOF 1 0 0
//	1.0   the node syncs, and replies

// waitForDisks implements WAITAOF. In a script or a transaction, it does not wait.
func (n *node) waitForDisks(peer *replyWriter, args []string, nested bool) {
	local, isNumber := integer(args[1])
	replicas, isCount := positive(args[2])
	until, problem := n.timeout(args[3], time.Millisecond)
	switch {
	case !isNumber:
		problem = errInteger
	case local != 0 && local != 1:
		problem = "ERR value is out of range, value must between 0 and 1"
	case !isCount:
		problem = errPositive
	case problem == "" && n.replica:
		problem = "ERR WAITAOF cannot be used with replica instances. " +
			"Please also note that writes to replicas are just local and are not propagated."
	}
	if problem != "" {
		fail(peer, problem)
		return
	}
	s := n.session
	if mayWait := !nested && !s.executing; mayWait && local == 1 && !n.hasSynced(s.wroteAt) {
		n.syncIfIdle()
	}
	w := &waiter{s: s, name: "WAITAOF", args: args, until: until, local: int(local), replicas: int(replicas)}
	w.wroteAt, w.change = s.awaitedWrite(nested)
	if nested || s.executing || w.isSatisfied() {
		w.writeFinalReply(peer)
		return
	}
	n.hold(w)
	n.watchDisks(w)
}

// hasAOF reports whether the node presents itself with an append-only file, without which Redis rejects WAITAOF.
func (n *node) hasAOF() bool { return n.disk != nil || !n.isOld() }

// noteWrite records a write for [node.syncIfIdle].
func (n *node) noteWrite(at time.Time) {
	if !n.wroteAt.IsZero() && n.hasSynced(n.wroteAt) {
		n.syncedAt = n.fsyncAfter(n.wroteAt)
	}
	n.wroteAt = at
}

// syncIfIdle puts all writes on disk at once, unless the latest fsync is less than a second old.
func (n *node) syncIfIdle() {
	if time.Since(n.syncedAt) < fsyncEvery {
		return
	}
	n.wroteAt, n.syncedAt = time.Time{}, time.Now()
	for _, s := range n.connected {
		s.wroteAt = time.Time{}
	}
	if n.disk != nil {
		n.disk.flush()
	}
}

// fsyncAfter returns when a write at a time is on disk. Each node has an instant of its own.
func (n *node) fsyncAfter(t time.Time) time.Time {
	const duration = 100*time.Microsecond + time.Nanosecond
	next := t.Sub(n.world.start).Truncate(fsyncEvery) + fsyncEvery
	return n.world.start.Add(next + duration + n.clock.skew)
}

// hasSynced reports whether a write at a time is on disk. The zero time stands for no write.
func (n *node) hasSynced(t time.Time) bool { return t.IsZero() || !time.Now().Before(n.fsyncAfter(t)) }

// watchDisks asks the replicas for their disks, and looks at a waiter again after the next fsync. It asks each
// second, because a link may lose the question.
func (n *node) watchDisks(w *waiter) {
	for _, other := range n.world.nodes {
		if _, isReplica := n.acks[other.name]; isReplica && w.replicas > 0 {
			n.world.send(n, other, other.acknowledgeDisk)
		}
	}
	since := time.Now()
	if !n.hasSynced(w.wroteAt) {
		since = w.wroteAt
	}
	n.world.afterLocked(n.fsyncAfter(since).UnixNano(), func() {
		n.arrive(func() {
			n.updateWaiters(func() {
				if slices.Contains(n.waiting, w) && !w.isSatisfied() {
					n.watchDisks(w)
				}
			})
		})
	})
}

// acknowledgeDisk sends a replica's offset to its primary, once that much is on its disk.
func (n *node) acknowledgeDisk() {
	change, boot := n.applied, n.boots.Load()
	acknowledge := func() { n.world.acknowledge(n, change, true) }
	if n.hasSynced(n.appliedAt) {
		acknowledge()
		return
	}
	n.world.afterLocked(n.fsyncAfter(n.appliedAt).UnixNano(), func() {
		if !n.down.Load() && n.boots.Load() == boot {
			acknowledge()
		}
	})
}

// localDisks returns 1 if the node's own disk has the writes that a WAITAOF waits for, and otherwise 0.
func (w *waiter) localDisks() int {
	if w.s.node.hasSynced(w.wroteAt) {
		return 1
	}
	return 0
}
