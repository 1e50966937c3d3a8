package cluster

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Hashes identifies the owners in a Redis hash. Locks store an owner and a count in one of four layouts,
// each of which may leave fields behind after a release:
//
//	{TOKEN: 2}                     a field named after the owner holds the count
//	{owner: TOKEN, fence: 7}       a field holds the owner, beside one that counts
//	{mode: write, TOKEN: 1}        like the first, with a field for the mode
//	{index: 7}                     the owner is a number, which was set and not counted
//	{fence: 7}, {owner: "", ...}   nobody
//
// The zero value is ready to use. It is not safe for concurrent use.
type Hashes struct {
	// labels are the fields of hashes that had their owner in a value. Their names are not owners.
	labels map[string]bool
	// assigned reports for each short word whether that field has only been set, never incremented.
	assigned map[string]bool
}

// longestLabel limits the words that may name a field. A longer one may be a random token.
const longestLabel = 7

// Observe records how a command, whose name is in capitals and is also args[0], writes fields.
func (h *Hashes) Observe(name string, args []string) {
	set := name == "HSET" || name == "HMSET" || name == "HSETNX"
	if !set && name != "HINCRBY" {
		return
	}
	if h.assigned == nil {
		h.assigned = map[string]bool{}
	}
	for i := 2; i < len(args); i += 2 {
		if only, seen := h.assigned[args[i]]; len(args[i]) <= longestLabel && !notWord(args[i]) {
			h.assigned[args[i]] = set && (only || !seen)
		}
	}
}

// Owners returns the owners in a hash, in a fixed order, and its numeric value if it has exactly one.
func (h *Hashes) Owners(fields map[string]string) (tokens []string, count string) {
	var names []string // of fields that hold a number
	for _, f := range slices.Sorted(maps.Keys(fields)) {
		switch v := fields[f]; {
		case IsNumber(v):
			names = append(names, f)
			count = v
		case v != "":
			tokens = append(tokens, v)
		}
	}
	if len(names) != 1 {
		count = ""
	}
	if len(fields) == 1 && len(names) == 1 && h.assigned[names[0]] && !h.labels[names[0]] {
		return []string{names[0] + "=" + count}, ""
	}
	// A string with non-letters is more likely to be a token than a plain word is.
	better := slices.ContainsFunc(names, notWord)
	if len(tokens) > 0 && (slices.ContainsFunc(tokens, notWord) || !better) {
		h.label(fields)
		return slices.Sorted(slices.Values(tokens)), count
	}
	return slices.DeleteFunc(names, func(f string) bool { return h.labels[f] || better && !notWord(f) }), count
}

func (h *Hashes) label(fields map[string]string) {
	if h.labels == nil {
		h.labels = map[string]bool{}
	}
	for f := range fields {
		h.labels[f] = true
	}
}

// IsNumber reports whether value is an integer, such as a fence or a count, rather than a token.
func IsNumber(value string) bool {
	_, err := strconv.ParseInt(value, 10, 64)
	return err == nil && len(value) < 20
}

// notWord reports whether s has a character other than a letter or underscore, as most tokens do.
func notWord(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsLetter(r) && r != '_' })
}
