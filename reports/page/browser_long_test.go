//go:build integration

package page_test

import (
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
)

// Limits for a page of 100,000 ops. They apply with the tag long, on an idle machine.
const (
	longestWait = 2 * time.Second // until the diagram is there
	fewest      = 20.0            // frames a second while it is dragged
)

// TestLongRunInABrowser checks that a long run's page loads and pans, both zoomed out, where a pixel
// covers dozens of ops, and zoomed in, where every command is an arrow.
func TestLongRunInABrowser(t *testing.T) {
	strict := needs.Long()
	h := many(opsOfALongRun())
	r := verdict.Conclude(reports.Run{Scenario: "many", Lock: "basic", World: "sim", Checks: []checker.Result{{Name: "exclusion", Applies: true, Verdict: checker.Pass}}})
	address := onDisk(t, r, h)
	b := open(t)
	b.read(address)
	since := func(name string) time.Duration {
		ms := ask[float64](b, `performance.getEntriesByName(%q)[0].startTime`, name)
		return time.Duration(ms * 1e6).Round(time.Millisecond)
	}
	paint, ready := since("first-contentful-paint"), since("drawn")
	t.Logf("first paint after %v, the diagram after %v", paint, ready)
	if strict && max(paint, ready) > longestWait {
		t.Errorf("first paint after %v, the diagram after %v, want %v", paint, ready, longestWait)
	}
	b.do(chromedp.ScrollIntoView(chromedp.CSS("#lanes")))
	for _, c := range []struct {
		what string
		zoom int
	}{{"the whole run", 1}, {"a hundredth of it", 7}, {"a few ops", 11}} {
		b.do(chromedp.Click(chromedp.CSS("#fit")))
		for range c.zoom {
			b.do(chromedp.Click(chromedp.CSS("#in")))
		}
		before := b.drawn()
		rate := max(b.pan(), b.pan(), b.pan()) // the best: others use the machine too
		t.Logf("%s: %.0f frames a second", c.what, rate)
		if strict && rate < fewest {
			t.Errorf("%s pans with %.1f frames a second, want %.0f", c.what, rate, fewest)
		}
		if after := b.drawn(); after == before {
			t.Errorf("%s was not moved: %s", c.what, after)
		}
	}
	b.look("light", 1280, 2200)
	b.picture("many")
}
