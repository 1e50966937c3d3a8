package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// maxListed is the maximum number of violations that a check describes. Its figures count them all. It only bounds
// the memory for a history in which everybody holds the lock at once.
const maxListed = 20_000

// MaxReported is the number of violations of one check that a verdict lists, unless they have more causes than that.
const MaxReported = 100

// Shortened returns a result that lists only some of its violations, and counts all.
func (r Result) Shortened(kept []Found) Result {
	if len(kept) == len(r.Violations) {
		return r
	}
	if r.Kinds == nil {
		r.count(kindsOf(r.Violations))
	}
	if more := int(r.Figures["overlaps"]) - len(kept); more > 0 {
		_, unclassified, _ := strings.Cut(r.Reason, " more were found")
		r.Reason = fmt.Sprintf("%d overlaps are listed, and %d more were found%s", len(kept), more, unclassified)
	}
	r.Violations = kept
	return r
}

func kindsOf(found []Found) map[string]int {
	kinds := map[string]int{}
	for _, v := range found {
		kinds[v.Kind]++
	}
	return kinds
}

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
	r.count(kindsOf(found))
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

// listed selects the violations to describe.
func listed(found []Found) []Found { return firstOfEachKind(found, maxListed) }

// firstOfEachKind selects the first violations of a list up to a limit, and at least one of each kind.
func firstOfEachKind(found []Found, limit int) []Found {
	if len(found) <= limit {
		return found
	}
	kinds := map[string]bool{}
	for _, v := range found {
		kinds[v.Kind] = true
	}
	var out []Found
	for _, v := range found {
		if len(out)+len(kinds) < limit || kinds[v.Kind] {
			out = append(out, v)
			delete(kinds, v.Kind)
		}
	}
	return out
}
