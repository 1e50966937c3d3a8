//go:build linux && integration

package verdicts

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/scripted"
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

// TestSoundDesigns searches each design with one of its usages, in rotation.
func TestSoundDesigns(t *testing.T) {
	var sample table
	for i, usages := range scripted.Designs() {
		sample = append(sample, usages[i%len(usages)])
	}
	sample.each(t, func(t *testing.T, e known.Entry) {
		needs.Sampled(t, 3)
		sample.search(t, e)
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

func TestSoundSample(t *testing.T) {
	searchSample(t,
		"lock/fixed lease", "lock/renewed lease", "lock/reference", "lock/redislock", "lock/declared key and minimum hold",
		"lock/declared fixed TTL", "lock/re-entrant", "lock/woken by a message", "lock/permits that are swept", "lock/a session",
		"lock/waiter on a PubSub channel", "lock/waiter closed by AfterFunc in Subscribe",
		"lock/a sorted set with heartbeats", "lock/a baton in a list", "lock/janitor", "lock/lease in a score, renews",
		"builtin/redislock", "application/raffle_draw-fixed")
}

// TestBugsFromScratch verifies that the search still reaches bugs of different kinds.
func TestBugsFromScratch(t *testing.T) {
	searchSample(t,
		"lock/release without an owner check", "lock/SET and then PEXPIRE", "lock/one token for each client",
		"lock/acquire leaves its key behind", "lock/taken over by a DEL", "lock/a renewer that is thought to be there",
		"lock/a quorum sets what is missing", "lock/redislock with a lower threshold", "builtin/redsync-single", "application/raffle_draw")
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
