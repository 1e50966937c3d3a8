// Package plans limits the search of an application to the plans that a test is about.
package plans

import (
	"regexp"
	"sync/atomic"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// Matching returns a value for the field Selects of a search. It selects the plans whose text matches a regular
// expression, and fails the test if the search lists none. The search is whole if the expression is empty, and
// with the build tag long.
func Matching(t testing.TB, pattern string) func(plan.Plan) bool {
	t.Helper()
	if pattern == "" || needs.Long() {
		return nil
	}
	selected := regexp.MustCompile(pattern)
	var wasListed atomic.Bool
	t.Cleanup(func() {
		if !wasListed.Load() {
			t.Errorf("the search has listed no plan that matches %s", pattern)
		}
	})
	return func(p plan.Plan) bool {
		matches := selected.MatchString(p.String())
		if matches {
			wasListed.Store(true)
		}
		return matches
	}
}
