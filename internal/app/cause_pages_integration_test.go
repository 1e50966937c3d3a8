//go:build integration && linux

package app_test

import "testing"

// TestCausePagesOfCostlyExamples checks the example schedules that need a server, Python or a long search.
func TestCausePagesOfCostlyExamples(t *testing.T) {
	for _, a := range pageExamples() {
		if a.isQuick() {
			continue
		}
		t.Run(string(a.cause), func(t *testing.T) {
			switch {
			case a.work != nil:
				a.checkPage(t, a.function(false))
			case a.program != "":
				a.checkPage(t, a.python(t)(false))
			case a.httpWork != nil:
				a.checkPage(t, ticketService(t).variants(t, a.httpWork)(false))
			default:
				a.checkPage(t, ticketDatabase(t).variants(t, a.sqlWork)(false))
			}
		})
	}
}
