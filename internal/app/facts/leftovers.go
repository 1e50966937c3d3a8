package facts

import (
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// The probes of a run must start when all leases have ended, and find what the fault has left behind.

// ProbesAreEarly reports whether a lease may have outlasted the start of the probes.
func (f *Facts) ProbesAreEarly() bool { return f.ProbesUseRealClock() || f.LateExpiry() > 0 }

// LateExpiry returns the latest expiry among the keys that the first probe uses, and that only the fault has left
// with time to live. It returns 0 if there is no such key.
func (f *Facts) LateExpiry() (latest time.Duration) {
	pending := pendingAtProbe(f.Trace)
	for _, a := range f.Accesses {
		if a.ByWorker() && f.Events[a.Event].Worker == f.Workers+1 && f.goal.pending[a.Location] == 0 {
			latest = max(latest, pending[a.Location])
		}
	}
	return latest
}

// pendingAtProbe returns the deadlines that keys still have when the first probe starts. A deadline is a TTL, or a
// time that a worker has sent with its last write of the key.
func pendingAtProbe(t *trace.Trace) map[trace.Location]time.Duration {
	deadlines := map[trace.Location]time.Duration{}
	probe := t.Find(func(e *trace.Event) bool { return e.Worker > t.Workers })
	if probe < 0 {
		return nil
	}
	for _, a := range t.Accesses {
		if !a.ByWorker() || a.Event >= probe || a.Verb.Has(trace.Read) {
			continue
		}
		deadlines[a.Location] = 0
		if a.PTTL > 0 {
			deadlines[a.Location] = a.Deadline()
		}
		for _, deadline := range t.Events[a.Event].Times {
			if a.PTTL == trace.Persistent {
				deadlines[a.Location] = max(deadlines[a.Location], time.UnixMilli(deadline).Sub(t.TimeOfDay(0)))
			}
		}
	}
	maps.DeleteFunc(deadlines, func(_ trace.Location, at time.Duration) bool { return at <= t.Events[probe].At })
	return deadlines
}

// ProbesUseRealClock reports whether a probe has asked a real server. Hardly any time has passed there, so a lease
// that the server keeps has not ended.
func (f *Facts) ProbesUseRealClock() bool {
	return f.Any(func(e *trace.Event) bool {
		return e.Worker > f.Workers && e.IsRequest() && e.Kind != trace.Redis && e.Kind != trace.File
	})
}

// LongestLease returns the longest time for which a run has set any key, or has sent a deadline.
func LongestLease(t *trace.Trace) (longest time.Duration) {
	for _, a := range t.Accesses {
		longest = max(longest, time.Duration(a.PTTL)*time.Millisecond)
	}
	for i := range t.Events {
		for _, deadline := range t.Events[i].Times {
			longest = max(longest, time.UnixMilli(deadline).Sub(t.TimeOfDay(t.Events[i].At)))
		}
	}
	return longest
}

// Pools returns the keys from which workers take something and give it back, as with permits: the setup has filled
// them, a worker writes them in two ways, and they outlast the run.
func Pools(t *trace.Trace) (names []string) {
	isSeeded, exists := map[string]bool{}, map[string]bool{}
	writes := map[string]map[trace.Hash]bool{}
	inSetup := true
	for _, a := range t.Accesses {
		name := a.Key.Name
		exists[name], inSetup = a.Exists(), inSetup && !a.ByWorker()
		switch {
		case inSetup:
			isSeeded[name] = a.Exists()
		case !a.ByWorker():
		case isSeeded[name] && !a.Verb.Has(trace.Read) && len(t.Events[a.Event].Objects) == 1:
			if writes[name] == nil {
				writes[name] = map[trace.Hash]bool{}
			}
			writes[name][t.Events[a.Event].Shape] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(writes)) {
		if len(writes[name]) > 1 && exists[name] {
			names = append(names, name)
		}
	}
	return names
}
