package sim

import (
	"slices"
	"strings"
)

// streamHandler returns the handler of a stream command that never blocks, or nil.
func streamHandler(name string) dataHandler {
	switch name {
	case "XADD":
		return orError((*node).xadd)
	case "XTRIM":
		return orError((*node).xtrim)
	case "XDEL":
		return orError((*node).xdel)
	case "XLEN":
		return orError((*node).xlen)
	case "XRANGE", "XREVRANGE":
		return orError((*node).xrange)
	case "XSETID":
		return orError((*node).xsetid)
	case "XGROUP":
		return orError((*node).xgroup)
	case "XACK":
		return orError((*node).xack)
	case "XPENDING":
		return orError((*node).xpending)
	case "XCLAIM":
		return orError((*node).xclaim)
	case "XAUTOCLAIM":
		return orError((*node).xautoclaim)
	case "XINFO":
		return orError((*node).xinfo)
	}
	return nil
}

// addOptions are the arguments of XADD and XTRIM.
type addOptions struct {
	trimming
	mustExist       bool
	id              streamID
	autoID, autoSeq bool
	pairs           []string
}

// unsimulatedAddOptions concern consumer groups and idempotent producers.
var unsimulatedAddOptions = []string{"KEEPREF", "DELREF", "ACKED", "IDMP", "IDMPAUTO"}

func (n *node) parseAddOptions(args []string) (o addOptions, problem string) {
	name := upper(args[0])
	hasLimit := false
	for rest := args[2:]; len(rest) > 0 && problem == ""; {
		switch word := upper(rest[0]); {
		case (word == "MAXLEN" || word == "MINID") && len(rest) > 1:
			rest, problem = o.parseThreshold(word, rest[1:])
		case word == "LIMIT" && len(rest) > 1:
			o.limit, problem = nonNegative(rest[1], "ERR The LIMIT argument must be >= 0.")
			hasLimit = true
			rest = rest[2:]
		case slices.Contains(unsimulatedAddOptions, word):
			problem = n.world.recordUnsimulated(name + " " + word)
		case name == "XTRIM":
			problem = errSyntax
		case word == "NOMKSTREAM":
			o.mustExist = true
			rest = rest[1:]
		default:
			problem = o.parseID(word)
			o.pairs = rest[1:]
			rest = nil
		}
	}
	switch {
	case problem != "":
	case o.limit > 0 && o.strategy == "":
		problem = "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy"
	case name == "XTRIM" && o.strategy == "":
		problem = "ERR syntax error, XTRIM must be called with a trimming strategy"
	case hasLimit && !o.approximate:
		problem = "ERR syntax error, LIMIT cannot be used without the special ~ option"
	case !hasLimit && o.approximate:
		o.limit = 100 * maxBlockEntries
	}
	return o, problem
}

// parseThreshold parses what follows MAXLEN or MINID.
func (t *trimming) parseThreshold(strategy string, args []string) (rest []string, problem string) {
	if t.strategy != "" {
		return nil, "ERR syntax error, MAXLEN and MINID options at the same time are not compatible"
	}
	t.strategy = strategy
	if len(args) > 1 && (args[0] == "~" || args[0] == "=") {
		t.approximate = args[0] == "~"
		args = args[1:]
	}
	var ok bool
	if strategy == "MAXLEN" {
		t.maxLen, problem = nonNegative(args[0], "ERR The MAXLEN argument must be >= 0.")
	} else if t.minID, ok = parseStreamID(args[0], 0); !ok {
		problem = errStreamID
	}
	return args[1:], problem
}

// nonNegative parses an integer for which a negative value has an error of its own.
func nonNegative(s, ifNegative string) (v int64, problem string) {
	v, ok := integer(s)
	switch {
	case !ok:
		return 0, errInteger
	case v < 0:
		return 0, ifNegative
	}
	return v, ""
}

func (o *addOptions) parseID(s string) (problem string) {
	o.autoID = s == "*"
	if s, o.autoSeq = strings.CutSuffix(s, "-*"); o.autoSeq {
		s += "-0"
	}
	var ok bool
	if o.id, ok = parseStreamID(s, 0); !ok && !o.autoID {
		return errStreamID
	}
	return ""
}

// newID returns the ID for a new entry, which is valid if it is greater than last.
func (o *addOptions) newID(last streamID, now uint64) streamID {
	switch {
	case o.autoID && now > last.ms:
		return streamID{now, 0}
	case o.autoID:
		return last.next()
	case o.autoSeq && o.id.ms == last.ms:
		return streamID{last.ms, last.seq + 1}
	}
	return o.id
}

func (n *node) xadd(args []string) (reply any, problem string) {
	o, problem := n.parseAddOptions(args)
	switch {
	case problem != "":
		return nil, problem
	case len(o.pairs) == 0 || len(o.pairs)%2 == 1:
		return nil, wrongArity(args[0])
	case !o.autoID && !o.autoSeq && o.id == minStreamID:
		return nil, "ERR The ID specified in XADD must be greater than 0-0"
	}
	key := args[1]
	s, problem := n.streamAt(key)
	if problem != "" || s == nil && o.mustExist {
		return nil, problem
	}
	if s == nil {
		s = n.putStream(key, &stream{})
	}
	if s.lastID == maxStreamID {
		return nil, "ERR The stream has exhausted the last possible ID, unable to add more items"
	}
	id := o.newID(s.lastID, uint64(n.wall().UnixMilli()))
	if !s.lastID.before(id) {
		return nil, "ERR The ID specified in XADD is equal or smaller than the target stream top item"
	}
	s.add(streamEntry{id, slices.Clone(o.pairs)})
	n.changed(key, "xadd")
	if s.trim(o.trimming) > 0 {
		n.notify(key, "xtrim")
	}
	return id, ""
}

func (n *node) xtrim(args []string) (reply any, problem string) {
	o, problem := n.parseAddOptions(args)
	if problem != "" {
		return nil, problem
	}
	s, problem := n.streamAt(args[1])
	if s == nil {
		return 0, problem
	}
	removed := s.trim(o.trimming)
	if removed > 0 {
		n.changed(args[1], "xtrim")
	}
	return removed, ""
}

func (n *node) xdel(args []string) (reply any, problem string) {
	s, problem := n.streamAt(args[1])
	if s == nil {
		return 0, problem
	}
	removed, problem := removeEach(args[2:], s.delete)
	if removed > 0 {
		n.changed(args[1], "xdel")
	}
	return removed, problem
}

// removeEach calls remove for each ID if all are valid, and counts its successes.
func removeEach(args []string, remove func(streamID) bool) (removed int, problem string) {
	ids, invalid := leadingStreamIDs(args)
	if len(invalid) > 0 {
		return 0, errStreamID
	}
	for _, id := range ids {
		if remove(id) {
			removed++
		}
	}
	return removed, ""
}

func (n *node) xlen(args []string) (reply any, problem string) {
	s, problem := n.streamAt(args[1])
	if s == nil {
		return 0, problem
	}
	return s.length, ""
}

// xrange implements XRANGE and XREVRANGE.
func (n *node) xrange(args []string) (reply any, problem string) {
	start, end := args[2], args[3]
	reverse := strings.EqualFold(args[0], "XREVRANGE")
	if reverse {
		start, end = end, start
	}
	r, problem := parseIDRange(start, end)
	if problem != "" {
		return nil, problem
	}
	var count int64
	for option := range slices.Chunk(args[4:], 2) {
		if len(option) < 2 || !strings.EqualFold(option[0], "COUNT") {
			return nil, errSyntax
		}
		var ok bool
		if count, ok = integer(option[1]); !ok {
			return nil, errInteger
		}
	}
	switch s, problem := n.streamAt(args[1]); {
	case s == nil:
		return []any{}, problem
	case len(args) > 4 && count <= 0:
		return nullArray{}, ""
	default:
		return s.entries(r, count, reverse), ""
	}
}

func (n *node) xsetid(args []string) (reply any, problem string) {
	id, ok := parseStreamID(args[2], 0)
	if !ok {
		return nil, errStreamID
	}
	added, maxDeleted := int64(-1), minStreamID
	for option := range slices.Chunk(args[3:], 2) {
		switch word := upper(option[0]); {
		case word == "ENTRIESADDED" && len(option) == 2:
			if added, problem = nonNegative(option[1], "ERR entries_added must be positive"); problem != "" {
				return nil, problem
			}
		case word == "MAXDELETEDID" && len(option) == 2:
			if maxDeleted, ok = parseStreamID(option[1], 0); !ok {
				return nil, errStreamID
			}
			if id.before(maxDeleted) {
				return nil, "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id"
			}
		default:
			return nil, errSyntax
		}
	}
	s, problem := n.streamAt(args[1])
	switch {
	case problem != "":
		return nil, problem
	case s == nil:
		return nil, errNoKey
	case id.before(s.maxDeleted):
		return nil, "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id"
	case id.before(s.newest().id):
		return nil, "ERR The ID specified in XSETID is smaller than the target stream top item"
	case added >= 0 && added < s.length:
		return nil, "ERR The entries_added specified in XSETID is smaller than the target stream length"
	}
	s.lastID = id
	if added >= 0 {
		s.added = added
	}
	if maxDeleted != minStreamID {
		s.maxDeleted = maxDeleted
	}
	n.notify(args[1], "xsetid")
	return okReply{}, ""
}
