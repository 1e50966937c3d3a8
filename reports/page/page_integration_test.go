//go:build integration

package page_test

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
)

// opsOfALongRun is how many ops the tests of long runs have: a fifth of what is
// promised, or with the tag long all of it.
func opsOfALongRun() int {
	if needs.Long() {
		return 100_000
	}
	return 20_000
}

// TestSizeOfALongRun holds the size of a long run's page: under 145 bytes an op
// beside what every page has, which is less than 15 MB for 100,000. The time is measured by BenchmarkWrite.
func TestSizeOfALongRun(t *testing.T) {
	h := many(opsOfALongRun())
	r := verdict.Conclude(reports.Run{Scenario: "many", Lock: "basic", World: "sim", Checks: []checker.Result{{Name: "exclusion", Applies: true, Verdict: checker.Pass}}})
	began := time.Now()
	text := write(t, r, h)
	t.Logf("%d events, %d bytes, %v", len(h.Events), len(text), time.Since(began))
	const everyPage = 400_000
	if len(text) > everyPage+145*opsOfALongRun() {
		t.Errorf("the page has %d bytes for %d ops", len(text), opsOfALongRun())
	}
}
