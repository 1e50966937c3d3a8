//go:build long && linux

package cli

import (
	"testing"

	"github.com/holdfast-io/holdfast/reports"
)

func TestSearchOfAnApplicationWithElections(t *testing.T) {
	env := needApplications(t)
	for _, topology := range []string{"sentinel", "cluster"} {
		args := []string{"--topology", topology, "--", "python3", "tickets.py"}
		drawTickets(t, env, append(args, "broken")...).want(t, reports.ExitViolation, "invariant: write-without-lock", "/election")
		drawTickets(t, env, args...).want(t, reports.ExitExpected)
	}
}
