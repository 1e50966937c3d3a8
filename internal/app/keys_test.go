package app_test

import (
	"context"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
)

func TestBrokerMutexIsTestedIfItIsTheOnlyLock(t *testing.T) {
	a := shop{}.app()
	a.Worker = runner.Func(func(ctx context.Context, e runner.Env) error {
		if !e.Redis.SetNX(ctx, "unacked_mutex", e.Worker, 0).Val() {
			return nil
		}
		e.Redis.Expire(ctx, "unacked_mutex", ttl)
		return e.Redis.Del(ctx, "unacked_mutex").Err()
	})
	if findings, _ := runSearch(t, a, search.Search{Options: options.Options{Workers: 2, First: true}}); !slices.Equal(bugs(findings), []string{"never-expires"}) {
		t.Errorf("got %q", bugs(findings))
	}
}
