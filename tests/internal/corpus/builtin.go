package corpus

import (
	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redislock"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redsync"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// The titles of bugs.
const (
	bugUnasked       = "acquire reports success without asking the server"
	bugRenewal       = "renewal stops for good after a failed attempt"
	bugReusedToken   = "the release of an old acquisition deletes a newer one"
	bugLateDelete    = "a delayed delete removes a later grant to the same client"
	bugLateRelease   = "a release after its lease has ended removes another client's hold"
	bugForeignDelete = "release deletes another client's lock"
)

// libraries returns built-in locks under go test.
func libraries() []known.Entry {
	seeds := 1
	if needs.Long() {
		seeds = 3
	}
	return known.OfKind(known.GoLock, []known.Entry{
		{Name: "reference", Config: holdfast.Config{FailOn: holdfast.SeverityAvailability, New: reference.New, Seeds: seeds}, Want: known.Want{Conclusive: true}},
		{
			// Its clean-up leaves votes behind on stalled nodes. The path is from a package in tests.
			Name:   "redsync with a baseline",
			Config: holdfast.Config{New: redsync.New, Seeds: seeds, Baseline: "../../" + Testdata + "redsync.baseline.json"},
			Want: known.Want{Conclusive: true, Skips: []string{ // accepted in the baseline
				"search/orphan-after-a-canceled-context-before-release",
				"search/orphan-after-stall-of-the-other-nodes-at-SET-in-acquire",
				"search/orphan-after-stall-of-the-other-nodes-at-EVAL-in-extend",
				"search/orphan-after-stall-of-the-other-nodes-at-EVAL-in-release",
			}},
		},
		{
			Name:   "redislock",
			Config: holdfast.Config{New: redislock.New},
			Want: known.Want{
				Prints: []string{
					"PASSED  no bugs found", "AVAILABILITY  a failed acquire leaves the lock taken", "LIMIT         no renewal",
					"NOT TESTED    failover", "--- PASS: " + known.TestName + "/slow-work",
				},
				Omits: []string{"VIOLATION", "SKIP"},
			},
		},
		{
			Name:   "redislock with a lower threshold",
			Config: holdfast.Config{Seeds: 1, FailOn: holdfast.SeverityAvailability, New: redislock.New},
			Twin:   "redislock",
			Want: known.Want{
				Finding: "orphans: orphan",
				Prints:  []string{"AVAILABILITY  a failed acquire leaves the lock taken", "VIOLATION orphans: orphan", "--- PASS: " + known.TestName + "/slow-work"},
			},
		},
	})
}

// builtIns returns built-in locks under the gate.
func builtIns() []known.Entry {
	all := []known.Entry{
		{Name: "redislock"},
		{Name: "redsync"},
		{Name: "count-in-client-only", Want: known.Want{Title: bugUnasked}},
		{Name: "release-without-owner-check", Want: known.Want{Title: bugForeignDelete}, Twin: "redislock"},
		{Name: "redsync-single", Want: known.Want{Title: bugLateDelete}, Twin: "redislock"},
		{Name: "rwlock", Want: known.Want{Title: bugLateRelease}},
		// A bug that admits two holders comes before one that does not.
		{Name: "watchdog", Want: known.Want{Title: bugReusedToken, Prints: []string{"\nBUG  " + bugRenewal}}},
	}
	for i := range all {
		all[i].Lock = all[i].Name
	}
	return known.OfKind(known.BuiltIn, all)
}

// adapters returns locks in Python.
func adapters() []known.Entry {
	const designs = "adapters/testdata/designs/"
	all := []known.Entry{{Name: "redis-py", Lock: "adapters/python/redis-py.yaml"}}
	for _, d := range []struct{ name, title string }{{"py-counting", bugUnasked}, {"py-watchdog", bugRenewal}, {"py-readwrite", bugLateRelease}} {
		fixed := d.name + "-fixed"
		all = append(all,
			known.Entry{Name: d.name, Lock: designs + d.name + ".yaml", Want: known.Want{Title: d.title}, Twin: fixed},
			known.Entry{Name: fixed, Lock: designs + fixed + ".yaml"})
	}
	return known.OfKind(known.Adapter, all)
}
