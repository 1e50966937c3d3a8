//go:build linux && integration

package verdicts

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// TestGoIdioms runs the short Go tests with one seed.
func TestGoIdioms(t *testing.T) {
	load(t).of(known.GoTest).each(t, func(t *testing.T, e known.Entry) { testGoEntry(t, e, true) })
}

func TestAdapterWitnesses(t *testing.T) {
	all := load(t)
	all.of(known.Adapter).withWitness().each(t, func(t *testing.T, e known.Entry) {
		needAdapters(t)
		testLockWitness(t, e, all.twin(t, e))
	})
}

// searchSample searches the entries with these IDs.
func searchSample(t *testing.T, ids ...string) {
	all := load(t)
	var sample table
	for _, id := range ids {
		sample = append(sample, all.find(t, id))
	}
	sample.each(t, all.search)
}

// TestSearchInEachFrontEnd has a pass and a bug for each. TestRecord searches every other lock.
func TestSearchInEachFrontEnd(t *testing.T) {
	searchSample(t, "lock/redislock", "lock/release without an owner check", "lock/redislock with a lower threshold",
		"builtin/redislock", "builtin/redsync-single", "application/raffle_draw-fixed", "application/raffle_draw")
}

func TestSampleOfForms(t *testing.T) {
	needs.LongOnly(t, "its searches are costly")
	all := load(t)
	var sample table
	for _, name := range []string{"catalog_sync", "raffle_draw-fixed", "standby_scheduler"} {
		sample = append(sample, all.find(t, "application/"+name))
	}
	sample.each(t, func(t *testing.T, e known.Entry) { testForms(t, e, "command", "procfile", "sleeper", "poller") })
}
