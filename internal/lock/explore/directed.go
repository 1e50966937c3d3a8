package explore

import (
	"context"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// runDirected runs the plans that each ask one question, whatever commands the lock sends. They come last and report
// only what no other plan has shown, so that a finding keeps the name that baselines have for it.
func (x *searcher) runDirected(ctx context.Context) {
	f := x.findings
	isRunnable := f.calls != nil && f.stoppedEarly == ""
	if !x.Directed || !isRunnable || x.stopped {
		return
	}
	if x.stalls.any() {
		f.unjudged = append(f.unjudged, "each call in each state, and the other directed plans: "+
			"the lock hangs or stalls the simulator")
		return
	}
	plans := slices.Concat(x.callPlans(), x.waiterPlans(), x.hazardPlans())
	x.runAll(ctx, x.runnable(plans))
	if !x.stopped {
		x.runAll(ctx, x.runnable(x.lateDelete()))
	}
}

// directedPlan returns the calm base run, without extends and readers, as arrange has changed it.
func (x *searcher) directedPlan(name string, arrange func(*scenarios.Scenario)) plan {
	p := stage(x.baseRun(calm), fault{kind: name + judge.DirectedSuffix})
	p.directed = true
	s := p.scenario
	s.Nemesis, s.About = nil, "A short run: "+name+"."
	s.Workload.Extend, s.Workload.ReadShare = nemesis.Span{}, 0
	arrange(s)
	return p
}

// allowsTTL reports whether the lock can be built with another TTL than the search's.
func (e Exploration) allowsTTL(ttl time.Duration) bool {
	lock, _ := e.lock() // Run reports the error
	return lock.FixedTTL == 0 && lock.MinHold <= ttl
}

// successfulCalls counts the calls that succeeded in a history.
func successfulCalls(h *history.History) *judge.Calls {
	count := map[string]int{}
	for _, e := range h.Events {
		if e.Op != nil && e.Op.Type == history.OK {
			count[e.Op.F]++
		}
	}
	return &judge.Calls{Acquires: count[history.Acquire], Extends: count[history.Extend], Releases: count[history.Release]}
}
