package checker

import (
	"cmp"
	"slices"
)

// maxListed is the maximum number of violations that a check lists. Its figures count them all.
const maxListed = 100

// withViolations returns r with the violations added, sorted by the order of their kinds in gravity.
func (r Result) withViolations(found []Found, gravity []string) Result {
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

// list stores violations, which must be sorted by gravity, and counts the kinds if not all fit.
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

// count sets Kinds to the nonzero counts.
func (r *Result) count(kinds map[string]int) {
	r.Kinds = map[string]int{}
	for kind, n := range kinds {
		if n > 0 {
			r.Kinds[kind] = n
		}
	}
}

// listed selects the violations to list: the first ones of a sorted list, and at least one of
// each kind.
func listed(found []Found) []Found {
	if len(found) <= maxListed {
		return found
	}
	kinds := map[string]bool{}
	for _, v := range found {
		kinds[v.Kind] = true
	}
	var out []Found
	for _, v := range found {
		if len(out)+len(kinds) < maxListed || kinds[v.Kind] {
			out = append(out, v)
			delete(kinds, v.Kind)
		}
	}
	return out
}
