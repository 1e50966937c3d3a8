package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/world/redis/hashfields"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// event is a trace event with the callers of its command. by is nil if callers are not recorded or no
// client sent the command.
type event struct {
	history.Server
	by []uintptr
}

// traceCalled adds the state of a command's keys after the command to the trace.
func (n *node) traceCalled(s *nodeSession, name string, args []string, reply []byte) {
	was := n.db
	_, compares := resp.Comparand(name, args)
	add := func(ev history.Server) {
		ev.Cmd, ev.Client, ev.Reply, ev.Compares = name, s.client, resp.Summary(reply), compares
		n.trace = append(n.trace, event{ev, s.by})
	}
	isScript := strings.HasPrefix(name, "EVAL")
	if !isScript {
		n.calls = append(n.calls[:0], args)
	}
	for _, id := range distinct(n.called) {
		n.use(id.db)
		events, hasParts := n.describeParts(s.client, id.name, n.calls)
		for _, ev := range events {
			add(ev)
		}
		if hasParts {
			continue
		}
		ev := n.describe(s.client, id.name)
		if isScript && n.world.cfg.Contents {
			ev.ScriptFields = hashfields.Join(hashfields.Named(id.name, n.calls))
		}
		add(ev)
	}
	n.db = was
}

// describe returns an event with the current state of a key.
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
		// The deadline may have passed: a replica keeps a key until its primary sends DEL, and a node
		// that restarts with old data has keys that expired in the meantime.
		ev.PTTL = max(0, at-now.UnixMilli())
	}
	if n.world.cfg.Contents {
		n.addContents(&ev, client, key)
	}
	return ev
}

func (w *World) ownersIn(hash map[string]string) (tokens []string, count string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.hashes.Owners(hash)
}

// trackCounters records which keys are counters. A number that was incremented is a counter; one that
// was set is a token that looks like a number.
func (n *node) trackCounters(name string, args, keys []string) {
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
		// SET NX cannot overwrite a counter.
		over := name == "SET" && !slices.ContainsFunc(args[3:], isNX) || slices.Contains(overwriting, name)
		if over || !n.db.Exists(key) {
			delete(n.world.counted, n.id(key))
		}
	}
}

var overwriting = []string{"SETEX", "PSETEX", "GETSET", "MSET", "MSETEX"}

func isNX(option string) bool { return strings.EqualFold(option, "NX") }

// isCounted reports whether a number in a key is a counter. In the lock's own key every value is a token.
func (w *World) isCounted(key keyID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.counted[key] && !slices.Contains(w.cfg.LockKeys, key.name)
}

// Subscribed reports whether a client has subscribed to a channel.
func (w *World) Subscribed() bool { return w.subscribed.Load() }

// distinct returns all without duplicates, in the original order.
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

// aliasOf returns the name that stands for a token in the history: the client that first wrote it, and a
// count. Aliases keep histories readable, and identical for one seed although tokens are random.
func (w *World) aliasOf(client, token string) string {
	if w.cfg.Alias != nil {
		return w.cfg.Alias(token)
	}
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

// emit passes events to the run. The caller must hold no lock, because an event may trigger a fault on
// the same node.
func (w *World) emit(events []event) {
	if w.cfg.OnServer == nil || len(events) == 0 {
		return
	}
	// A fault that a command's first event has triggered strikes after the whole command, so the events of the
	// command's other keys must precede those of the fault.
	if first := events[0]; first.Client == "" {
		w.mu.Lock()
		unfinished := w.emitting[first.Node]
		w.mu.Unlock()
		w.drain(unfinished)
	} else if len(events) > 1 {
		w.mu.Lock()
		w.emitting[first.Node] = &events
		w.mu.Unlock()
	}
	w.drain(&events)
}

// drain passes on the events of a queue, which may be nil. A fault that one of them triggers may drain the rest.
func (w *World) drain(queue *[]event) {
	for queue != nil {
		w.mu.Lock()
		if len(*queue) == 0 {
			w.mu.Unlock()
			return
		}
		next := &(*queue)[0]
		*queue = (*queue)[1:]
		w.mu.Unlock()
		if next.by != nil {
			w.cfg.OnCallers(&next.Server, next.by)
		}
		w.cfg.OnServer(&next.Server)
	}
}

// Leftovers returns the keys that still exist, as the final events of a run.
func (w *World) Leftovers() []history.Server {
	var out []history.Server
	for _, n := range w.nodes {
		for _, ev := range n.describeAll(history.Left) {
			out = append(out, ev.Server)
		}
	}
	return out
}

// describeAll returns an event with the pseudo command cmd for each key of the node.
func (n *node) describeAll(cmd string) []event {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.down.Load() {
		return nil
	}
	return n.describeAllLocked(cmd)
}

func (n *node) describeAllLocked(cmd string) []event {
	var out []event
	n.each(func() {
		for _, k := range n.db.Keys() { // sorted
			out = append(out, n.describeKey(cmd, k)...)
		}
	})
	return out
}
