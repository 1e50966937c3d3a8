package simulator

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/harness/blame"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/history"
)

// A lock that spins, or that waits for a mutex for ever, lets virtual time
// stand. It is given up after so many looks at a history to which nothing was
// added; looks are counted and not time, so that a machine that was stopped
// itself blames nobody.
const (
	beat       = 25 * time.Millisecond
	standstill = 120
)

// soon are the looks at which a run ends already if it is held up and at rest, see [heldUp].
var soon = []int{2, 10, 40}

// vitals are what is seen of a run from outside its bubble.
type vitals struct {
	rec    atomic.Pointer[history.Recorder]
	beats  atomic.Int64 // events and steps of the run
	events atomic.Int64 // events alone
	// crowded says that callers may have waited for a connection; see pools.
	crowded atomic.Bool
	// computes says that a program beside this one has been busy since the last look at it.
	computes atomic.Bool
	last     int64
	count    int
}

// stopped is the result of a run that has not moved for too long; nil for any other.
func (v *vitals) stopped(c play.Config) *play.Result {
	if now := v.beats.Load(); now != v.last {
		v.last, v.count = now, 0
		return nil
	}
	v.count++
	long := v.count >= standstill
	if long && v.count%10 != 0 || !long && !slices.Contains(soon, v.count) { // a look at all stacks stops the world
		return nil
	}
	all := blame.Stacks()
	own := blame.OfLastRun(all)
	if why := heldUp(own, c.Scenario.Workload.Wide() > 1); why != "" && (long || atRest(all, own)) {
		return &play.Result{Skipped: why}
	}
	if !long {
		return nil
	}
	if err := blame.WaitsOutside(own); err != nil {
		return v.saved(err)
	}
	if stack := blame.Stuck(own, false); stack != "" {
		return v.saved(fmt.Errorf("%w: its code let no virtual time go on for %v\n%s", blame.ErrLockHangs, standstill*beat, stack))
	}
	return nil
}

// saved keeps the history of a run that broke.
func (v *vitals) saved(err error) *play.Result {
	r := &play.Result{Err: err}
	if p := v.rec.Load(); p != nil {
		r.History = p.Finish()
	}
	return r
}
