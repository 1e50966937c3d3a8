package probe

import (
	"maps"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/scenarios"
)

// otherName has nothing in common with [scenarios.LockName].
const otherName = "stock"

// ignoresName reports whether the lock uses the same keys under another name, as the lock of a single job does.
// A run with two names would then have one lock that waits for itself.
func (p Prober) ignoresName(calmRun *history.History) bool {
	keys := keysUsed(calmRun)
	s, err := scenarios.Load(calm)
	if err != nil || len(keys) == 0 {
		return false
	}
	renamed := *s
	renamed.Workload.Locks = []string{otherName}
	p.Job.Unconfirmed = true
	res, _, err := p.observeScenario(&renamed, modeNormal)
	return err == nil && maps.Equal(keys, keysUsed(res.Recorded))
}

// absent is the PTTL of a key that does not exist.
const absent = -2

// keysUsed returns the keys that clients have left or found on a node.
func keysUsed(h *history.History) map[string]bool {
	keys := map[string]bool{}
	if h == nil {
		return keys
	}
	for _, e := range h.Events {
		if s := e.Server; s != nil && s.Client != "" && s.PTTL != absent {
			keys[s.Key] = true
		}
	}
	return keys
}
