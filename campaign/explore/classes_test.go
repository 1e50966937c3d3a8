package explore

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/campaign/demonstrate"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
)

func TestSpread(t *testing.T) {
	for n, want := range map[int][]int{0: {}, 1: {0}, 6: {0, 4, 2, 1, 5, 3}} {
		if got := spread(n); !slices.Equal(got, want) {
			t.Errorf("spread(%d) = %v, want %v", n, got, want)
		}
	}
}

// TestEveryClassIsRun verifies the counts, and that the report claims all classes only if it is true.
func TestEveryClassIsRun(t *testing.T) {
	sweeping(t)
	crashes := func(p plan) bool { return p.faults[0].kind == "client crash" }
	headline := func(f *Findings) string {
		var b strings.Builder
		if err := f.Report().Text(&b, reports.TextOptions{}); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	one, all := explored(t, Exploration{Lock: "basic", PerClass: 1, keep: crashes}), explored(t, Exploration{Lock: "basic", keep: crashes})
	if one.ClassesRun != one.Classes || one.Classes != all.Classes || one.Played != one.Classes+len(runVariants)+1 || one.Played+one.Left != all.Played || one.Left == 0 {
		t.Errorf("%d of %d classes in %d runs, %d left out of %d", one.ClassesRun, one.Classes, one.Played, one.Left, all.Played)
	}
	if text := headline(one); !strings.Contains(text, ", all ") || strings.Contains(text, "classes of plans") {
		t.Errorf("a complete search reports:\n%s", text)
	}
	if text := headline(explored(t, Exploration{Lock: "basic", PerClass: 1, Runs: 8, keep: crashes})); strings.Contains(text, ", all ") || !strings.Contains(text, "limited to 8 runs") {
		t.Errorf("an incomplete search reports:\n%s", text)
	}
}

// TestCallSitesDivideClasses uses a lock that sends EVAL from two places during a release.
func TestCallSitesDivideClasses(t *testing.T) {
	h := script("c1 release invoke", "c1 n1 EVAL 1 key", "c1 n1 EVAL 1 key", "c1 release ok")
	for _, c := range []struct {
		sites map[int]int
		same  bool
	}{{map[int]int{1: 7, 2: 7}, true}, {map[int]int{1: 7, 2: 8}, false}, {nil, false}} {
		var plans []plan
		for _, at := range pointsWithSites(h, c.sites) {
			if at.cmd != "" {
				plans = append(plans, planWith(fault{kind: "lost reply", at: at}))
			}
		}
		if n := classify(plans); len(plans) != 2 || (n == 1) != c.same {
			t.Errorf("sites %v: %d plans in %d classes", c.sites, len(plans), n)
		}
	}
}

// TestErrorRepliesDivideClasses: a server that is out of memory still executes DEL, unlike one
// that answers with the other errors.
func TestErrorRepliesDivideClasses(t *testing.T) {
	var plans []plan
	for _, b := range faultsAt(point{cmd: "SET", fires: true}, 0) {
		if b.kind == "error replies" {
			plans = append(plans, planWith(b))
		}
	}
	if n := classify(plans); n != len(errorReplies) {
		t.Errorf("%d kinds of error are in %d classes", len(errorReplies), n)
	}
}

// TestOnePlanPerClassFindsALateCleanup: redsync uses one token for all attempts of an acquire.
func TestOnePlanPerClassFindsALateCleanup(t *testing.T) {
	sweeping(t)
	f := explored(t, Exploration{Lock: "redsync-single", PerClass: 1, keep: causes("slow request at EVAL in acquire")})
	if _, ok := f.has(checks.Exclusion, "broken", "slow request at EVAL in acquire"); !ok {
		t.Errorf("not found in %d runs:\n%s", f.Played, titles(f))
	}
}

// TestClassesLoseNoBug compares one plan of each class with all plans.
func TestClassesLoseNoBug(t *testing.T) {
	needs.LongOnly(t, "tens of thousands of runs")
	k := kit
	k.Settle = demonstrate.Settle
	for _, lock := range []string{"basic", "watchdog", "redlock", "redsync-single", "redislock", "release-get-then-del", "extend-as-set-nx"} {
		hasBug := func(perClass int) bool {
			f, err := Exploration{Kit: k, Lock: lock, Seed: 1, PerClass: perClass}.Run(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return slices.ContainsFunc(f.Defects, func(d judge.Defect) bool { return d.Severity == checks.Bug })
		}
		if hasBug(0) && !hasBug(1) {
			t.Errorf("%s: its bug needs more than one plan of each class", lock)
		}
	}
}
