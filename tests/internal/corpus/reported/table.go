// Package reported has bugs that people reported in real projects, each written again in a few
// lines, and sound locks of the same designs. The expected findings were written down before any of
// them was run.
package reported

import (
	"slices"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// Entries returns the locks. One seed must be enough to find a bug; sound locks get all.
func Entries() []known.Entry {
	all := known.OfKind(known.GoLock, slices.Concat(published, rare, nearTheEnd))
	for i := range all {
		e := &all[i]
		e.OneSeed = !e.Sound()
		if i >= len(published) {
			e.OneSeed, e.Subtests, e.Want.First = true, "^(search|threads-at-once)$", !e.Sound()
		}
	}
	return all
}

// leased returns the test of a lock. Some of the reported bugs cost only availability, so that fails it too.
func leased(change func(*lock)) holdfast.Config {
	return holdfast.Config{FailOn: holdfast.SeverityAvailability, New: func(env holdfast.Env) (holdfast.Lock, error) {
		k := open(env)
		change(k)
		return k, nil
	}}
}

func inOrder(change func(*lock)) holdfast.Config {
	c := leased(change)
	c.Fair = true
	return c
}

func nested(change func(*lock)) holdfast.Config {
	c := leased(change)
	c.Reentrant = true
	return c
}

func onQuorum(change func(*lock)) holdfast.Config {
	c := leased(change)
	c.Quorum, c.Drift = true, 0.02
	return c
}

func finds(pattern string) known.Want { return known.Want{Finding: pattern} }

// Findings that several bugs have in common.
const (
	secondHolder = `exclusion: broken|lease: (deleted|overwritten|expired-early)|ownership: `
	noProgress   = `liveness: (no-grant|shut-out|deadlock)|deadline: `
	staysTaken   = `orphans: |answers: no-but-kept|` + noProgress
	notRenewed   = `renewal: stopped|exclusion: overrun|loss-notice: (no|late)-notice|continuity: gap`
)

// published lists each bug after the sound locks of its design.
var published = []known.Entry{
	{Name: "plain", Config: leased(plain)},
	{Name: "unrenewed", Config: leased(unrenewed)},
	{Name: "lengthened by hand", Config: leased(byHand)},
	{Name: "notified by a context", Config: leased(inContext)},
	{Name: "renewals pile up", Config: leased(pilingUp), Twin: "plain", Want: finds(`ttl: too-long|` + noProgress), Source: "https://github.com/redis/redis-py/pull/1303"},
	{Name: "renewed in seconds", Config: leased(inSeconds), Twin: "plain", Want: finds(`ttl: |renewal: |continuity: |` + secondHolder), Source: "https://github.com/FoundatioFx/Foundatio.Redis/issues/73"},
	{Name: "scripts loaded once", Config: leased(loadedOnce), Twin: "plain", Want: finds(`renewal: stopped|` + staysTaken), Source: "https://github.com/resque/resque-scheduler/issues/298"},
	{Name: "renewed past its release", Config: leased(renewedPastRelease), Twin: "plain", Want: finds(`load: after-release|` + staysTaken), Source: "https://github.com/IBM-Cloud/go-etcd-rules/pull/126"},
	{Name: "acquire leaves its key behind", Config: leased(leavesBehind), Twin: "plain", Want: finds(staysTaken), Source: "https://github.com/leandromoreira/redlock-rb/issues/76"},
	{Name: "renewed in the caller's context", Config: leased(inCallersContext), Twin: "plain", Want: finds(notRenewed), Source: "https://github.com/vitessio/vitess/pull/11794"},
	{Name: "renewal dies quietly", Config: leased(diesQuietly), Twin: "plain", Want: finds(notRenewed), Source: "https://github.com/Ahoo-Wang/Simba/pull/461"},
	{Name: "released by the clock", Config: leased(byTheClock), Twin: "plain", Want: finds(secondHolder), Source: "https://github.com/nateware/redis-objects/issues/234"},
	{Name: "one value for all", Config: leased(oneValue), Twin: "plain", Want: finds(secondHolder), Source: "https://github.com/go-redsync/redsync/issues/126"},

	{Name: "changing value", Config: leased(changing)},
	{Name: "owned by a connection", Config: leased(ofConnection)},
	{Name: "requests sent again", Config: leased(sentAgain)},
	{Name: "local lock first", Config: leased(localFirst)},
	{Name: "one owner, numbered holds", Config: leased(numbered)},
	{Name: "one token a process", Config: leased(oneTokenAProcess), Twin: "plain", Want: finds(secondHolder), Source: "https://github.com/OptimalBits/bull/issues/308"},
	{Name: "one heartbeat", Config: leased(oneHeartbeat(true))},
	{Name: "one heartbeat, not started again", Config: leased(oneHeartbeat(false)), Twin: "one heartbeat", Want: finds(notRenewed), Source: "https://github.com/cirello-io/dynamolock/issues/14"},
	{Name: "re-entrant", Config: nested(reentrant(false))},
	{Name: "inner release frees all", Config: nested(reentrant(true)), Twin: "re-entrant", Want: finds(secondHolder), Source: "https://github.com/python-zk/kazoo/pull/292"},

	{Name: "record with an end", Config: leased(record)},
	{Name: "record with an end and a long TTL", Config: leased(longRecord)},
	{Name: "one hash for all names", Config: leased(register)},
	{Name: "record with a fence", Config: leased(counted)},
	{Name: "record freed by name", Config: leased(freedByName), Twin: "record with an end", Want: finds(secondHolder), Source: "https://github.com/lukas-krecan/ShedLock/issues/74"},
	{Name: "end in whole seconds", Config: leased(wholeSeconds), Twin: "record with an end", Want: finds(`validity: |` + secondHolder), Source: "https://github.com/redis/redis-py/issues/370"},
	{Name: "janitor", Config: leased(swept("seen"))},
	{Name: "janitor goes by age", Config: leased(swept("since")), Twin: "janitor", Want: finds(secondHolder), Source: "https://github.com/zoolutions/sidekiq-unique-jobs/issues/779"},

	{Name: "woken by a message", Config: leased(subscribing(true))},
	{Name: "subscribes too late", Config: leased(subscribing(false)), Twin: "woken by a message", Want: finds(noProgress), Source: "https://github.com/miintto/redis-lock-py/issues/3"},
	{Name: "woken by a list", Config: leased(signalled)},
	{Name: "waiter has the only connection", Config: leased(oneConnection), Twin: "woken by a list", Want: finds(`renewal: |` + staysTaken), Source: "https://github.com/bungle/lua-resty-session/issues/185"},
	{Name: "waits a thousand times too long", Config: leased(thousandfold), Twin: "woken by a list", Want: finds(noProgress), Source: "https://github.com/coleifer/walrus/issues/110"},
	{Name: "fair queue", Config: inOrder(fair(true))},
	{Name: "tickets of the dead", Config: inOrder(fair(false)), Twin: "fair queue", Want: finds(noProgress), Source: "https://github.com/redisson/redisson/issues/4595"},
	{Name: "handed over", Config: leased(handedOver(true))},
	{Name: "handed to who has left", Config: leased(handedOver(false)), Twin: "handed over", Want: finds(staysTaken), Source: "https://github.com/lunarmodules/copas/pull/200"},

	{Name: "quorum", Config: onQuorum(quorum)},
	{Name: "quorum, node after node", Config: onQuorum(quorumInTurn)},
	{Name: "most of those that answer", Config: onQuorum(majorityOfReachable), Twin: "quorum", Want: finds(`exclusion: broken|lease: |linearizability: not`), Source: "https://github.com/SPSCommerce/redlock-py/pull/6"},
	{Name: "every node must answer", Config: onQuorum(allMustAnswer), Twin: "quorum", Want: finds(`renewal: stopped|answers: no-but-(valid|quorum)|` + noProgress), Source: "https://github.com/leandromoreira/redlock-rb/pull/134"},
}
