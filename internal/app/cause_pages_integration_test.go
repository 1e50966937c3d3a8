//go:build integration && linux

package app_test

import "testing"

// TestCausePagesWithServers checks the manual's pages whose example needs a server or Python.
func TestCausePagesWithServers(t *testing.T) {
	for _, a := range pageExamples() {
		if a.work != nil {
			continue
		}
		t.Run(string(a.cause), func(t *testing.T) {
			switch {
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
