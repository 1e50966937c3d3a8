package explore

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
)

// This file has the injection points at the requests to etcd and PostgreSQL. A run on these servers costs far more
// than one on the model of Redis, so each request gets only the faults that the steps of its call cannot have.

// request adds the point at which a request arrives.
func (w *pointScanner) request(h *history.History, i int) {
	r := h.Events[i].Request
	key := r.Client + " " + r.Node + " " + r.Name
	w.sent[key]++
	during := w.open[r.Client]
	p := point{
		at: i, t: h.Events[i].T, client: r.Client, node: r.Node, cmd: r.Name, nth: w.sent[key],
		when:  nemesis.Trigger{Command: r.Name, Node: r.Node, Client: r.Client, Nth: w.sent[key]},
		fires: true, calling: during != "", renews: during == "" || during == history.Extend,
		isRequest: true, mayWrite: !w.hasEntries || isFollowedByChange(h.Events, i),
	}
	name := judge.RequestPrefix(cluster.Topology(h.Header.Topology)) + r.Name
	p.struck = name + " " + background
	if during != "" {
		p.struck = name + " in " + during
	}
	if sent := w.inCall[r.Client]; sent != nil && !(p.mayWrite && w.hasEntries) {
		// No request has a call site. The first read of a call often differs from those that follow.
		sent[r.Name] = min(sent[r.Name]+1, 2)
		p.site = -sent[r.Name]
	}
	if p.mayWrite {
		p.reply = "written"
	}
	// A client of etcd asks the members in turn, so its requests to all of them are one sequence.
	w.add(p, r.Client+" requests", p.struck+p.reply, w.redundant[i])
}

// isFollowedByChange reports whether a key or a row changes between a request and its client's next event.
func isFollowedByChange(events []history.Event, i int) bool {
	client := events[i].Request.Client
	for _, e := range events[i+1:] {
		switch {
		case clientOf(e) == client:
			return false
		case e.Entry == nil:
		case e.Entry.Client == client:
			return true
		case e.Entry.Client == "": // etcd does not record who deletes a key
			return slices.Contains(etcdWrites, events[i].Request.Name)
		}
	}
	return false
}

// etcdWrites are the RPCs that can change a key.
var etcdWrites = []string{"Txn", "Put", "DeleteRange", "LeaseRevoke", "Lock", "Unlock"}

// showsChanges reports whether a history has the changes of keys or rows. An advisory lock has none.
func showsChanges(h *history.History) bool {
	return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Entry != nil && e.Entry.Key != "" })
}

// isSubscription reports whether a waiter asks to be woken with a request.
func isSubscription(p point) bool { return p.isRequest && (p.cmd == "Watch" || p.cmd == "LISTEN") }

// splitRequests separates the points at requests from all others.
func splitRequests(points []point) (others, requests []point) {
	for _, p := range points {
		if p.isRequest {
			requests = append(requests, p)
		} else {
			others = append(others, p)
		}
	}
	return others, requests
}

// mayLeaveKey reports whether a brief fault is worth an [impatient] plan too.
func (b fault) mayLeaveKey() bool { return !b.at.isRequest || b.at.mayWrite && b.kind == cutAfter }

// triesAtRequest reports whether a variant tries a fault of [faultsAt] at a request.
func (m runVariant) triesAtRequest(b fault) bool {
	isDelay := b.kind == slowRequest || b.kind == slowReply
	outlastsLease := b.size == slowDurations[1]
	switch {
	case m == shortLease:
		return false
	case m == hurried: // the caller gives up on a write that takes effect
		return b.at.mayWrite && isDelay && b.size < long
	case b.kind == cutAfter, outlastsLease && (b.kind == slowRequest || b.kind == clientPause):
		return true
	case !b.at.mayWrite:
		return false
	}
	return b.kind == cutBefore || b.kind == slowRequest || b.kind == clientCrash || b.kind == slowReply && outlastsLease
}
