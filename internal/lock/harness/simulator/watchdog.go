package simulator

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
)

// A lock that spins or waits forever for a mutex stops virtual time. The run is abandoned after
// stallPolls polls without progress. Counting polls rather than elapsed time avoids blaming the lock
// when the machine itself was suspended.
const (
	pollInterval = 25 * time.Millisecond
	stallPolls   = 120
)

// earlyPolls are the polls at which a run whose goroutines are all blocked ends early: at the first if
// its verdict is unknown, and at the second if it hangs.
var earlyPolls = []int{2, 10, 40}

// watchdog monitors a run's progress from outside its bubble.
type watchdog struct {
	rec      atomic.Pointer[history.Recorder]
	progress atomic.Int64 // events and steps of the run
	events   atomic.Int64 // events alone
	// isInBubble is set while the run's bubble exists. At other times the newest bubble is an abandoned one.
	isInBubble atomic.Bool
	// crowded is set if callers may have waited for a pooled connection. See processPools.
	crowded atomic.Bool
	// computes is set if an external program has been busy since the last check.
	computes atomic.Bool
	// behindPubSub is set if the run was abandoned for [stall.behindPubSub].
	behindPubSub bool
	last         int64
	count        int
}

// stopped returns the result of a run that has stalled, or nil if it has not. stacks dumps all goroutines.
func (v *watchdog) stopped(stacks func() string) *play.Result {
	if now := v.progress.Load(); now != v.last {
		v.last, v.count = now, 0
		return nil
	}
	v.count++
	long := v.count >= stallPolls
	if long && v.count%10 != 0 || !long && !slices.Contains(earlyPolls, v.count) { // dumping all stacks stops the world
		return nil
	}
	wasInBubble := v.isInBubble.Load()
	all := stacks()
	if !wasInBubble || !v.isInBubble.Load() {
		return nil
	}
	own := blame.OfLastRun(all)
	var events []history.Event
	if rec := v.rec.Load(); rec != nil {
		events = rec.Events()
	}
	if !long && !atRest(all, own) {
		return nil
	}
	if line, err := blame.WaitsOutside(own); err != nil {
		r := v.partialResult(err)
		r.Obstacle = line + " waits on a channel that outlives a run"
		return r
	}
	s := stallOf(own)
	switch unknown, hang := s.diagnose(activityOf(events)); {
	case unknown != "":
		v.behindPubSub = s.behindPubSub()
		return &play.Result{Skipped: unknown, StoodStill: true, Obstacle: s.obstacle()}
	case hang != nil && v.count > earlyPolls[0]:
		return v.partialResult(hang)
	}
	return nil
}

// partialResult returns a result with err and the history recorded so far.
func (v *watchdog) partialResult(err error) *play.Result {
	r := &play.Result{Err: err}
	if p := v.rec.Load(); p != nil {
		r.History = p.Finish()
	}
	return r
}
