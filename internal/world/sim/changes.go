package sim

import (
	"reflect"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// Changes to a key are reported to transactions that watch it, subscribers to keyspace notifications,
// requests blocked on it, and clients that cache it. Redis reports changes by command, not by comparing
// values: a SET of the same value is a change, and an HDEL of a missing field is not.

// hasListeners reports whether anything observes changes. For most locks nothing does, and the work in
// this file is skipped.
func (n *node) hasListeners() bool {
	return len(n.trackers) > 0 || len(n.waiting) > 0 || n.notices != "" && len(n.subscriptions) > 0 ||
		slices.ContainsFunc(n.databases, func(db *database) bool { return len(db.watchers) > 0 })
}

// changed reports a change to key under Redis's name for the event.
func (n *node) changed(key, event string) {
	n.isDirty = true
	if !n.hasListeners() {
		return
	}
	n.touch(key)
	n.invalidate(key)
	n.notify(key, event)
	switch event {
	case "expire", "persist", "xdel", "xtrim": // they unblock nobody
	default:
		n.markReady(key)
	}
}

// markReady makes [node.wake] look at the requests that are blocked on a key.
func (n *node) markReady(key string) {
	id := n.id(key)
	for _, w := range n.waiting {
		if w.s.db == id.db && slices.Contains(w.keys, key) && !slices.Contains(n.ready, id) {
			n.ready = append(n.ready, id)
		}
	}
}

// wasSet reports that a string was set, with or without a TTL.
func (n *node) wasSet(key string, expires bool) {
	n.changed(key, "set")
	if expires {
		n.changed(key, "expire")
	}
}

// aliveOr returns event if the key exists, and "del" otherwise.
func (n *node) aliveOr(event, key string) string {
	if n.db.Exists(key) {
		return event
	}
	return "del"
}

// alwaysModifies are the commands that count as a change even if they leave the key as it was.
var alwaysModifies = map[string]bool{
	"HSET": true, "HMSET": true, "HINCRBYFLOAT": true, "INCRBYFLOAT": true, "APPEND": true, "LSET": true, "LTRIM": true,
	"LMOVE": true, "RPOPLPUSH": true,
}

// dispatch runs a command in miniredis and reports the changes that it made.
func (n *node) dispatch(peer *replyWriter, name string, args, keys []string) {
	if n.overrideMiniredis(peer, name, args) {
		return
	}
	run := n.runMiniredis
	if peer.Resp3 && (name == "SPOP" && len(args) == 3 || name == "HRANDFIELD") {
		run = n.inResp3
	}
	if name[0] == 'Z' {
		run = func(peer *replyWriter, args []string) { n.zset(peer, name, args) }
	}
	// WAIT must not cover anything for a write that has changed nothing, such as a refused SETNX.
	needsComparison := n.hasListeners() || n.world.cfg.Topology == cluster.Replicated
	if writes := commandSpecs[name].flags&write != 0; !writes || !needsComparison {
		n.isDirty = n.isDirty || writes // only a comparison would show that it changes nothing
		run(peer, args)
		return
	}
	before := make([]keyState, len(keys))
	for i, key := range keys {
		before[i] = n.stateOf(key)
	}
	n.held.Reset()
	n.heldPeer.Resp3 = peer.Resp3
	run(n.heldPeer, args)
	n.heldPeer.Flush()
	reply := n.held.String()
	peer.WriteRaw(reply)
	if strings.HasPrefix(reply, "-") || strings.HasPrefix(reply, "$-1") || strings.HasPrefix(reply, "_") {
		return // an error or a null reply: nothing changed
	}
	moves := name == "LMOVE" || name == "RPOPLPUSH"
	for i, key := range keys {
		if moves { // Redis pushes before it pops
			i = len(keys) - 1 - i
		} else if slices.Index(keys, key) < i {
			continue // it was named twice
		}
		n.notifyIfChanged(name, args, keys[i], i, before[i])
	}
}

// notifyIfChanged reports what a command did to its i-th key.
func (n *node) notifyIfChanged(name string, args []string, key string, i int, was keyState) {
	is := n.stateOf(key)
	if !alwaysModifies[name] && reflect.DeepEqual(was, is) || was.kind == "" && is.kind == "" {
		return
	}
	n.changed(key, eventOf(name, args, i))
	if is.kind == "" {
		n.changed(key, "del")
	}
}

// eventOf returns Redis's event name for the effect of a command on its i-th key.
func eventOf(name string, args []string, i int) string {
	side := func(word, op string) string {
		if strings.EqualFold(word, "LEFT") {
			return "l" + op
		}
		return "r" + op
	}
	switch name {
	case "SETNX":
		return "set"
	case "HSETNX", "HMSET":
		return "hset"
	case "LPUSHX", "RPUSHX":
		return strings.ToLower(name[:5])
	case "RPOPLPUSH":
		return [2]string{"rpop", "lpush"}[i]
	case "LMOVE":
		return side(args[3+i], [2]string{"pop", "push"}[i])
	case "LMPOP":
		return side(args[2+len(keysOf(name, args))], "pop")
	case "ZMPOP":
		return "zpop" + strings.ToLower(args[2+len(keysOf(name, args))])
	case "SMOVE":
		return [2]string{"srem", "sadd"}[i]
	case "ZADD":
		if !anyIs(args, "INCR") {
			return "zadd"
		}
		return "zincr"
	case "ZINCRBY":
		return "zincr"
	}
	return strings.ToLower(name)
}
