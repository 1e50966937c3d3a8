//go:build integration

package goapi

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/impl/rwlock"
	"github.com/holdfast-io/holdfast/impl/semaphore"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redislock"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redsync"
	"github.com/holdfast-io/holdfast/scenarios"
)

// TestSuiteScenariosExist verifies that every scenario of a suite exists, and has a workload for a mutex.
func TestSuiteScenariosExist(t *testing.T) {
	for suite, build := range map[string]impl.New{"one node": basic.New, "fences": reference.New, "quorum": redsync.New} {
		_, names, err := holdfast.Config{New: build}.Look()
		if err != nil || len(names) == 0 {
			t.Errorf("%s has %d scenarios: %v", suite, len(names), err)
		}
		for _, name := range names {
			if s, err := scenarios.Load(name); err != nil || s.Workload.Kind != scenarios.Update {
				t.Errorf("%s has %s, which is not for a mutex (%v)", suite, name, err)
			}
		}
	}
}

func TestAutoFitsTheLock(t *testing.T) {
	for name, c := range map[string]struct {
		config      holdfast.Config
		has, hasNot string
	}{
		"one node": {holdfast.Config{New: basic.New}, "kleppmann-gc-pause", "partition-minority"},
		"quorum":   {holdfast.Config{New: redsync.New}, "partition-minority", "renewal-blip"},
		"fences":   {holdfast.Config{New: reference.New}, "kleppmann-fencing", "kleppmann-gc-pause"},
		"readers":  {holdfast.Config{New: rwlock.New}, "reader-outlives-lease", "permits"},
		"permits":  {holdfast.Config{New: semaphore.New}, "permits", "readers-and-writers"},
		"declared": {holdfast.Config{New: rwlock.New, Reentrant: true}, "reentry", "fair-queue-impatient"},
	} {
		if _, names, err := c.config.Look(); err != nil || !slices.Contains(names, c.has) || slices.Contains(names, c.hasNot) {
			t.Errorf("%s: %q, want %s and not %s (%v)", name, names, c.has, c.hasNot, err)
		}
	}
}

// TestAbilitiesAreFound verifies that abilities are detected without being declared.
func TestAbilitiesAreFound(t *testing.T) {
	for _, c := range []struct {
		name      string
		config    holdfast.Config
		abilities []string
		kind      impl.Kind
		permits   int
	}{
		{name: "basic", config: holdfast.Config{New: basic.New}},
		{name: "reference", config: holdfast.Config{New: reference.New}, abilities: []string{impl.AbilityFence, impl.AbilityExtend, impl.AbilityUntil, impl.AbilityLost, impl.AbilityRenews}},
		{name: "redsync", config: holdfast.Config{New: redsync.New, Quorum: true}, abilities: []string{impl.AbilityExtend, impl.AbilityUntil}},
		{name: "redislock", config: holdfast.Config{New: redislock.New}, abilities: []string{impl.AbilityExtend, impl.AbilityExtendFor}},
		{name: "rwlock", config: holdfast.Config{New: rwlock.New}, kind: impl.KindRW},
		{name: "semaphore", config: holdfast.Config{New: semaphore.New}, kind: impl.KindSemaphore, permits: semaphore.DefaultPermits},
	} {
		e, _, err := c.config.Look()
		if err != nil || !slices.Equal(e.Abilities, c.abilities) || e.Kind != c.kind || e.Permits != c.permits {
			t.Errorf("%s: %v %q %d, want %v %q %d (%v)", c.name, e.Abilities, e.Kind, e.Permits, c.abilities, c.kind, c.permits, err)
		}
	}
}
