package sim

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// The SCAN commands iterate over a hash table a few entries at a time. An entry that exists throughout
// is always returned, whatever else is added or removed, because the cursor is a position in hash order
// rather than a count of entries.

// entry is a result of a scan: a key, or a member with its value or score.
type entry struct {
	name, value string
	place       uint64
}

// scanOptions are those of the request.
type scanOptions struct {
	cursor        uint64
	count         int
	pattern, kind string
}

func parseScan(cursor string, words []string, ofKeys bool) (o scanOptions, problem string) {
	o.count = 10
	var ok bool
	if o.cursor, ok = unsigned(cursor); !ok {
		return o, "ERR invalid cursor"
	}
	for i := 0; i < len(words); i += 2 {
		word, more := strings.ToUpper(words[i]), i+1 < len(words)
		switch {
		case word == "COUNT" && more:
			count, ok := integer(words[i+1])
			if !ok {
				return o, errInteger
			}
			if count < 1 {
				return o, errSyntax
			}
			o.count = int(min(count, 1<<30))
		case word == "MATCH" && more:
			o.pattern = words[i+1]
		case word == "TYPE" && more && ofKeys:
			o.kind = words[i+1]
		default:
			return o, errSyntax
		}
	}
	return o, ""
}

// keys implements KEYS.
func (n *node) keys(peer *replyWriter, args []string) {
	writeList(peer, slices.DeleteFunc(n.db.Keys(), func(key string) bool { return !matches(args[1], key) }))
}

// scanKeys implements SCAN.
func (n *node) scanKeys(peer *replyWriter, args []string) {
	o, problem := parseScan(args[1], args[2:], true)
	if problem != "" {
		fail(peer, problem)
		return
	}
	var all []entry
	for _, key := range n.db.Keys() {
		all = append(all, entry{name: key})
	}
	next, found := o.page(all, false)
	if o.kind != "" {
		found = slices.DeleteFunc(found, func(e entry) bool { return !strings.EqualFold(n.db.Type(e.name), o.kind) })
	}
	writeScan(peer, next, found, false)
}

// The limits, in entries and in bytes per entry, up to which Redis encodes a hash, a sorted set, a set or a set of
// integers compactly. A scan returns such a key in one page.
const (
	smallHash, smallZset, smallSet, smallIntSet = 512, 128, 128, 512
	smallValue                                  = 64
)

// scanMembers implements HSCAN, SSCAN and ZSCAN.
func (n *node) scanMembers(peer *replyWriter, args []string) {
	if _, problem := parseScan(args[2], nil, false); problem != "" {
		fail(peer, problem)
		return
	}
	want := map[byte]string{'H': "hash", 'S': "set", 'Z': "zset"}[args[0][0]&^0x20]
	switch kind := n.db.Type(args[1]); {
	case kind == "":
		writeScan(peer, 0, nil, false)
		return
	case kind != want:
		fail(peer, errWrongType)
		return
	}
	o, problem := parseScan(args[2], args[3:], false)
	if problem != "" {
		fail(peer, problem)
		return
	}
	s, all, most := n.stateOf(args[1]), []entry(nil), 0
	switch want {
	case "hash":
		most = smallHash
		for f, v := range s.hash {
			all = append(all, entry{name: f, value: v})
		}
	case "zset":
		most = smallZset
		for m, score := range s.zset {
			all = append(all, entry{name: m, value: formatDouble(score)})
		}
	default:
		most = smallIntSet
		for _, m := range s.set {
			all = append(all, entry{name: m})
			if _, number := integer(m); !number {
				most = smallSet
			}
		}
	}
	whole := len(all) <= most && !slices.ContainsFunc(all, func(e entry) bool { return len(e.name) > smallValue || len(e.value) > smallValue })
	next, found := o.page(all, whole)
	writeScan(peer, next, found, want != "set")
}

// page returns the next cursor and a page of entries, starting at the request's cursor.
func (o scanOptions) page(all []entry, whole bool) (next uint64, found []entry) {
	for i := range all {
		all[i].place = fnv1a(all[i].name)>>16 + 1 // 0 is the beginning
	}
	slices.SortFunc(all, func(a, b entry) int { return cmp.Or(cmp.Compare(a.place, b.place), strings.Compare(a.name, b.name)) })
	for i, e := range all {
		if e.place < o.cursor && !whole {
			continue
		}
		if !whole && len(found) >= o.count && e.place != all[i-1].place {
			next = e.place
			break
		}
		found = append(found, e)
	}
	if o.pattern != "" {
		found = slices.DeleteFunc(found, func(e entry) bool { return !matches(o.pattern, e.name) })
	}
	return next, found
}

func writeScan(peer *replyWriter, next uint64, found []entry, values bool) {
	peer.WriteLen(2)
	peer.WriteBulk(strconv.FormatUint(next, 10))
	size := len(found)
	if values {
		size *= 2
	}
	peer.WriteLen(size)
	for _, e := range found {
		peer.WriteBulk(e.name)
		if values {
			peer.WriteBulk(e.value)
		}
	}
}
