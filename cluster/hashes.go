package cluster

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Hashes identifies the owners in a hash. There are four ways to write an owner and a
// count, and each may leave something behind when the owner has gone:
//
//	{TOKEN: 2}                     a field named after the owner holds the count
//	{owner: TOKEN, fence: 7}       a field holds the owner, beside one that counts
//	{mode: write, TOKEN: 1}        as the first, beside a word that says how
//	{index: 7}                     the owner is a number, which was set and not counted
//	{fence: 7}, {owner: "", ...}   nobody
//
// The zero value is ready. It is not safe for use by several goroutines.
type Hashes struct {
	// labels are fields that stood beside an owner in a value: they name none.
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

// Owners says whom a hash names, in a fixed order, and the one number in it.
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
	// What is no word names better than what is one.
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

// IsNumber tells a fence or a count from a token.
func IsNumber(value string) bool {
	_, err := strconv.ParseInt(value, 10, 64)
	return err == nil && len(value) < 20
}

// notWord says that a text is not of letters alone, as few tokens are.
func notWord(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsLetter(r) && r != '_' })
}
