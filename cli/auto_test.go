package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
)

// maxBugLines is how many lines one bug may take.
const maxBugLines = 30

// checkAuto runs the automatic suite. The lock must fail with firstBug, or pass if that is empty.
// It returns the report.
func checkAuto(t *testing.T, lock, firstBug string) string {
	t.Helper()
	dir := t.TempDir()
	r := programIn(t, dir, nil, "gate", "--suite", "auto", "--lock", lock, "--quiet", "-o", "gate.json")
	if !strings.Contains(r.out, "\nNOT TESTED ") {
		t.Errorf("nothing is listed as not tested:\n%s%s", r.out, r.errs)
	}
	if firstBug == "" {
		if r.code != reports.ExitExpected || !strings.Contains(r.out, "no bugs found") {
			t.Errorf("exit code %d:\n%s%s", r.code, r.out, r.errs)
		}
		return r.out
	}
	entries := strings.Split(r.out, "\n\n")
	if r.code != reports.ExitViolation || len(entries) < 2 || !strings.HasPrefix(entries[1], "BUG  "+firstBug) || strings.Count(entries[1], "\n") >= maxBugLines {
		t.Fatalf("exit code %d, want %q first, within %d lines:\n%s%s", r.code, firstBug, maxBugLines, r.out, r.errs)
	}
	var g reports.Gate
	if text, err := os.ReadFile(filepath.Join(dir, "gate.json")); err != nil || json.Unmarshal(text, &g) != nil {
		t.Fatalf("no JSON document: %v", err)
	}
	replay := programIn(t, dir, nil, strings.Fields(g.Defects[0].Repeat)[1:]...)
	if replay.code != reports.ExitViolation || !strings.Contains(replay.out, firstBug) {
		t.Errorf("%s: exit code %d:\n%s%s", g.Defects[0].Repeat, replay.code, replay.out, replay.errs)
	}
	return r.out
}

const (
	bugUnasked     = "acquire reports success without asking the server"
	bugRenewal     = "renewal stops for good after a failed attempt"
	bugReusedToken = "the release of an old acquisition deletes a newer one"
	bugLateDelete  = "a delayed delete removes a later grant to the same client"
	bugLateRelease = "a release after its lease has ended removes another client's hold"
)

func TestAutoPutsTheRealBugFirst(t *testing.T) {
	needs.Slow(t, "thousands of runs")
	for lock, bug := range map[string]string{
		"count-in-client-only": bugUnasked, "redsync-single": bugLateDelete, "rwlock": bugLateRelease,
		"release-without-owner-check": "release deletes another client's lock",
		"redislock":                   "", "redsync": "",
	} {
		t.Run(lock, func(t *testing.T) { checkAuto(t, lock, bug) })
	}
	t.Run("watchdog", func(t *testing.T) { // a bug that admits two holders comes before one that does not
		if out := checkAuto(t, "watchdog", bugReusedToken); !strings.Contains(out, "\nBUG  "+bugRenewal) {
			t.Errorf("%q is missing:\n%s", bugRenewal, out)
		}
	})
}

func TestAutoBehindAnAdapter(t *testing.T) {
	needs.Programs(t, "cc", "python3")
	adapters, err := filepath.Abs("../adapters")
	if err == nil {
		_, err = os.Stat(filepath.Join(adapters, "python/lib"))
	}
	needs.Met(t, err)
	needs.Slow(t, "thousands of runs in Python")
	for file, bug := range map[string]string{
		"python/redis-py":               "",
		"testdata/designs/py-counting":  bugUnasked,
		"testdata/designs/py-watchdog":  bugRenewal,
		"testdata/designs/py-readwrite": bugLateRelease,

		"testdata/designs/py-counting-fixed":  "",
		"testdata/designs/py-watchdog-fixed":  "",
		"testdata/designs/py-readwrite-fixed": "",
	} {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if strings.HasSuffix(file, "-fixed") || bug == bugLateRelease {
				needs.LongOnly(t, "a minute of processor time each")
			}
			checkAuto(t, filepath.Join(adapters, file+".yaml"), bug)
		})
	}
}

func TestAutoThresholdBaselineAndShards(t *testing.T) {
	needs.Slow(t, "five fault searches")
	dir := t.TempDir()
	gate := func(want int, args ...string) string {
		t.Helper()
		r := programIn(t, dir, nil, append([]string{"gate", "--suite", "auto", "--lock", "redislock", "--seeds", "1", "--quiet", "--fail-on", "availability"}, args...)...)
		if r.code != want && want >= 0 {
			t.Fatalf("%v: exit code %d, want %d:\n%s%s", args, r.code, want, r.out, r.errs)
		}
		return r.out
	}
	whole := gate(reports.ExitViolation)
	gate(-1, "--shard", "1/2", "-o", "1.json")
	gate(-1, "--shard", "2/2", "-o", "2.json")
	if merged := programIn(t, dir, nil, "merge", "1.json", "2.json"); merged.out != whole {
		t.Errorf("merged shards:\n%s%s\nwant:\n%s", merged.out, merged.errs, whole)
	}
	gate(reports.ExitExpected, "--baseline", "known.json", "--update-baseline")
	if known, err := os.ReadFile(filepath.Join(dir, "known.json")); err != nil || strings.Contains(string(known), "overrun") {
		t.Errorf("a design limit is in the baseline (%v):\n%s", err, known)
	}
	if out := gate(reports.ExitExpected, "--baseline", "known.json"); !strings.Contains(out, "\nKNOWN ") || strings.Contains(out, "VANISHED") {
		t.Errorf("with the baseline:\n%s", out)
	}
}

func TestAutoUsageErrors(t *testing.T) {
	for want, args := range map[string][]string{
		"name it with --lock": {"gate", "--suite", "auto"},
		`did you mean "bug"`:  {"gate", "--suite", "auto", "--lock", "basic", "--fail-on", "bugs"},
	} {
		if r := invoke(t, args...); r.code != 64 || !strings.Contains(r.errs, want) {
			t.Errorf("%v: exit code %d, want %q:\n%s", args, r.code, want, r.errs)
		}
	}
}
