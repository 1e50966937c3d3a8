//go:build integration

package assembly

import (
	"context"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// noticeOnly is the reference lock without the end of its lease, like a lock that only cancels a context.
type noticeOnly struct{ impl.Lock }

type noticeOnlyLease struct {
	impl.Lease
	impl.LossNotifier
}

func (l noticeOnly) Acquire(ctx context.Context) (impl.Lease, error) {
	lease, err := l.Lock.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return noticeOnlyLease{lease, lease.(impl.LossNotifier)}, nil
}

// A holder that waits in a call cannot see a notice that has come in time.
func TestALockThatOnlyNotifiesIsNotAccused(t *testing.T) {
	t.Parallel()
	lock, err := Executor().Lock("reference")
	if err != nil {
		t.Fatal(err)
	}
	lock.Name, lock.Abilities, lock.Drift = "notice-only", []string{impl.AbilityLost, impl.AbilityRenews}, 0
	lock.New = func(env impl.Env) (impl.Lock, error) {
		inner, err := reference.New(env)
		return noticeOnly{inner}, err
	}
	// In these rounds, the notice comes while its holder waits in a call.
	waiting := []int{378, 752, 1059, 1114, 1939}
	for round, job := range drawnJobs(t, lock.Name, "", max(plans(), slices.Max(waiting)+1)) {
		if round >= plans() && !slices.Contains(waiting, round) {
			continue
		}
		run, _ := runs.Of(lock).Play(t.Context(), job, runs.Output{})
		if run.Severity == checks.Bug || run.Error != "" {
			t.Error(sentences(run))
		}
	}
}
