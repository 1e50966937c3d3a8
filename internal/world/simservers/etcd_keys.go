package simservers

import (
	"bytes"
	"strconv"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/world/member"
)

// etcdKeys follows etcd's history of revisions. Every member is watched, because any of them may be cut off, and a
// revision counts when the first one applies it.
type etcdKeys struct {
	// revision is the last one that was reported.
	revision uint64
	// leases has the lease of each key, and owners the client of each lease.
	leases map[string]uint64
	owners map[uint64]string
	// requests has the last bytes that each client has sent. etcd does not record who has made a change.
	requests map[string][]byte
	// hasFailed is true once a watch has ended, as it does if a lock enables authentication.
	hasFailed bool
}

func newEtcdKeys() *etcdKeys {
	const emptyStore = 1
	return &etcdKeys{
		revision: emptyStore, leases: map[string]uint64{}, owners: map[uint64]string{}, requests: map[string][]byte{},
	}
}

// keptRequests is the least number of bytes that are remembered for each client.
const keptRequests = 1 << 15

func (k *etcdKeys) noteRequest(client, raw string) {
	sent := k.requests[client]
	if len(sent) > 2*keptRequests {
		sent = sent[len(sent)-keptRequests:]
	}
	k.requests[client] = append(sent, raw...)
}

// writer returns the client that has asked for a put, or "" unless exactly one can have.
func (k *etcdKeys) writer(c member.Change) (writer string) {
	if owner, ok := k.owners[c.Lease]; ok { // others may have read its ID since
		return owner
	}
	signature := c.Signature()
	for client, sent := range k.requests {
		if !bytes.Contains(sent, signature) {
			continue
		}
		if writer != "" {
			return ""
		}
		writer = client
	}
	if writer != "" && c.Lease != 0 {
		k.owners[c.Lease] = writer
	}
	return writer
}

// keyWatch is the watch on one member.
type keyWatch struct {
	monitor
	member.Watch
}

// observeKeys reports the revisions that a member is the first to have applied.
func (n *node) observeKeys() {
	k := n.world.keys
	if k.hasFailed {
		return
	}
	if n.watch == nil || n.watch.socket.closed {
		n.watch = &keyWatch{}
		n.watch.socket = n.connect(n.watch, ownPort)
		n.write(n.watch.socket, member.WatchRequest(k.revision+1))
	}
	for len(n.watch.received) > 0 { // a question about a lease gives the member another turn
		changes, err := n.watch.Decode(n.watch.received)
		n.watch.received = nil
		if err != nil {
			k.hasFailed = true
			n.world.report(history.Entry{Change: history.EntryUnknown})
			return
		}
		reported := k.revision
		for _, c := range changes {
			if c.Revision > reported {
				k.revision = c.Revision
				n.world.report(n.apply(c))
			}
		}
	}
}

// apply notes a change that a member has just made, and returns its event.
func (n *node) apply(c member.Change) history.Entry {
	k := n.world.keys
	if !c.IsDeleted {
		k.leases[c.Key] = c.Lease
		return history.Entry{Change: history.EntryPut, Key: c.Key, Client: k.writer(c), Session: sessionName(c.Lease)}
	}
	lease := k.leases[c.Key]
	delete(k.leases, c.Key)
	e := history.Entry{Change: history.EntryDeleted, Key: c.Key, Session: sessionName(lease)}
	if lease != 0 && !n.hasLease(lease) {
		e.Change = history.EntryExpired
	}
	return e
}

// hasLease reports whether a member confirms that a lease is alive.
func (s *server) hasLease(id uint64) bool {
	c := s.dialDirect()
	defer c.close()
	isAlive, _ := member.HasLease(c, id) // without an answer, no client is accused of a deletion
	return isAlive
}

// sessionName formats the ID of a lease as etcdctl does.
func sessionName(lease uint64) string {
	if lease == 0 {
		return ""
	}
	return strconv.FormatUint(lease, 16)
}

func (w *World) report(e history.Entry) {
	w.effects = append(w.effects, func() { w.cfg.OnEntry(&e) })
}
