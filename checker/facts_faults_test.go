package checker

import (
	"maps"
	"testing"
)

// Kinds are counted even if the list is truncated to one example. A complete list has no counts.
func TestEveryKindIsCounted(t *testing.T) {
	var found []Found
	for kind, n := range map[string]int{Deleted: maxListed + 50, Overwritten: 2, ExpiredEarly: 1} {
		for range n {
			found = append(found, Found{Kind: kind})
		}
	}
	r := Result{}.withViolations(found, []string{Deleted, Overwritten, ExpiredEarly})
	listed := map[string]int{}
	for _, v := range r.Violations {
		listed[v.Kind]++
	}
	if want := map[string]int{Deleted: maxListed - 2, Overwritten: 1, ExpiredEarly: 1}; !maps.Equal(listed, want) {
		t.Errorf("listed are %v, want %v", listed, want)
	}
	if want := map[string]int{Deleted: maxListed + 50, Overwritten: 2, ExpiredEarly: 1}; !maps.Equal(r.Kinds, want) {
		t.Errorf("counted are %v, want %v", r.Kinds, want)
	}
	if r := (Result{}).withViolations(found[:3], nil); r.Kinds != nil || len(r.Violations) != 3 {
		t.Errorf("three violations: %d listed, and the kinds are counted: %v", len(r.Violations), r.Kinds)
	}
}
