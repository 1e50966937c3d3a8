//go:build integration || race

package app_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/search"
)

// The seed decides whose request reaches Redis first.
func TestARefusalIsShownAfterTheGrantThatOvertookIt(t *testing.T) {
	a := nodeApp(func(n node) {
		n.do("GET", "paid")
		time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second + time.Duration(n.id)*time.Microsecond)))
		n.lock("lock")
		n.do("APPEND", "paid", "x")
		n.unlock("lock")
	}, node.paidOnce, false)
	for seed := range uint64(8) {
		findings, _ := runSearch(t, a, search.Search{Options: options.Options{Workers: 2, Seed: seed + 1}})
		steps := findings[0].Violation().Schedule
		first := slices.IndexFunc(steps, func(s checker.Step) bool { return strings.HasPrefix(s.What, "SET lock") })
		if !strings.HasSuffix(steps[first].What, "(acquires)") {
			t.Errorf("seed %d: a free lock is refused: %+v", seed+1, steps)
		}
	}
}
