package search

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/orders"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestInterruptSpendsTheBudget(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	b := &budget{ctx: ctx}
	before := b.isSpent()
	interrupt()
	if after := b.isSpent(); before || !after {
		t.Errorf("the budget is spent: %t before the interrupt, and %t after it", before, after)
	}
}

func TestFullRunLogKeepsNoFurtherTrace(t *testing.T) {
	log := &runLog{events: maxLoggedEvents - 1}
	run := &trace.Trace{Events: make([]trace.Event, 1)}
	log.add(Job{}, run)
	log.add(Job{Fresh: true}, run)
	log.rewind()
	if log.take(Job{}) != run || log.take(Job{Fresh: true}) != nil {
		t.Errorf("the log has %d runs, want only the first", len(log.runs))
	}
}

// No plan can state such an order, so its finding could not be replayed.
func TestOverlongOrderIsNotRun(t *testing.T) {
	r := &orderRuns{limit: 1}
	if o := r.run(plan.Plan{}, make(orders.Order, orders.MaxLength+1)); o != nil || r.used > 0 {
		t.Error("the order was run")
	}
}

func TestTwoFaultsLiftTheLimitOnRecoveryRuns(t *testing.T) {
	crashes := plan.Plan{Starts: make([]time.Duration, 3), Faults: []plan.Fault{{Kind: plan.Crash}, {Kind: plan.Crash}}}
	for anywhere, want := range map[bool]int{false: maxRecoveryRuns, true: maxRecoveryRuns + 1} {
		phase := secondFaults{anywhere: anywhere, recovery: slices.Repeat([]plan.Plan{crashes}, maxRecoveryRuns+1)}
		if r, err := phase.next(); err != nil || len(r.plans) != want {
			t.Errorf("with --faults 2: %t: got %d plans and %v, want %d", anywhere, len(r.plans), err, want)
		}
	}
}
