//go:build integration

package explore

import (
	"slices"
	"strings"
	"testing"
)

// isStaged leaves out the canceled release, which most of these locks do not survive.
func isStaged(p plan) bool { return p.staged && p.faults[0].kind != canceledRelease }

func TestStagedPlansShowTheirBugs(t *testing.T) {
	for name, kind := range map[string]string{
		"subscribes-late": "no-grant", "signal-deleted": "no-grant", "until-from-reply": "too-late", "elapsed-in-other-unit": "too-late",
		"renewal-stops-after-one-error": "stopped", "refusal-is-an-error": "late-notice",
		"reference": "", "pubsub": "", "signal": "",
	} {
		if got := strings.Join(slices.Compact(shown(t, executor, name, isStaged)), " "); got != kind {
			t.Errorf("%s: %q, want %q", name, got, kind)
		}
	}
}
