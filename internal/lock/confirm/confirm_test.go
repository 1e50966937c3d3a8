package confirm

import (
	"context"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/harness/simulator"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/scenarios"
)

// afterFirst is a world that calls fail in place of every run but the first.
type afterFirst struct {
	simulator.World
	runs *int
	fail func() error
}

func (w afterFirst) Play(ctx context.Context, c play.Config) *play.Result {
	*w.runs++
	if *w.runs > 1 {
		return &play.Result{Err: w.fail()}
	}
	return w.World.Play(ctx, c)
}

func TestASuspicionThatCannotBeTriedIsNoPass(t *testing.T) {
	s, err := scenarios.Load("calm")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"server n2 died", play.ErrInterrupted.Error()} {
		ctx, cancel := context.WithCancel(t.Context())
		world := afterFirst{runs: new(int), fail: func() error {
			if want == play.ErrInterrupted.Error() {
				cancel()
				return play.ErrInterrupted
			}
			return &cluster.Lost{What: want}
		}}
		executor := runs.Executor{Confirm: Suspicions, Config: func(s *scenarios.Scenario, lock impl.Spec, j archive.Job, _ string) (play.Config, error) {
			return play.Config{Scenario: s, Lock: lock, World: world, Seed: j.Seed}, nil
		}}
		run, _ := executor.PlayScenario(ctx, s, impl.Spec{Name: "forever", New: newLasting(takeForEver, dropIfMine)}, archive.Job{Seed: 1})
		cancel()
		if run.Verdict == checker.Pass || !strings.Contains(run.Error, want) {
			t.Errorf("%s: the verdict is %s, and the error %q", want, run.Verdict, run.Error)
		}
	}
}
