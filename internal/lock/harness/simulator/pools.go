package simulator

import "runtime"

// processPools tracks whether the process-wide pools of libraries may hold objects from an earlier
// run. go-redis keeps the timers for connection waits in a [sync.Pool]. A timer belongs to the bubble
// that created it, and waiting on it in another bubble is a fatal error:
//
//	run 1, redsync, fails fast   ten abandoned calls to a stalled node hold all
//	                             connections; the next caller waits with a
//	                             timer, and puts it into the pool
//	run 2                        also waits, and gets that timer:
//	                             "select on synctest channel from outside bubble"
//
// So the pools are emptied between such runs, which takes two garbage collections. That costs more
// than most runs, so it is skipped after a run in which no caller can have waited.
type processPools struct{ used bool }

// pools is guarded by oneAtATime.
var pools processPools

// before empties the pools if needed. The new run counts as using them until after is called.
func (p *processPools) before() {
	if p.used {
		runtime.GC()
		runtime.GC()
	}
	p.used = true
}

// after records whether a completed run used the pools.
func (p *processPools) after(used bool) { p.used = used }
