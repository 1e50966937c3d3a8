//go:build integration

package verdicts

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/flawed"
)

func TestALineIsInTheCallThatWentWrong(t *testing.T) {
	for _, c := range []struct {
		lock              impl.Spec
		scenario, finding string
		// function is in the stack, or is empty if there must be no line.
		label, function string
	}{
		{builtIn(t, "watchdog"), "reentry", "linearizability: refused-free", "acquire at", "(*Lock).Acquire"},
		{builtIn(t, "watchdog"), "reentry", "liveness: deadlock", "acquire at", "(*Lock).Acquire"},
		{renewing.Spec(flawed.NoTimer), "partition-holder", "exclusion: overrun", "", ""},
		{builtIn(t, "release-without-owner-check"), "slow-work", "exclusion: broken", "at", "(*lease).Release"},
		{builtIn(t, "writer-does-not-look"), "readers-and-writers", "exclusion: broken", "acquire at", "AcquireWrite"},
		{renewing.Spec(flawed.NeverNotifies), longWork + keyIsLost, "loss-notice: no-notice", "renewal at", ".renew"},
	} {
		found := findingsOf(runIn(t, c.lock, c.scenario))
		i := slices.IndexFunc(found, func(f finding) bool { return f.name == c.finding && f.Source != nil })
		if i < 0 {
			t.Errorf("%s has no %s with a source: %v", c.lock.Name, c.finding, found)
			continue
		}
		source := found[i].Source
		stack := strings.Join(source.Calls, "\n")
		if source.Label != c.label || !strings.Contains(stack, c.function) || (stack == "") != (c.function == "") {
			t.Errorf("%s, %s: got %+v, want %q in %q", c.lock.Name, c.finding, *source, c.label, c.function)
		}
	}
}
