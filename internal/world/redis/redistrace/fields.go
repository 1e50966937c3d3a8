package redistrace

import (
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/internal/world/redis/hashfields"
	"github.com/holdfast-io/holdfast/internal/world/redis/keyspace"
)

// fields returns the tracker of the hashes whose fields expire.
func (t *Trace) fields() *hashfields.Tracker {
	t.trackerOnce.Do(func() { t.tracker.LockNames, t.tracker.LockKeys = t.LockNames, t.LockKeys })
	return &t.tracker
}

// emitParts reports the parts of a hash that these commands have used; see package hashfields. It does nothing, and
// returns false, unless the key is, or was last, a hash of which a field has had a TTL.
func (n *Node) emitParts(ev history.Server, at time.Time, id keyspace.ID, k *keyspace.Key, commands [][]string) bool {
	h := hashfields.Hash{Node: n, DB: id.DB, Key: id.Name}
	if k != nil && k.Kind != keyspace.Hash {
		return false
	}
	if k != nil {
		h.Deadline, h.Deadlines, h.Values = k.Expire, k.FieldExpiries(), k.Fields
	}
	parts, ok := n.trace.fields().Parts(h, commands)
	for _, p := range parts {
		isListing := ev.Cmd == history.Left || ev.Cmd == history.Promoted
		if len(p.Values) > 0 || !isListing || k == nil {
			n.source.Emit(n.trace.describePart(ev, at, p, h), at)
		}
	}
	return ok
}

// describePart adds the state of a part to an event.
func (t *Trace) describePart(ev history.Server, at time.Time, p hashfields.Part, whole hashfields.Hash) history.Server {
	id := keyspace.ID{DB: whole.DB, Name: p.Name}
	ev.Key, ev.PTTL = t.keyNames.Of(id.DB, id.Name), p.PTTL(at.UnixMilli())
	ev.Expiring = hashfields.Join(p.Expiring)
	if len(p.Values) == 0 {
		return ev
	}
	t.owners.inHash(whole.Values) // this shows which names are labels, such as that of a fence beside the lease
	switch {
	case !p.IsField:
		ev.Owner, ev.Value = t.describe(id, &keyspace.Key{Kind: keyspace.Hash, Fields: p.Values}, ev.Client)
	case p.IsCounter && cluster.IsNumber(p.Value()):
		ev.Value = p.Value()
	default:
		ev.Owner = t.owners.alias(p.Value(), ev.Client, t.WriterTimeout)
	}
	if t.Contents {
		ev.Contents = text.JoinSmall(slices.Collect(maps.Values(p.Values)))
	}
	return ev
}

// reportExpiredFields removes and reports the fields whose time is up. A server notices that later, and its
// notification does not name them. A replica keeps them until its primary deletes them.
func (n *Node) reportExpiredFields(id keyspace.ID, now time.Time) {
	k := n.Keys[id]
	if k == nil || len(k.FieldExpiries()) == 0 || n.source.IsReplica() {
		return
	}
	before := slices.Sorted(maps.Keys(k.FieldExpiries()))
	k.Lapse(now)
	expired := slices.DeleteFunc(before, func(field string) bool { return k.FieldExpiries()[field] != 0 })
	if len(expired) == 0 {
		return
	}
	if len(k.Fields) == 0 {
		delete(n.Keys, id)
	}
	if !k.Told {
		n.emitParts(history.Server{Cmd: history.Expired}, now, id, k, hashfields.Removal(id.Name, expired))
	}
}

// reportExpiredFieldsOf does that for the keys of a command that is about to be applied.
func (n *Node) reportExpiredFieldsOf(c keyspace.Command) {
	for _, id := range n.named(c) {
		n.reportExpiredFields(id, c.Shown)
	}
}

// emitLostFields reports the fields that a hash no longer has, or has with another value, so that the leases in
// its other fields go on. It returns false unless a field of the hash has had a TTL.
func (n *Node) emitLostFields(id keyspace.ID, before, after *keyspace.Key, now time.Time) bool {
	if after == nil || before.Kind != keyspace.Hash {
		return false
	}
	var lost []string
	for field, value := range before.Fields {
		if kept, ok := after.Fields[field]; !ok || kept != value {
			lost = append(lost, field)
		}
	}
	return n.emitParts(history.Server{Cmd: history.Lostkeys}, now, id, after, hashfields.Removal(id.Name, lost))
}
