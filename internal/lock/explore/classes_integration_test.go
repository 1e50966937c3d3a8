//go:build integration

package explore

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/reports"
)

// TestEveryClassIsRun verifies the counts, and that the report lists the classes that were left out.
func TestEveryClassIsRun(t *testing.T) {
	t.Parallel()
	crashes := func(p plan) bool { return p.faults[0].kind == "client crash" }
	headline := func(f *Findings) string {
		var b strings.Builder
		if err := reports.NewGate(f.Report()).Text(&b, reports.TextOptions{}); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	one, all := explored(t, Exploration{Lock: "basic", PerClass: 1, keep: crashes}), explored(t, Exploration{Lock: "basic", keep: crashes})
	if one.ClassesRun != one.Classes || one.Classes != all.Classes || one.Played != one.Classes+len(runVariants)+1 || one.Played+one.Left != all.Played || one.Left == 0 {
		t.Errorf("%d of %d classes in %d runs, %d left out of %d", one.ClassesRun, one.Classes, one.Played, one.Left, all.Played)
	}
	if text := headline(one); strings.Contains(text, "classes of plans") {
		t.Errorf("a complete search reports:\n%s", text)
	}
	if text := headline(explored(t, Exploration{Lock: "basic", PerClass: 1, Runs: 8, keep: crashes})); !strings.Contains(text, "classes of plans") || !strings.Contains(text, "limited to 8 runs") {
		t.Errorf("an incomplete search reports:\n%s", text)
	}
}

// TestOnePlanPerClassFindsALateCleanup: redsync uses one token for all attempts of an acquire.
func TestOnePlanPerClassFindsALateCleanup(t *testing.T) {
	t.Parallel()
	f := explored(t, Exploration{Lock: "redsync-single", PerClass: 1, keep: causes("slow request at EVAL in acquire")})
	if _, ok := f.has(checks.Exclusion, "broken", "slow request at EVAL in acquire"); !ok {
		t.Errorf("not found in %d runs:\n%s", f.Played, titles(f))
	}
}
