package goapi

import (
	"cmp"
	"context"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/internal/system/wait"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// designLock is a [scripted] lock whose leases are wrapped.
type designLock struct {
	*scripted
	extend []string
	wrap   func(extendingLease) holdfast.Lease
}

func (l designLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := l.scripted.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return l.wrap(extendingLease{lease.(*scriptedLease), l.extend}), nil
}

type extendingLease struct {
	*scriptedLease
	extend []string
}

func (l extendingLease) Extend(ctx context.Context) error {
	held, err := l.run(ctx, l.token, l.extend)
	if err == nil && !held {
		return holdfast.ErrNotHeld
	}
	return err
}

// renewingLease extends its lease in the background, and does not report a loss.
type renewingLease struct {
	*scriptedLease
	stop func()
}

func renewing(l extendingLease) holdfast.Lease {
	ctx, stop := context.WithCancel(l.env.Context)
	go func() {
		for pause := l.env.TTL / 3; wait.For(ctx, pause) == nil; {
			attempt, cancel := context.WithTimeout(ctx, l.env.TTL/10)
			err := l.Extend(attempt)
			cancel()
			if err == holdfast.ErrNotHeld {
				return
			}
			pause = l.env.TTL / 3
			if err != nil {
				pause = l.env.TTL / 20
			}
		}
	}()
	return renewingLease{l.scriptedLease, stop}
}

func (l renewingLease) Release(ctx context.Context) error {
	l.stop()
	return l.scriptedLease.Release(ctx)
}

// usage is a way in which a client library uses the scripts of a design.
type usage struct {
	name           string
	waits, resends bool
	wrap           func(extendingLease) holdfast.Lease
}

var usages = []usage{
	{name: "tries once", wrap: func(l extendingLease) holdfast.Lease { return l.scriptedLease }},
	{name: "waits and extends", waits: true, resends: true, wrap: func(l extendingLease) holdfast.Lease { return l }},
	{name: "renews", resends: true, wrap: renewing},
}

func (d design) build(u usage) func(holdfast.Env) (holdfast.Lock, error) {
	script := func(own, usual string) (all []string) {
		for part := range strings.SplitSeq(cmp.Or(own, usual), "\n\n") {
			all = append(all, prelude+part)
		}
		return all
	}
	return func(env holdfast.Env) (holdfast.Lock, error) {
		options := env.Nodes[0].Options()
		if !u.resends {
			options.MaxRetries = -1
		}
		return designLock{&scripted{
			client: redis.NewClient(options), env: env, waits: u.waits,
			take: script(d.acquire, `return take() and 1 or 0`), give: script(d.release, `return mine() and redis.call("DEL", K) or 0`),
		}, script(d.extend, `return mine() and redis.call("PEXPIRE", K, ttl) or 0`), u.wrap}, nil
	}
}

// TestSoundDesignsAreNotAccused runs every other design with one usage, or in make long all with all.
func TestSoundDesignsAreNotAccused(t *testing.T) {
	needs.Slow(t, "a whole suite for each design")
	needs.AllowSkips(t, "holdfast.Test skips scenarios that prove nothing")
	race.Never(t, "many simulated runs")
	for i, d := range soundDesigns {
		for n, u := range usages {
			if needs.Long() || i%2 == 0 && n == i%len(usages) {
				t.Run(d.name+", "+u.name, func(t *testing.T) {
					holdfast.TestWith(t, holdfast.Config{Suite: holdfast.SuiteAuto, New: d.build(u), Seeds: 1})
				})
			}
		}
	}
}
