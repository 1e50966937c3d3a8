package applications

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

func storedPair(t *testing.T, name string) (incidents.Pair, recording) {
	t.Helper()
	pairs := loadPairs(t)
	i := slices.IndexFunc(pairs, func(p incidents.Pair) bool { return p.Name == name })
	if i < 0 {
		t.Fatalf("there is no pair %q", name)
	}
	return pairs[i], readRecording(t, name)
}

// The pairs cover a limit that fails the test, a fault, threads, folded polls and SQL.
func TestWordingOfReports(t *testing.T) {
	var text strings.Builder
	for _, name := range []string{"bundle_proposal", "buffer_flush", "gift_card", "agent_run", "wallet_withdraw"} {
		p, stored := storedPair(t, name)
		for _, r := range []result{
			runWitness(t, p, p.Broken, replaying(stored.Broken)), runWitness(t, p, p.Fixed, replaying(stored.Fixed)),
		} {
			if err := reports.NewGate(&r.report).Text(&text, reports.TextOptions{Width: 100}); err != nil {
				t.Fatal(err)
			}
			text.WriteString("\n----\n")
		}
	}
	golden.Check(t, "reports.txt", text.String())
}

func TestUsersTextStaysTextInThePage(t *testing.T) {
	const markup = "<script>alert(1)</script>"
	p, stored := storedPair(t, "gift_card")
	for _, run := range stored.Broken {
		if run.Trace.IsBroken() {
			run.Trace.Broken = markup
		}
		for i := range run.Trace.Events {
			run.Trace.Events[i].Shown = markup
		}
	}
	var page strings.Builder
	if err := runWitness(t, p, p.Broken, replaying(stored.Broken)).findings[0].WriteHTML(&page); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(page.String(), "<script>") || !strings.Contains(page.String(), "&lt;script&gt;") {
		t.Errorf("the markup is missing or is not escaped:\n%s", page.String())
	}
}
