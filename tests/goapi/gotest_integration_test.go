//go:build integration

package goapi

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/impl/rwlock"
	"github.com/holdfast-io/holdfast/impl/semaphore"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redsync"
	"github.com/holdfast-io/holdfast/scenarios"
)

// TestSuiteScenariosExist verifies that every scenario of a suite exists, and has a workload for a mutex.
func TestSuiteScenariosExist(t *testing.T) {
	for _, suite := range holdfast.Suites() {
		c := holdfast.Config{Suite: suite, New: basic.New}
		if suite == holdfast.SuiteQuorum {
			c.New = redsync.New
		}
		_, names, err := c.Look()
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
		c.config.Suite = holdfast.SuiteAuto
		if _, names, err := c.config.Look(); err != nil || !slices.Contains(names, c.has) || slices.Contains(names, c.hasNot) {
			t.Errorf("%s: %q, want %s and not %s (%v)", name, names, c.has, c.hasNot, err)
		}
	}
}
