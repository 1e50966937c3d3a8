package sim

import (
	"maps"
	"slices"
)

// consumerGroup is a consumer group of a stream. As in Redis, changes to it are not changes to the key
// for WATCH and client tracking.
type consumerGroup struct {
	lastID  streamID            // of the last entry delivered
	read    int64               // the position of that entry, or unknownPosition
	pending []pendingEntry      // ordered by ID
	seen    map[string]activity // by consumer
}

// activity has the wall-clock times, in ms, of a consumer's latest request and of the latest one that got it an entry.
type activity struct{ asked, served int64 }

// neverServed stands for no time in [activity].
const neverServed = -1

// activate records that a consumer's latest request has got it an entry.
func (g *consumerGroup) activate(consumer string) {
	asked := g.seen[consumer].asked
	g.seen[consumer] = activity{asked, asked}
}

// pendingEntry is an entry that was delivered and not acknowledged.
type pendingEntry struct {
	id          streamID
	consumer    string
	deliveredAt int64 // wall clock in ms
	deliveries  int64
}

func (g *consumerGroup) clone() *consumerGroup {
	return &consumerGroup{lastID: g.lastID, read: g.read, pending: slices.Clone(g.pending), seen: maps.Clone(g.seen)}
}

func (g *consumerGroup) consumers() []string { return slices.Sorted(maps.Keys(g.seen)) }

func (g *consumerGroup) search(id streamID) (index int, found bool) {
	return slices.BinarySearchFunc(g.pending, id, func(p pendingEntry, id streamID) int { return p.id.compare(id) })
}

func (g *consumerGroup) setPending(p pendingEntry) {
	if i, found := g.search(p.id); found {
		g.pending[i] = p
	} else {
		g.pending = slices.Insert(g.pending, i, p)
	}
}

// acknowledge removes a pending entry, and reports whether it existed.
func (g *consumerGroup) acknowledge(id streamID) bool {
	i, found := g.search(id)
	if found {
		g.pending = slices.Delete(g.pending, i, i+1)
	}
	return found
}

func (g *consumerGroup) pendingOf(consumer string) []pendingEntry {
	return slices.DeleteFunc(slices.Clone(g.pending), func(p pendingEntry) bool { return p.consumer != consumer })
}

const unknownPosition = -1

// position returns how many entries were added up to an ID. Redis knows that only at a stream's ends.
func (s *stream) position(id streamID) int64 {
	first := s.oldest().id
	switch {
	case s.added == 0, s.length == 0 && !s.lastID.before(id):
		return s.added
	case id != minStreamID && id.before(s.maxDeleted):
		return unknownPosition
	case id == s.lastID:
		return s.added
	case first.before(id), !s.maxDeleted.before(first):
		return unknownPosition
	case id == first:
		return s.added - s.length + 1
	}
	return s.added - s.length
}

// hasGapFrom reports whether XDEL may have removed an entry from an ID on.
func (s *stream) hasGapFrom(id streamID) bool {
	return s.length > 0 && s.maxDeleted != minStreamID && !s.maxDeleted.before(id)
}

// groupAt returns a group and its stream.
func (n *node) groupAt(key, name string) (s *stream, g *consumerGroup, problem string) {
	s, problem = n.streamAt(key)
	switch {
	case problem != "":
		return nil, nil, problem
	case s == nil || s.groups[name] == nil:
		return nil, nil, "NOGROUP No such key '" + cString(key) + "' or consumer group '" + cString(name) + "'"
	}
	return s, s.groups[name], ""
}

// touchConsumer records a consumer's request. It creates the consumer if it is new, and reports whether it was.
func (n *node) touchConsumer(key string, g *consumerGroup, consumer string) (isNew bool) {
	a, exists := g.seen[consumer]
	if !exists {
		a.served = neverServed
		n.notify(key, "xgroup-createconsumer")
	}
	g.seen[consumer] = activity{n.wall().UnixMilli(), a.served}
	return !exists
}

func noSuchGroup(key, name string) string {
	return "NOGROUP No such consumer group '" + cString(name) + "' for key name '" + cString(key) + "'"
}

func subcommandSyntax(args []string) string {
	return "ERR unknown subcommand or wrong number of arguments for '" + args[1] + "'. Try " + upper(args[0]) + " HELP."
}

// parseGroupOptions parses the options of XGROUP CREATE and XGROUP SETID.
func parseGroupOptions(args []string) (makeStream bool, read int64, problem string) {
	read = unknownPosition
	for i := 5; i < len(args) && problem == ""; i++ {
		switch word := upper(args[i]); {
		case word == "MKSTREAM" && upper(args[1]) == "CREATE":
			makeStream = true
		case word == "ENTRIESREAD" && i+1 < len(args):
			i++
			var ok bool
			if read, ok = integer(args[i]); !ok {
				problem = errInteger
			} else if read < unknownPosition {
				problem = "ERR value for ENTRIESREAD must be positive or -1"
			}
		default:
			problem = subcommandSyntax(args)
		}
	}
	return makeStream, read, problem
}

func (n *node) xgroup(args []string) (reply any, problem string) {
	sub := upper(args[1])
	if sub == "HELP" {
		return nil, n.world.recordUnsimulated("XGROUP HELP")
	}
	makeStream, read, problem := parseGroupOptions(args)
	if problem != "" {
		return nil, problem
	}
	key, name := args[2], args[3]
	s, problem := n.streamAt(key)
	switch {
	case problem != "":
		return nil, problem
	case s == nil && !makeStream:
		return nil, "ERR The XGROUP subcommand requires the key to exist. " +
			"Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically."
	case sub == "CREATE":
		return okReply{}, n.createGroup(key, name, args[4], read)
	case sub == "DESTROY":
		return n.destroyGroup(key, name), ""
	case s.groups[name] == nil:
		return nil, noSuchGroup(key, name)
	case sub == "CREATECONSUMER":
		return n.createConsumer(key, s.groups[name], args[4]), ""
	case sub == "DELCONSUMER":
		return n.deleteConsumer(key, s.groups[name], args[4]), ""
	}
	id, ok := parseStreamBound(args[4], 0)
	if args[4] == "$" {
		id = s.lastID
	} else if !ok {
		return nil, errStreamID
	}
	s.groups[name].lastID = id
	s.groups[name].read = min(read, s.added)
	n.notify(key, "xgroup-setid")
	return okReply{}, ""
}

func (n *node) createGroup(key, name, start string, read int64) (problem string) {
	id, ok := parseStreamID(start, 0)
	if !ok && start != "$" {
		return errStreamID
	}
	s := n.db.streams[key]
	if s == nil {
		s = n.putStream(key, &stream{})
		n.touch(key)
		n.invalidate(key)
	}
	if s.groups[name] != nil {
		return "BUSYGROUP Consumer Group name already exists"
	}
	if start == "$" {
		id = s.lastID
	}
	s.groups[name] = &consumerGroup{lastID: id, read: min(read, s.added), seen: map[string]activity{}}
	n.notify(key, "xgroup-create")
	return ""
}

func (n *node) destroyGroup(key, name string) (destroyed int) {
	groups := n.db.streams[key].groups
	if groups[name] == nil {
		return 0
	}
	delete(groups, name)
	n.notify(key, "xgroup-destroy")
	n.markReady(key)
	return 1
}

func (n *node) createConsumer(key string, g *consumerGroup, consumer string) (created int) {
	if _, exists := g.seen[consumer]; exists {
		return 0
	}
	n.touchConsumer(key, g, consumer)
	return 1
}

// deleteConsumer returns the number of pending entries that are dropped with the consumer.
func (n *node) deleteConsumer(key string, g *consumerGroup, consumer string) int {
	if _, exists := g.seen[consumer]; !exists {
		return 0
	}
	before := len(g.pending)
	g.pending = slices.DeleteFunc(g.pending, func(p pendingEntry) bool { return p.consumer == consumer })
	delete(g.seen, consumer)
	n.notify(key, "xgroup-delconsumer")
	return before - len(g.pending)
}
