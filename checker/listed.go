package checker

import (
	"cmp"
	"slices"
)

// mostListed is how many violations a check lists in full; the figures count
// them all.
const mostListed = 100

// with takes up what was found, gravest kinds first where not all fit.
func (r Result) with(found []Found, gravity []string) Result {
	if len(found) == 0 {
		return r
	}
	slices.SortStableFunc(found, func(a, b Found) int {
		return cmp.Compare(slices.Index(gravity, a.Kind), slices.Index(gravity, b.Kind))
	})
	r.Verdict, r.Kind, r.Reason = Violation, found[0].Kind, ""
	r.list(found)
	return r
}

// list takes up what was found, sorted by gravity, and counts the kinds where not
// all of it fits.
func (r *Result) list(found []Found) {
	r.Violations = listed(found)
	if len(found) == len(r.Violations) {
		return
	}
	kinds := map[string]int{}
	for _, v := range found {
		kinds[v.Kind]++
	}
	r.count(kinds)
}

// count notes how many there are of each kind.
func (r *Result) count(kinds map[string]int) {
	r.Kinds = map[string]int{}
	for kind, n := range kinds {
		if n > 0 {
			r.Kinds[kind] = n
		}
	}
}

// listed picks the violations to list, the first ones of a sorted list, and at
// least one of each kind: who reads the list must not miss a kind.
func listed(found []Found) []Found {
	if len(found) <= mostListed {
		return found
	}
	kinds := map[string]bool{}
	for _, v := range found {
		kinds[v.Kind] = true
	}
	var out []Found
	for _, v := range found {
		if len(out)+len(kinds) < mostListed || kinds[v.Kind] {
			out = append(out, v)
			delete(kinds, v.Kind)
		}
	}
	return out
}
