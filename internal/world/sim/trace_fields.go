package sim

import (
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/internal/world/redis/hashfields"
)

// noteCall remembers a command of the running script. The script reuses args.
func (n *node) noteCall(args []string) {
	from := len(n.callWords)
	n.callWords = append(n.callWords, args...)
	n.calls = append(n.calls, n.callWords[from:])
}

// describeParts returns an event for each part of a hash that these commands have used; see package
// hashfields. ok is false unless the key is, or was last, a hash of which a field has had a TTL.
func (n *node) describeParts(client, key string, commands [][]string) (events []history.Server, ok bool) {
	w := n.world
	if !w.expiresFields.Load() {
		return nil, false
	}
	kind := n.db.Type(key)
	hasExpired := n.db.fieldDeadlines[key] != nil || w.fields.Knows(n.db.number, key)
	if !hasExpired || kind != "" && kind != "hash" {
		return nil, false
	}
	h := hashfields.Hash{
		Node: n.name, DB: n.db.number, Key: key,
		Deadline: n.db.deadlines[key], Deadlines: n.db.fieldDeadlines[key], Values: n.hash(key),
	}
	parts, ok := w.fields.Parts(h, commands)
	for _, p := range parts {
		events = append(events, n.describePart(client, p, h))
	}
	return events, ok
}

func (n *node) describePart(client string, p hashfields.Part, whole hashfields.Hash) history.Server {
	w, now := n.world, n.clock.now(time.Now())
	ev := history.Server{
		Node: n.name, Clock: now.Sub(w.start).Nanoseconds(), Key: w.keyNames.Of(n.db.number, p.Name),
		PTTL: p.PTTL(now.UnixMilli()), Expiring: hashfields.Join(p.Expiring),
	}
	if len(p.Values) == 0 {
		return ev
	}
	w.ownersIn(whole.Values) // this shows which names are labels, such as that of a fence beside the lease
	switch {
	case !p.IsField:
		tokens, count := w.ownersIn(p.Values)
		ev.Owner, ev.Value = w.aliasesOf(client, tokens), count
	case p.IsCounter && cluster.IsNumber(p.Value()):
		ev.Value = p.Value()
	default:
		ev.Owner = w.aliasOf(client, p.Value())
	}
	if w.cfg.Contents {
		ev.Contents = text.JoinSmall(slices.Collect(maps.Values(p.Values)))
	}
	return ev
}

// traceExpiredFields adds the expiry of fields, which are already removed, to the trace.
func (n *node) traceExpiredFields(key string, fields []string) {
	events, _ := n.describeParts("", key, hashfields.Removal(key, fields))
	for _, ev := range events {
		ev.Cmd = history.Expired
		n.trace = append(n.trace, event{Server: ev})
	}
}

// describeKey returns the events with the pseudo command cmd for a key that exists.
func (n *node) describeKey(cmd, key string) (events []event) {
	described, hasParts := n.describeParts("", key, nil)
	if !hasParts {
		described = append(described, n.describe("", key))
	}
	for _, ev := range described {
		ev.Cmd = cmd
		if ev.PTTL != -2 {
			events = append(events, event{Server: ev})
		}
	}
	return events
}
