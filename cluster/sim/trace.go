package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/history"
)

// traced says whether the server trace shows a key.
func (w *World) traced(key string) bool {
	return slices.ContainsFunc(w.cfg.LockNames, func(name string) bool { return strings.Contains(key, name) }) || slices.Contains(w.cfg.LockKeys, key)
}

// event is one of the trace, with the callers of its command; nil where they are not
// noted, or nobody sent it.
type event struct {
	history.Server
	by []uintptr
}

// describe tells what a key holds now.
func (n *node) describe(client, key string) history.Server {
	now := n.clock.now(time.Now())
	ev := history.Server{Node: n.name, Clock: now.Sub(n.world.start).Nanoseconds(), Key: n.world.keyNames.Of(n.db.number, key), PTTL: -2}
	switch n.db.Type(key) {
	case "":
		return ev
	case "string":
		v, err := n.db.Get(key)
		if err != nil {
			return ev
		}
		if n.world.isCounted(n.id(key)) && cluster.IsNumber(v) {
			ev.Value = v
		} else {
			ev.Owner = n.world.aliasOf(client, v)
		}
	case "hash":
		tokens, count := n.world.ownersIn(n.hash(key))
		ev.Owner, ev.Value = n.world.aliasesOf(client, tokens), count
	case "zset":
		members, err := n.db.ZMembers(key)
		if err != nil {
			return ev
		}
		ev.Owner = n.world.aliasesOf(client, members)
	}
	ev.PTTL = -1
	if at, ok := n.db.deadlines[key]; ok {
		// A replica keeps a key until its primary says DEL, and a node that
		// comes back with old data has keys whose time was up meanwhile.
		ev.PTTL = max(0, at-now.UnixMilli())
	}
	return ev
}

func (w *World) ownersIn(hash map[string]string) (tokens []string, count string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.hashes.Owners(hash)
}

// counts notes what a command did to the numbers of keys: one that was counted up
// to is a counter, and one that was set is a token that looks like a number.
func (n *node) counts(name string, args, keys []string) {
	n.world.mu.Lock()
	defer n.world.mu.Unlock()
	n.world.hashes.Observe(name, args)
	switch name {
	case "INCR", "DECR", "INCRBY", "DECRBY":
		for _, key := range keys {
			n.world.counted[n.id(key)] = true
		}
		return
	}
	for _, key := range keys {
		if !n.world.counted[n.id(key)] {
			continue
		}
		// What is set only where there is nothing writes over no counter.
		over := name == "SET" && !slices.ContainsFunc(args[3:], isNX) || name == "SETEX" || name == "PSETEX" || name == "GETSET" || name == "MSET"
		if over || !n.db.Exists(key) {
			delete(n.world.counted, n.id(key))
		}
	}
}

func isNX(option string) bool { return strings.EqualFold(option, "NX") }

// isCounted says whether a number in a key is a count. On the lock's own key
// every value is a token, whatever it looks like.
func (w *World) isCounted(key keyID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.counted[key] && !slices.Contains(w.cfg.LockKeys, key.name)
}

// mostOthers bounds the list of keys that the trace does not show.
const mostOthers = 10

// untraced notes a key that a client used and that the trace does not show.
func (w *World) untraced(client, key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if client != "" && len(w.others) < mostOthers && !slices.Contains(w.others, key) {
		w.others = append(w.others, key)
	}
}

// Untraced are keys that clients used and that the trace does not show, since no
// lock's name is in theirs; ten at most, in the order of first use.
func (w *World) Untraced() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.others)
}

// Subscribed reports whether a client has subscribed to a channel.
func (w *World) Subscribed() bool { return w.subscribed.Load() }

// distinct leaves out what was there before.
func distinct[T comparable](all []T) []T {
	if len(all) < 2 {
		return all
	}
	var out []T
	for _, s := range all {
		if !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	return out
}

func (w *World) aliasesOf(client string, tokens []string) string {
	out := make([]string, len(tokens))
	for i, t := range slices.Sorted(slices.Values(tokens)) {
		out[i] = w.aliasOf(client, t)
	}
	return strings.Join(out, ",")
}

// aliasOf gives the name that stands for a token in the history: the client
// that first wrote it and a count. Histories are the same bytes for the same
// seed although tokens are random, and a person can read them.
func (w *World) aliasOf(client, token string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if a, ok := w.aliases[token]; ok {
		return a
	}
	if client == "" {
		client = "?"
	}
	w.tokens[client]++
	a := fmt.Sprintf("%s#%d", client, w.tokens[client])
	w.aliases[token] = a
	return a
}

// emit hands events to the run, outside all locks: an event may fire a fault
// that acts on this very node.
func (w *World) emit(events []event) {
	if w.cfg.OnServer == nil {
		return
	}
	for i := range events {
		if by := events[i].by; by != nil {
			w.cfg.OnCallers(&events[i].Server, by)
		}
		w.cfg.OnServer(&events[i].Server)
	}
}

// Leftovers are the lock keys that are still there, as the last events of a
// run.
func (w *World) Leftovers() []history.Server {
	var out []history.Server
	for _, n := range w.nodes {
		for _, ev := range n.every(history.Left) {
			out = append(out, ev.Server)
		}
	}
	return out
}

// every describes each traced key of a node under a pseudo command.
func (n *node) every(cmd string) []event {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.down.Load() {
		return nil
	}
	return n.everyLocked(cmd)
}

func (n *node) everyLocked(cmd string) []event {
	var out []event
	n.each(func() {
		for _, k := range n.db.Keys() { // sorted
			if n.world.traced(k) {
				ev := n.describe("", k)
				ev.Cmd = cmd
				out = append(out, event{Server: ev})
			}
		}
	})
	return out
}
