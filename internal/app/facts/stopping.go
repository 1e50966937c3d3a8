package facts

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// extraGrace returns how much more than [trace.StopGrace] a worker gets to finish a critical section like this one.
// The steps are coarse, so that the usual differences between two holds do not change the profile.
func (h *Hold) extraGrace() time.Duration {
	if h.Ending != Released {
		return 0
	}
	return (2 * (h.To - h.From)).Truncate(trace.StopGrace)
}

// StopGrace returns how long a worker may go on after the end of a run to finish its critical section. That is
// at least twice as long as any hold that a run without faults has released.
func (p *Profile) StopGrace() time.Duration {
	var extra time.Duration
	for _, lock := range p.Locks {
		extra = max(extra, lock.ExtraGrace)
	}
	return trace.StopGrace + extra
}

// StopGraceIn is like [Profile.StopGrace], but also counts the holds of the run in progress, which may be the first.
func (w *Watcher) StopGraceIn(t *trace.Trace) time.Duration {
	grace := w.StopGrace()
	for _, h := range w.examine(t).Holds {
		grace = max(grace, trace.StopGrace+h.extraGrace())
	}
	return grace
}

// CutShort returns a hold whose worker the end of the run has stopped, or nil. A key that is usually left to expire
// counts only for a single worker, whose run may be too short to show any release.
func (f *Facts) CutShort() *Hold {
	return f.FindHold(func(h *Hold) bool {
		mayBeReleased := f.LockOf(h).IsLease() || f.Workers == 1
		return h.Ending == StillHeld && f.Exit(h.Worker).Stopped && mayBeReleased
	})
}
