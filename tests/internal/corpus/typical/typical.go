// Package typical has the locks that people write most often, with a fixed, a renewed or an
// extended lease, each with the most common bugs. The report must name the cause first, with
// its source line.
package typical

import (
	"sync"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// bug selects the one bug of a lock.
type bug int

const (
	none bug = iota
	releaseWithoutOwnerCheck
	secondsForMilliseconds
	millisecondsForSeconds
	separateExpire
	tokenForAll
	tokenForgottenOnError
	tokenPerClient
	renewerOutlivesRelease
	renewerNeverStarts
	renewerTooLate
	renewerStopsAfterDelete
	renewerNotAwaited
	slotClearedByName
	extensionCountedFromReply
	timeoutTakenForGrant
	renewedOnOwnEvent
)

// The names of the sound locks.
const (
	fixedTwin    = "fixed lease"
	renewedTwin  = "renewed lease"
	retriedTwin  = "release retried"
	slotTwin     = "renewal slot"
	extendedTwin = "extended lease"
	waiterTwin   = "waiter on a PubSub channel"
	closedTwin   = "waiter closed by AfterFunc"
	watchedTwin  = "holder watches its key"
)

const (
	retriedScenario = "release-retried"
	retriedTitle    = "a second release does not free the lock"
)

func fixedConfig(b bug) holdfast.Config {
	return holdfast.Config{New: func(env holdfast.Env) (holdfast.Lock, error) { return newFixedLock(env, b), nil }}
}

func retriedConfig(b bug) holdfast.Config {
	return holdfast.Config{FailOn: holdfast.SeverityAvailability, New: fixedConfig(b).New}
}

// releasedOnce is a test of a sound lock whose second Release calls again.
func releasedOnce(name string, again func() error, prints string) known.Entry {
	return known.Entry{Name: name, Kind: known.GoTest, Subtests: "(calm|" + retriedScenario + ")", Want: known.Want{Prints: []string{prints}}, Test: func(t *testing.T) {
		holdfast.Test(t, holdfast.SuiteAuto, func(env holdfast.Env) (holdfast.Lock, error) {
			return onceLock{newFixedLock(env, none), again}, nil
		})
	}}
}

func extendedConfig(b bug) holdfast.Config {
	return holdfast.Config{New: func(env holdfast.Env) (holdfast.Lock, error) { return newExtendedLock(env, b), nil }}
}

// renewedConfig declares Renews, or a lock that lets its leases end and reports that would pass too.
func renewedConfig(b bug) holdfast.Config {
	return holdfast.Config{
		FailOn: holdfast.SeverityAvailability, Renews: true,
		New: func(env holdfast.Env) (holdfast.Lock, error) { return newRenewedLock(env, b), nil },
	}
}

func slotConfig(b bug) holdfast.Config {
	return holdfast.Config{New: func(env holdfast.Env) (holdfast.Lock, error) {
		return &slotLock{renewedLock: newRenewedLock(env, b)}, nil
	}}
}

func subscribedConfig(b bug) holdfast.Config {
	return holdfast.Config{New: func(env holdfast.Env) (holdfast.Lock, error) {
		return subscribedLock{newFixedLock(env, b)}, nil
	}}
}

func interruptedConfig(b bug, waits waiting) holdfast.Config {
	return holdfast.Config{New: func(env holdfast.Env) (holdfast.Lock, error) {
		return interruptedLock{subscribedLock{newFixedLock(env, b)}, waits}, nil
	}}
}

func watchedConfig(b bug) holdfast.Config {
	return holdfast.Config{New: func(env holdfast.Env) (holdfast.Lock, error) {
		return watchedLock{newFixedLock(env, b)}, nil
	}}
}

func causedBy(finding, code string) known.Want {
	return known.Want{Finding: "^" + finding + "($|[, ])", First: true, Code: code}
}

func fixed(name string, b bug, want known.Want) known.Entry {
	return known.Entry{Name: name, Config: fixedConfig(b), OneSeed: true, Want: want, Twin: fixedTwin}
}

func renewed(name string, b bug, want known.Want) known.Entry {
	return known.Entry{Name: name, Config: renewedConfig(b), Want: want, Twin: renewedTwin}
}

// Entries returns the locks and their bugs.
func Entries() []known.Entry {
	return append(locks(),
		releasedOnce("second release does nothing", func() error { return nil }, retriedTitle),
		releasedOnce("second release panics", func() error { panic("released twice") }, "(conduct: panic) does not count"),
		releasedOnce("second release blocks", func() error { select {} }, "(conduct: hang) does not count"),
		releasedOnce("second release unlocks a free mutex", func() error {
			new(sync.Mutex).Unlock()
			return nil
		}, "(conduct: panic) does not count"),
	)
}

func locks() []known.Entry {
	return known.OfKind(known.GoLock, []known.Entry{
		{Name: fixedTwin, Config: fixedConfig(none), Want: known.Want{Conclusive: true}},
		fixed("release without an owner check", releaseWithoutOwnerCheck, causedBy("ownership: foreign-delete", "l.client.Del")),
		fixed("seconds for milliseconds", secondsForMilliseconds, causedBy("ttl: too-short", "l.client.Do(ctx, set...)")),
		fixed("milliseconds for seconds", millisecondsForSeconds, causedBy("ttl: too-long", "l.client.Do(ctx, set...)")),
		fixed("SET and then PEXPIRE", separateExpire, causedBy("ttl: no-ttl", "l.client.Do(ctx, set...)")),
		fixed("one token for all", tokenForAll, causedBy("ownership: shared-token", "l.client.Do(ctx, set...)")),

		{Name: retriedTwin, Config: retriedConfig(none), Subtests: retriedScenario, Want: known.Want{Conclusive: true}},
		{Name: "token forgotten after a failed release", Config: retriedConfig(tokenForgottenOnError), Subtests: retriedScenario, Twin: retriedTwin,
			Want: known.Want{Finding: "orphans: orphan", Prints: []string{retriedTitle}}},

		{Name: renewedTwin, Config: renewedConfig(none), Want: known.Want{Conclusive: true}},
		renewed("one token for each client", tokenPerClient, causedBy("ownership: stale-release", "deleteIfMine.Run")),
		renewed("renewer outlives the release", renewerOutlivesRelease, causedBy("load: after-release", "renewIfMine.Run")),
		renewed("renewer is never started", renewerNeverStarts, causedBy("renewal: stopped", `"SET"`)),
		renewed("renewer comes too late", renewerTooLate, causedBy("renewal: stopped", `"SET"`)),
		renewed("renewer is stopped after the delete", renewerStopsAfterDelete, causedBy("loss-notice: false-notice", "")),
		renewed("release does not wait for the renewer", renewerNotAwaited, causedBy("loss-notice: false-notice", "")),

		{Name: slotTwin, Config: slotConfig(none), Want: known.Want{Conclusive: true}},
		{Name: "renewal slot cleared by name", Config: slotConfig(slotClearedByName), Twin: slotTwin, Want: causedBy("renewal: stopped", "")},

		{Name: extendedTwin, Config: extendedConfig(none), Want: known.Want{Conclusive: true}},
		{Name: "extension counted from the reply", Config: extendedConfig(extensionCountedFromReply), Twin: extendedTwin, Want: causedBy("validity: too-late", "")},

		{Name: waiterTwin, Config: subscribedConfig(none), Want: known.Want{Conclusive: true}},
		{Name: "waiter takes a timeout for a grant", Config: subscribedConfig(timeoutTakenForGrant), Twin: waiterTwin, Want: known.Want{Finding: "exclusion: broken"}},

		{Name: closedTwin, Config: interruptedConfig(none, onChannel), Want: known.Want{Conclusive: true}},
		{Name: closedTwin + " in Receive", Config: interruptedConfig(none, inReceive),
			Want: known.Want{Conclusive: true}},
		{Name: closedTwin + " in Subscribe", Config: interruptedConfig(none, afterSubscribe),
			Want: known.Want{Conclusive: true}},
		{Name: "closed waiter takes a timeout for a grant", Config: interruptedConfig(timeoutTakenForGrant, inReceive),
			OneSeed: true, Subtests: "(short-patience|node-stall)",
			Twin: closedTwin + " in Receive", Want: known.Want{Finding: "exclusion: broken"}},

		{Name: watchedTwin, Config: watchedConfig(none), Want: known.Want{Conclusive: true}},
		{Name: "holder renews on its own keyspace events", Config: watchedConfig(renewedOnOwnEvent), Twin: watchedTwin,
			Want: known.Want{
				Finding: "^load: storm", First: true, Code: "renewIfMine.Run", Prints: []string{"stopped early"},
			}},
	})
}
