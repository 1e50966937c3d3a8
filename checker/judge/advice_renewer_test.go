//go:build !small

package judge_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// acquireOnOneConnection blocks the connection that the renewer needs. Unless it is fixed, it starts no renewer.
func (l flawedLock) acquireOnOneConnection(ctx context.Context, token string) (impl.Lease, error) {
	node := l.nodes[0]
	if !node.SetNX(ctx, l.Name, token, l.TTL).Val() {
		node.BLPop(ctx, 2*l.TTL, "signal")
		return nil, impl.ErrNotObtained
	}
	held, end := context.WithCancel(l.Context)
	go func() {
		for l.isFixed {
			select {
			case <-held.Done():
				return
			case <-time.After(l.TTL / 3):
				l.hasMajority(held, renewOwn, token)
			}
		}
	}()
	return releaseFunc(func(ctx context.Context) error {
		end()
		l.hasMajority(ctx, dropOwn, token)
		return nil
	}), nil
}

func TestARenewerThatMayWaitIsNotSaidToHaveEnded(t *testing.T) {
	for threads, hasRenewer := range map[string]bool{"1": false, "2": true} {
		lock := impl.Spec{Name: "narrow", UncheckedRelease: true, Abilities: []string{impl.AbilityRenews}}
		lock.New = func(env impl.Env) (impl.Lock, error) {
			options := env.Nodes[0].Options()
			options.PoolSize = 1
			nodes, acquire := []*redis.Client{redis.NewClient(options)}, flawedLock.acquireOnOneConnection
			return flawedLock{Env: env, nodes: nodes, isFixed: hasRenewer, acquire: acquire}, nil
		}
		settings := "clients: 1\nlength: 1ttl\nworkload: {hold: 1.5ttl, threads: " + threads + "}\n"
		run, _ := simulateOn(t, runs.Of(lock), lock.Name, settings, "")
		var fixes []string
		for _, r := range judge.Violated(run.Checks) {
			for _, v := range r.Violations {
				if v.Kind == checker.Stopped {
					fixes = append(fixes, v.Fix)
				}
			}
		}
		isAdvised := strings.Contains(strings.Join(fixes, " "), checks.Advice(checks.Renewal, checker.Stopped))
		if len(fixes) == 0 || isAdvised == hasRenewer {
			t.Errorf("with %s threads, the stopped renewals have the advice %q", threads, fixes)
		}
	}
}
