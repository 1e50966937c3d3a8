//go:build integration

package app_test

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// readsTornPair needs two preemptions, and its SCAN rules out predictions.
func readsTornPair(n node) {
	n.do("SCAN", 0)
	if n.id == 1 {
		n.do("SET", "state", "a")
		n.do("SET", "state", "b")
	} else {
		time.Sleep(300 * time.Millisecond)
		if first := n.do("GET", "state"); first == "a" && n.do("GET", "state") == "b" && !n.fixed {
			n.do("SET", "paid", "twice")
		}
	}
	n.lock("lock")
	time.Sleep(400 * time.Millisecond)
	n.do("SETNX", "paid", "x")
	n.unlock("lock")
}

func TestAllOrdersAreClaimedOnlyIfCovered(t *testing.T) {
	for _, c := range []struct {
		app    *runner.App
		search search.Search
		all    float64
		gap    string // a label for the reason why the orders cannot be covered, if there is one
	}{
		{shop{}.app(), search.Search{}, 6, ""},
		{shop{}.app(), search.Search{Options: options.Options{Orders: 4}}, 0, ""},
		{shop{renews: true, work: time.Second}.app(), search.Search{Options: options.Options{Workers: 2}}, 0, "timer"},
		{nodeApp(readsTornPair, node.paidOnce, true), search.Search{Options: options.Options{Workers: 2}}, 0, "SCAN"},
	} {
		_, report := runSearch(t, c.app, c.search)
		got := report.Coverage().Orders
		exceedsLimit := c.search.Orders > 0 && got.Runs > c.search.Orders
		if got.All != c.all || exceedsLimit {
			t.Errorf("%+v, want %v orders", got, c.all)
		}
		if c.gap != "" {
			golden.Wording(t, got.Gap, c.gap)
		} else if got.Gap != "" {
			t.Errorf("%+v, want no gap", got)
		}
	}
}
