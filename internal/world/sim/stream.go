package sim

import "slices"

// stream is the value of a stream key. The node implements streams itself, because those of miniredis
// cannot be copied with their groups and do not trim as Redis does. miniredis holds only a placeholder,
// so that the key exists and has its type.
type stream struct {
	blocks             []streamBlock
	length             int64
	added              int64 // entries ever added
	lastID, maxDeleted streamID
	groups             map[string]*consumerGroup
}

// streamEntry is immutable. Its pairs are fields and values, or nil for a pending entry that was deleted.
type streamEntry struct {
	id    streamID
	pairs []string
}

// streamAt returns the stream of a key, or nil if there is none.
func (n *node) streamAt(key string) (s *stream, problem string) {
	s = n.db.streams[key]
	if s == nil && n.db.Exists(key) {
		return nil, errWrongType
	}
	return s, ""
}

// putStream stores a copy of s under an absent key, and returns the copy.
func (n *node) putStream(key string, s *stream) *stream {
	_, _ = n.db.XAdd(key, "0-1", nil) // cannot fail: the key is absent
	n.db.streams[key] = s.clone()
	return n.db.streams[key]
}

// clone returns an independent copy. It shares the entries, since each write to a replicated stream
// makes a copy.
func (s *stream) clone() *stream {
	c := *s
	c.blocks = slices.Clone(s.blocks)
	for i := range c.blocks {
		c.blocks[i].entries = slices.Clip(c.blocks[i].entries)
	}
	c.groups = make(map[string]*consumerGroup, len(s.groups))
	for name, g := range s.groups {
		c.groups[name] = g.clone()
	}
	return &c
}

func (s *stream) add(e streamEntry) {
	if len(s.blocks) == 0 || !s.blocks[len(s.blocks)-1].fits(e) {
		s.blocks = append(s.blocks, newStreamBlock(e))
	}
	s.blocks[len(s.blocks)-1].add(e)
	s.lastID = e.id
	s.length++
	s.added++
}

// entries returns the first count entries of a range, or all if count is 0.
func (s *stream) entries(r idRange, count int64, reverse bool) (found []streamEntry) {
	blocks, entries := slices.All[[]streamBlock], slices.All[[]streamEntry]
	if reverse {
		blocks, entries = slices.Backward, slices.Backward
	}
	for _, b := range blocks(s.blocks) {
		if b.last.before(r.start) || r.end.before(b.first.id) {
			continue
		}
		for _, e := range entries(b.entries) {
			if !r.contains(e.id) {
				continue
			}
			found = append(found, e)
			if int64(len(found)) == count {
				return found
			}
		}
	}
	return found
}

func (s *stream) entry(id streamID) (e streamEntry, exists bool) {
	if found := s.entries(idRange{id, id}, 1, false); found != nil {
		return found[0], true
	}
	return streamEntry{id: id}, false
}

func (s *stream) oldest() streamEntry { return s.edge(false) }
func (s *stream) newest() streamEntry { return s.edge(true) }

// edge returns the first or last entry, or the zero entry if the stream is empty.
func (s *stream) edge(last bool) streamEntry {
	if s.length == 0 {
		return streamEntry{}
	}
	return s.entries(allStreamIDs, 1, last)[0]
}

// delete removes an entry, and reports whether it existed.
func (s *stream) delete(id streamID) bool {
	if _, exists := s.entry(id); !exists {
		return false
	}
	i := slices.IndexFunc(s.blocks, func(b streamBlock) bool { return !b.last.before(id) })
	b := &s.blocks[i]
	b.entries = slices.DeleteFunc(slices.Clone(b.entries), func(e streamEntry) bool { return e.id == id })
	if len(b.entries) == 0 {
		s.blocks = slices.Delete(s.blocks, i, i+1)
	}
	s.length--
	if s.maxDeleted.before(id) {
		s.maxDeleted = id
	}
	return true
}

// trimming selects the oldest entries of a stream for removal. The zero value selects none.
type trimming struct {
	strategy    string // MAXLEN or MINID
	maxLen      int64
	minID       streamID
	approximate bool  // only whole blocks
	limit       int64 // the most entries to remove; 0 for no limit
}

// trim returns the number of entries that it removed.
func (s *stream) trim(t trimming) int64 {
	removable := func(count int64, last streamID) bool {
		if t.strategy == "MAXLEN" {
			return s.length-max(count, 1) >= t.maxLen
		}
		return last.before(t.minID)
	}
	before := s.length
	for len(s.blocks) > 0 {
		b := &s.blocks[0]
		count := int64(len(b.entries))
		if t.limit > 0 && before-s.length+count > t.limit {
			break
		}
		if !removable(count, b.last) {
			for !t.approximate && len(b.entries) > 0 && removable(1, b.entries[0].id) {
				b.entries = b.entries[1:]
				s.length--
			}
			break
		}
		s.blocks = s.blocks[1:]
		s.length -= count
	}
	return before - s.length
}
