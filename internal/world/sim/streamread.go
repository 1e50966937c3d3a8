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
		case word == "BLOCK" && len(rest) > 0 && nested && !n.admitsNewer():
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
		case word == "CLAIM" && needsGroup:
			problem = n.world.recordUnsimulated("XREADGROUP CLAIM")
		case word != "STREAMS" || len(rest) == 0:
			problem = errSyntax
		case len(rest)%2 == 1:
			problem = unbalancedStreams(needsGroup)
		case needsGroup && !r.grouped:
			problem = "ERR Missing GROUP option for XREADGROUP"
		default:
			r.keys = rest[:len(rest)/2]
			return r, n.resolveIDs(r, rest[len(rest)/2:])
		}
	}
	return nil, cmp.Or(problem, errSyntax)
}

func unbalancedStreams(isGrouped bool) string {
	command, ids := "xread", "ID, '+', or '$'"
	if isGrouped {
		command, ids = "xreadgroup", "ID or '>'"
	}
	return "ERR Unbalanced '" + command + "' list of streams: for each stream key an " + ids + " must be specified."
}

// readable returns the stream of one key of a read, or nil if there is none.
func (n *node) readable(r *streamRead, key string) (s *stream, problem string) {
	if s, problem = n.streamAt(key); problem != "" || !r.grouped {
		return s, problem
	}
	if _, _, problem = n.groupAt(key, r.group); problem != "" {
		return nil, problem + " in XREADGROUP with GROUP option"
	}
	return s, ""
}

// resolveIDs checks the keys of a read, and sets where it starts in each.
func (n *node) resolveIDs(r *streamRead, ids []string) (problem string) {
	r.after = make([]streamID, len(ids))
	for i, key := range r.keys {
		s, problem := n.readable(r, key)
		if problem != "" {
			return problem
		}
		switch id, ok := parseStreamID(ids[i], 0); {
		case ok:
			r.after[i] = id
		case ids[i] == ">" && r.grouped:
			r.after[i] = undelivered
		case ids[i] == ">":
			return "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option."
		case ids[i] == "+" && !r.grouped:
			return n.world.recordUnsimulated("XREAD with the ID +")
		case ids[i] != "$" && ids[i] != "+":
			return errStreamID
		case r.grouped:
			return "ERR The " + ids[i] + " ID is meaningless in the context of XREADGROUP: you want to read the " +
				"history of this consumer by specifying a proper ID, or use the > ID to get new messages. " +
				"The " + ids[i] + " ID would just return an empty result set."
		case s != nil:
			r.after[i] = s.lastID
		}
	}
	return ""
}

// xread implements XREAD and XREADGROUP. In a script or a transaction, it never blocks.
func (n *node) xread(peer *replyWriter, args []string, nested bool) {
	name := upper(args[0])
	n.remember(n.session, commandSpecs[name], streamReadKeys(args))
	r, problem := n.parseStreamRead(args, nested)
	if problem != "" {
		fail(peer, problem)
		return
	}
	switch found := n.readStreams(r); {
	case found != nil:
		writeStreams(peer, found)
	case !r.blocks || nested || n.session.executing:
		writeNullArray(peer)
	case n.replica:
		n.unsimulated(peer, "XREAD BLOCK on a replica")
	default:
		n.hold(&waiter{s: n.session, name: name, args: args, keys: r.keys, until: r.until, read: r})
	}
}

// readStreams returns the keys that have something for a read, each followed by its entries.
func (n *node) readStreams(r *streamRead) (found mapReply) {
	for i, key := range r.keys {
		s := n.db.streams[key]
		isWritten := r.grouped && n.touchConsumer(key, s.groups[r.group], r.consumer)
		before := len(found)
		switch {
		case s == nil:
		case r.grouped && r.after[i] != undelivered:
			found = append(found, key, n.readPending(r, i))
		case r.cursor(s, i).before(s.newest().id):
			found = append(found, key, n.readNew(r, i))
		}
		if isWritten || r.grouped && len(found) > before {
			n.written = append(n.written, n.id(key))
		}
	}
	return found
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
	g := s.groups[r.group]
	for _, e := range entries {
		if g.read != unknownPosition && !g.lastID.before(s.oldest().id) && !s.hasGapFrom(g.lastID) {
			g.read++
		} else {
			g.read = s.position(e.id)
		}
		g.lastID = e.id
		if !r.noAck {
			g.setPending(pendingEntry{e.id, r.consumer, n.wall().UnixMilli(), 1})
			g.activate(r.consumer)
		}
	}
	return entries
}

// readPending delivers the consumer's pending entries of the i-th key again.
func (n *node) readPending(r *streamRead, i int) (entries []streamEntry) {
	g := n.db.streams[r.keys[i]].groups[r.group]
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

// wakeReader repeats a blocked read after a change of a key. If it finds nothing, it waits behind the other readers.
func (n *node) wakeReader(w *waiter, changed string) {
	r := w.read
	if !r.grouped && n.db.streams[changed] == nil {
		return
	}
	n.remember(w.s, commandSpecs[w.name], r.keys)
	for _, key := range r.keys {
		if _, problem := n.readable(r, key); problem != "" {
			n.answer(w, func(peer *replyWriter) { fail(peer, problem) })
			return
		}
	}
	if found := n.readStreams(r); found != nil {
		n.answer(w, func(peer *replyWriter) { writeStreams(peer, found) })
		return
	}
	n.release(w.s)
	n.hold(w)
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
