package search

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A baseline may accept a postponed finding under the fault of a later plan.
func TestQuickSearchWithFirstAwaitsTheEntryOfABaseline(t *testing.T) {
	d := newDriver(t.Context(), Search{}, nil)
	d.found = findingsWith(t, "crash foreign-release", "")
	d.isPastQuick, d.program.First, d.program.Accepted = true, true, d.found.accepted
	if !d.mayStop() {
		t.Error("the search goes on without a finding")
	}
	d.found.admit(parseFinding(t, "pause foreign-release"))
	if d.mayStop() {
		t.Error("the search stops before the crash that the baseline names")
	}
}

// The plan has a pause too, so the clock would be blamed for a bug that needs only an order of requests.
func TestOnlyABugInAnOrderRulesOutClockPlans(t *testing.T) {
	faults := []plan.Fault{{Kind: plan.ClockAhead, Worker: 2}, {Kind: plan.PauseAfter, Worker: 1, Request: 1}}
	skewed := plan.Plan{Starts: startTogether(2), Faults: faults}
	for known, want := range map[string]bool{"no-fault race": false, "no-fault paused-holder": true} {
		d := newDriver(t.Context(), Search{}, nil)
		d.found = findingsWith(t, "", known)
		d.found.list[0].Plan.Ordered = true
		if got := d.isWorthRunning(skewed); got != want {
			t.Errorf("after %s: the plan is run: %t, want %t", known, got, want)
		}
	}
}

func TestOnlyTheSelectedPlansAreRun(t *testing.T) {
	d := newDriver(t.Context(), Search{Selects: func(p plan.Plan) bool { return len(p.Starts) == 2 }}, nil)
	for workers, want := range map[int]bool{2: true, 3: false} {
		if got := d.isWorthRunning(plan.Plan{Starts: startTogether(workers)}); got != want {
			t.Errorf("the plan of %d workers is run: %t, want %t", workers, got, want)
		}
	}
}

// With --fail-on limit, a limit fails the search as a bug does, so it does not matter which of the two a finding is.
func TestUnprovenLimitMattersOnlyWithoutFencing(t *testing.T) {
	for _, isFenced := range []bool{false, true} {
		d := newDriver(t.Context(), Search{}, nil)
		d.program.Fenced = isFenced
		d.evidence.figures[finding.FigureContended] = 1
		d.evidence.limits.doubt(causes.PausedHolder, because(UnprovenLimit, "a plan"))
		if got := whyUnknown(d.program, d.evidence, d.budget, d.found); (got.code == UnprovenLimit) == isFenced {
			t.Errorf("fenced: %t: the reason is %q", isFenced, got.code)
		}
	}
}

// At one replica, the holder's connection may be attributed to another request.
func TestRefusalOfAnotherRequestIsUnderTheLockAtOneReplica(t *testing.T) {
	for properties, want := range map[string]bool{"": false, "shared: true\n": true} {
		o := examineRun(t, "", properties+acquireStep+"0.500 w2 dials billing:8080\n"+releaseStep)
		if got := isUnderLock(o.facts, o.Refusals[0]); got != want {
			t.Errorf("%q: the connection is under the lock: %t, want %t", properties, got, want)
		}
	}
}

func TestStoppedServerIsNotSaidToExit(t *testing.T) {
	for _, isStopped := range []bool{false, true} {
		run := &trace.Trace{Exits: []trace.Exit{{OfServer: true, Stopped: isStopped}}}
		if got := describeExit(run, 1); (got == "") != isStopped {
			t.Errorf("stopped: %t: got %q", isStopped, got)
		}
	}
}
