package runs

import (
	"context"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/scenarios"
)

func TestARunThatIsInterruptedWhileItIsConfirmedHasFailed(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	x := Of(impl.Spec{Name: "basic", New: basic.New})
	x.Confirm = func(
		_ context.Context, _ Executor, _ *scenarios.Scenario, _ impl.Spec, _ archive.Job, r judge.Run, _ *history.History,
	) judge.Run {
		interrupt()
		return r
	}
	run, _ := x.Play(ctx, archive.Job{Scenario: "calm", Lock: "basic", World: "sim", Seed: 1}, Output{})
	if run.Failure != judge.FailureInterrupted || run.Ops == 0 {
		t.Errorf("the failure is %q after %d calls: %s", run.Failure, run.Ops, run.Error)
	}
}
