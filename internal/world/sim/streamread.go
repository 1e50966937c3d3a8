package sim

import (
	"cmp"
	"slices"
	"time"
)

// streamRead is a request of XREAD or XREADGROUP.
type streamRead struct {
	keys            []string
	after           []streamID // for each key
	count           int64      // 0 for no limit
	blocks          bool
	until           int64 // as in [waiter]
	grouped, noAck  bool
	group, consumer string
}

// undelivered stands for the ID ">" of XREADGROUP.
var undelivered = maxStreamID

// blockedReadCount limits the reply to a read that has waited and has no COUNT.
const blockedReadCount = 1000

// streamReadKeys returns the keys of XREAD or XREADGROUP.
func streamReadKeys(args []string) []string {
	for i := 1; i < len(args); i++ {
		switch upper(args[i]) {
		case "GROUP": // a group or a consumer may be named STREAMS
			i += 2
		case "STREAMS":
			if rest := args[i+1:]; len(rest)%2 == 0 {
				return rest[:len(rest)/2]
			}
			return nil
		}
	}
	return nil
}

func (n *node) parseStreamRead(args []string, nested bool) (r *streamRead, problem string) {
	r = &streamRead{}
	needsGroup := upper(args[0]) == "XREADGROUP"
	for i := 1; i < len(args) && problem == ""; i++ {
		switch word, rest := upper(args[i]), args[i+1:]; {
		case word == "BLOCK" && len(rest) > 0 && nested:
			problem = "ERR " + args[0] + " command is not allowed with BLOCK option from scripts"
		case word == "BLOCK" && len(rest) > 0:
			r.blocks = true
			r.until, problem = n.timeout(rest[0], time.Millisecond)
			i++
		case word == "COUNT" && len(rest) > 0:
			count, ok := integer(rest[0])
			if !ok {
				problem = errInteger
			}
			r.count = max(count, 0)
			i++
		case !needsGroup && (word == "NOACK" || word == "GROUP" && len(rest) > 1):
			problem = "ERR The " + word + " option is only supported by XREADGROUP. You called XREAD instead."
		case word == "GROUP" && len(rest) > 1:
			r.grouped, r.group, r.consumer = true, rest[0], rest[1]
			i += 2
		case word == "NOACK":
			r.noAck = true
		case word == "CLAIM" && needsGroup: // newer than Redis 7.0
			problem = n.world.recordUnsimulated("XREADGROUP CLAIM")
		case word != "STREAMS" || len(rest) == 0:
			problem = errSyntax
		case len(rest)%2 == 1:
			problem = "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified."
		case needsGroup && !r.grouped:
			problem = "ERR Missing GROUP option for XREADGROUP"
		default:
			r.keys = rest[:len(rest)/2]
			return r, n.resolveIDs(r, rest[len(rest)/2:])
		}
	}
	return nil, cmp.Or(problem, errSyntax)
}

// resolveIDs checks the keys of a read, and sets where it starts in each.
func (n *node) resolveIDs(r *streamRead, ids []string) (problem string) {
	r.after = make([]streamID, len(ids))
	for i, key := range r.keys {
		s, problem := n.streamAt(key)
		if problem != "" {
			return problem
		}
		if _, _, problem := n.groupAt(key, r.group); r.grouped && problem != "" {
			return problem + " in XREADGROUP with GROUP option"
		}
		switch id, ok := parseStreamID(ids[i], 0); {
		case ok:
			r.after[i] = id
		case ids[i] == ">" && r.grouped:
			r.after[i] = undelivered
		case ids[i] == ">":
			return "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option."
		case ids[i] == "+" && !r.grouped: // newer than Redis 7.0
			return n.world.recordUnsimulated("XREAD with the ID +")
		case ids[i] != "$":
			return errStreamID
		case r.grouped:
			return "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer " +
				"by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set."
		case s != nil:
			r.after[i] = s.lastID
		}
	}
	return ""
}

// xread implements XREAD and XREADGROUP. Inside a transaction it never blocks.
func (n *node) xread(peer *replyWriter, args []string, nested bool) {
	name := upper(args[0])
	n.remember(commandSpecs[name], streamReadKeys(args), nested)
	r, problem := n.parseStreamRead(args, nested)
	if problem != "" {
		fail(peer, problem)
		return
	}
	var found mapReply
	for i, key := range r.keys {
		switch s := n.db.streams[key]; {
		case s == nil:
		case r.grouped && r.after[i] != undelivered:
			found = append(found, key, n.readPending(r, i))
		case r.cursor(s, i).before(s.newest().id):
			found = append(found, key, n.readNew(r, i))
		}
	}
	switch {
	case found != nil:
		writeStreams(peer, found)
	case !r.blocks || n.session.executing:
		writeNullArray(peer)
	case n.replica:
		n.unsimulated(peer, "XREAD BLOCK on a replica")
	default:
		r.count = cmp.Or(r.count, blockedReadCount)
		n.hold(&waiter{s: n.session, name: name, args: args, keys: r.keys, until: r.until, read: r})
	}
}

// cursor returns the ID after which the entries of the i-th key are new to the reader.
func (r *streamRead) cursor(s *stream, i int) streamID {
	if r.grouped {
		return s.groups[r.group].lastID
	}
	return r.after[i]
}

// readNew delivers the new entries of the i-th key.
func (n *node) readNew(r *streamRead, i int) []streamEntry {
	s := n.db.streams[r.keys[i]]
	entries := s.entries(idsAfter(r.cursor(s, i)), r.count, false)
	if !r.grouped {
		return entries
	}
	g := n.beginDelivery(r, r.keys[i])
	for _, e := range entries {
		if g.read != unknownPosition && !s.hasGapFrom(e.id) {
			g.read++
		} else {
			g.read = s.position(e.id)
		}
		g.lastID = e.id
		if !r.noAck {
			g.setPending(pendingEntry{e.id, r.consumer, n.wall().UnixMilli(), 1})
		}
	}
	return entries
}

// readPending delivers the consumer's pending entries of the i-th key again.
func (n *node) readPending(r *streamRead, i int) (entries []streamEntry) {
	g := n.beginDelivery(r, r.keys[i])
	pending := slices.DeleteFunc(g.pendingOf(r.consumer), func(p pendingEntry) bool { return !r.after[i].before(p.id) })
	for _, p := range firstPending(pending, r.count) {
		e, exists := n.db.streams[r.keys[i]].entry(p.id)
		if exists {
			g.setPending(pendingEntry{p.id, r.consumer, n.wall().UnixMilli(), p.deliveries + 1})
		}
		entries = append(entries, e)
	}
	return entries
}

// beginDelivery returns the reader's group, and marks it for replication.
func (n *node) beginDelivery(r *streamRead, key string) *consumerGroup {
	g := n.db.streams[key].groups[r.group]
	n.touchConsumer(key, g, r.consumer)
	n.written = append(n.written, n.id(key))
	return g
}

// wakeReader answers a blocked read if a key has new entries, or has lost the reader's group.
func (n *node) wakeReader(w *waiter, key string) {
	r, s := w.read, n.db.streams[key]
	switch i := slices.Index(r.keys, key); {
	case r.grouped && s == nil:
		n.answer(w, func(peer *replyWriter) { fail(peer, "UNBLOCKED the stream key no longer exists") })
	case r.grouped && s.groups[r.group] == nil:
		n.answer(w, func(peer *replyWriter) {
			fail(peer, "NOGROUP the consumer group this client was blocked on no longer exists")
		})
	case s != nil && r.cursor(s, i).before(s.lastID):
		n.answer(w, func(peer *replyWriter) { writeStreams(peer, mapReply{key, n.readNew(r, i)}) })
	}
}

// writeStreams writes keys with their entries: a map in RESP3, and an array of pairs in RESP2.
func writeStreams(peer *replyWriter, found mapReply) {
	if peer.Resp3 {
		writeReply(peer, found)
		return
	}
	peer.WriteLen(len(found) / 2)
	for pair := range slices.Chunk([]any(found), 2) {
		writeReply(peer, pair)
	}
}
