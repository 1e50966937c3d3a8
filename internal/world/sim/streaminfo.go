package sim

import (
	"cmp"
	"maps"
	"slices"
)

func (n *node) xinfo(args []string) (reply any, problem string) {
	sub := upper(args[1])
	if sub == "HELP" {
		return nil, n.world.recordUnsimulated("XINFO HELP")
	}
	s, problem := n.streamAt(args[2])
	switch {
	case s == nil:
		return nil, cmp.Or(problem, errNoKey)
	case sub == "STREAM":
		return s.info(args)
	case sub == "GROUPS":
		return s.groupsInfo(), ""
	case s.groups[args[3]] == nil:
		return nil, noSuchGroup(args[2], args[3])
	}
	return s.groups[args[3]].consumersInfo(n.wall().UnixMilli()), ""
}

func (g *consumerGroup) consumersInfo(now int64) (rows []any) {
	for _, name := range g.consumers() {
		a, inactive := g.seen[name], int64(neverServed)
		if a.served != neverServed {
			inactive = now - a.served
		}
		rows = append(rows, mapReply{
			"name", name, "pending", len(g.pendingOf(name)), "idle", max(now-a.asked, 0), "inactive", inactive,
		})
	}
	return rows
}

func (s *stream) groupsInfo() (rows []any) {
	for _, name := range slices.Sorted(maps.Keys(s.groups)) {
		g := s.groups[name]
		rows = append(rows, append(mapReply{"name", name, "consumers", len(g.seen), "pending", len(g.pending)}, s.progress(g)...))
	}
	return rows
}

// progress returns the fields on how far a group has read. Unknown numbers are null.
func (s *stream) progress(g *consumerGroup) mapReply {
	var read, lag any
	if g.read != unknownPosition {
		read = g.read
	}
	position, first := g.read, s.oldest().id
	switch {
	case s.length == 0, g.lastID.before(first) && s.maxDeleted.before(first):
		position = s.added - s.length
	case position == unknownPosition || s.hasGapFrom(g.lastID):
		position = s.position(g.lastID)
	}
	if position != unknownPosition {
		lag = s.added - position
	}
	return mapReply{"last-delivered-id", g.lastID, "entries-read", read, "lag", lag}
}

// info implements XINFO STREAM.
func (s *stream) info(args []string) (reply any, problem string) {
	fields := mapReply{
		"length", s.length, "radix-tree-keys", len(s.blocks), "radix-tree-nodes", radixNodes(s.blocks, 0),
		"last-generated-id", s.lastID, "max-deleted-entry-id", s.maxDeleted, "entries-added", s.added,
		"recorded-first-entry-id", s.oldest().id,
		"idmp-duration", 100, "idmp-maxsize", 100, // the default settings; idempotent producers are not simulated
		"pids-tracked", 0, "iids-tracked", 0, "iids-added", 0, "iids-duplicates", 0,
	}
	count := int64(10)
	switch options := args[3:]; {
	case len(options) == 0:
		var first, last any
		if s.length > 0 {
			first, last = s.oldest(), s.newest()
		}
		return append(fields, "groups", len(s.groups), "first-entry", first, "last-entry", last), ""
	case len(options) == 1 && upper(options[0]) == "FULL":
	case len(options) == 3 && upper(options[0]) == "FULL" && upper(options[1]) == "COUNT":
		v, ok := integer(options[2])
		if !ok {
			return nil, errInteger
		}
		if v >= 0 {
			count = v
		}
	default:
		return nil, subcommandSyntax(args)
	}
	var groups []any
	for _, name := range slices.Sorted(maps.Keys(s.groups)) {
		g := s.groups[name]
		groups = append(groups, slices.Concat(mapReply{"name", name}, s.progress(g), g.pendingInfo(count)))
	}
	return append(fields, "entries", s.entries(allStreamIDs, count, false), "groups", groups), ""
}

// pendingInfo returns the fields of XINFO STREAM FULL on pending entries, with count of them in each list.
func (g *consumerGroup) pendingInfo(count int64) mapReply {
	var all, consumers []any
	for _, p := range firstPending(g.pending, count) {
		all = append(all, []any{p.id, p.consumer, p.deliveredAt, p.deliveries})
	}
	for _, name := range g.consumers() {
		pending := g.pendingOf(name)
		var rows []any
		for _, p := range firstPending(pending, count) {
			rows = append(rows, []any{p.id, p.deliveredAt, p.deliveries})
		}
		consumers = append(consumers, mapReply{
			"name", name, "seen-time", g.seen[name].asked, "active-time", g.seen[name].served,
			"pel-count", len(pending), "pending", rows,
		})
	}
	return mapReply{"pel-count", len(g.pending), "nacked-count", 0, "pending", all, "consumers", consumers}
}

// firstPending returns at most count entries, or all if count is 0.
func firstPending(all []pendingEntry, count int64) []pendingEntry {
	if count == 0 || count > int64(len(all)) {
		return all
	}
	return all[:count]
}
