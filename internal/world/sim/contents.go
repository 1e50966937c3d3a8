package sim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Contents describes what keys of the first node hold in all databases, and whether they expire.
// Equal contents have equal descriptions. Without arguments it returns all keys. It returns false
// if one is a stream, which it does not describe.
func (w *World) Contents(keys ...string) (contents map[string]string, ok bool) {
	n := w.nodes[0]
	n.mu.Lock()
	defer n.mu.Unlock()
	contents, ok = map[string]string{}, true
	n.each(func() {
		names := keys
		if len(keys) == 0 {
			names = n.db.Keys()
		}
		for _, key := range names {
			if s := n.stateOf(key); s.kind != "" {
				expires := s.deadline != 0 || len(s.hash) > 0 && len(s.fieldDeadlines) == len(s.hash)
				elements := strings.Join(s.elements(), "\n")
				contents[key] += fmt.Sprintf("%d %s %t\n%s\n", n.db.number, s.kind, expires, elements)
				ok = ok && s.stream == nil
			}
		}
	})
	return contents, ok
}

// elements returns a key's value, whatever its kind.
func (s keyState) elements() []string {
	all := slices.Concat([]string{s.str}, s.list, slices.Sorted(slices.Values(s.set)))
	for _, field := range slices.Sorted(maps.Keys(s.hash)) {
		all = append(all, field, s.hash[field])
	}
	byRank := func(a, b string) int { return cmp.Or(cmp.Compare(s.zset[a], s.zset[b]), strings.Compare(a, b)) }
	for _, member := range slices.SortedFunc(maps.Keys(s.zset), byRank) {
		all = append(all, member, strconv.FormatFloat(s.zset[member], 'f', -1, 64))
	}
	return all
}
