package verdicts

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/flawed"
)

// cure is a lock that gets a Fix line, and the same lock after it has followed that advice.
type cure struct {
	// finding is the violation that has the advice, as "check: kind".
	finding string
	// fix is the advice. If it is empty, it is the general advice for the finding.
	fix string

	// entry is the ID of a mutant or a Go lock of the corpus, which brings its witness and its twin. Without one, the
	// locks are the built-in lock and fixedLock, or else the design with the flaw and without it.
	entry           string
	lock, fixedLock string
	design          flawed.Design
	flaw            flawed.Flaw
	// onEtcd selects the queue lock on etcd, with that flaw and without it.
	onEtcd queueFlaw

	// scenario is a built-in name, or the settings of a scenario. fixedScenario replaces it for the cured lock,
	// where the advice is about the servers or the resource.
	scenario, fixedScenario string
	// endsProcess marks a lock that cannot run in the test's own process.
	endsProcess bool
}

type queueFlaw int

const (
	noFlaw queueFlaw = iota
	trustsItsKey
	releasesByVersion
)

// The designs of the flawed locks, other than the plain one.
var (
	waiting   = flawed.Design{Poll: 200 * time.Millisecond}
	extending = flawed.Design{Ability: impl.AbilityExtend}
	timed     = flawed.Design{Ability: impl.AbilityExtend, Until: true}
	renewing  = flawed.Design{Ability: impl.AbilityRenews}
	silent    = flawed.Design{Ability: impl.AbilityRenews, Silent: true}
	reentrant = flawed.Design{Reentrant: true}
	quorum    = flawed.Design{Ability: impl.AbilityExtend, Quorum: true}
)

// The parts of the scenarios that are not built in.
const (
	briefly    = "clients: 2\nlength: 1ttl\n"
	threeNodes = "topology: independent\nnodes: 3\n"
	extends    = "clients: 2\nlength: 1ttl\nworkload: {hold: 0.4ttl, extend: 0.15ttl, strict: true}\n"
	longWork   = "clients: 2\nlength: 2ttl\nworkload: {hold: 1.5ttl}\n"
	keyIsLost  = "nemesis: [{when: {op: acquire, type: ok, nth: 1, after: 0.1ttl}, flush: {node: n1}}]\n"
	lostReply  = "nemesis: [{when: {at: 0}, strike: {client: c1, node: n1, command: SET, deed: lose-reply}}]\n"
	// writerPauses lacks the resource, and the brace that follows it.
	writerPauses = "clients: 2\nlength: 2ttl\n" +
		"nemesis: [{when: {op: write, type: invoke, nth: 1}, pause: {client: caller}, for: 1.5ttl}]\n" +
		"workload: {hold: 0.2ttl, resource: "
	// primaryIsReplaced cuts the primary off from the other servers. c1 has found it before, and c2 comes afterwards.
	primaryIsReplaced = "topology: sentinel\nclients: 2\nlength: 0.8ttl\nfinal: {heal: false}\n" +
		"workload: {hold: 0.15ttl, stagger: 0.65ttl, windows: [{to: 0.1ttl, hold: 0.01ttl, rest: 0.6ttl}]}\n" +
		"nemesis: [{when: {at: 0.05ttl}, cut: {from: [n1], to: [n2, n3, s1, s2, s3]}}]\n"
	twoSmallJumps = "clients: 2\nlength: 1ttl\nworkload: {hold: 0.25ttl}\nnemesis:\n" +
		"  - {when: {at: 0.02ttl}, clock: {jump: 0.5ttl}}\n  - {when: {at: 0.03ttl}, clock: {jump: 0.5ttl}}\n"
	needsReplica = "servers: {min-replicas-to-write: 1, min-replicas-max-lag: 10}\n"
)

// errorAt makes n1 answer with an error as the first call of a kind begins.
func errorAt(call, length string) string {
	return "nemesis: [{when: {op: " + call + ", type: invoke, nth: 1}, " +
		"error-reply: {node: n1, reply: ERR something is wrong}, for: " + length + "}]\n"
}

var cures = slices.Concat(ownerCures, acquireCures, leaseCures, releaseCures, limitCures)

var ownerCures = []cure{
	{finding: "ownership: foreign-delete", entry: "mutant/release-without-owner-check"},
	{
		finding: "ownership: foreign-delete", fix: checks.FixScriptDelete,
		flaw: flawed.ScriptDeletesAny, scenario: longWork,
	},
	{
		finding: "ownership: foreign-delete", fix: checks.FixIfEqual,
		flaw: flawed.ConditionMatchesAny, scenario: longWork,
	},
	{finding: "ownership: foreign-overwrite", entry: "mutant/looks-then-takes"},
	{finding: "ownership: foreign-overwrite", fix: checks.FixCompareAndWrite, entry: "mutant/extend-as-set"},
	{
		finding: "ownership: foreign-overwrite", fix: checks.FixScriptWrite,
		flaw: flawed.ScriptOverwrites, scenario: extends,
	},
	{finding: "ownership: foreign-extend", entry: "mutant/extend-as-bare-pexpire"},
	{
		finding: "ownership: foreign-extend", fix: checks.FixScriptExpiry,
		design: renewing, flaw: flawed.ScriptExtendsAny, scenario: longWork + keyIsLost,
	},
	{finding: "ownership: shared-token", entry: "mutant/fixed-identifier"},
	{finding: "ownership: stale-release", entry: "mutant/identifier-per-object"},
	{
		finding: "ownership: stale-release", fix: checks.FixTokenPerAttempt,
		design: flawed.Design{Poll: 200 * time.Millisecond, Retries: true}, flaw: flawed.RetriesWithSameToken,
		scenario: briefly + "workload: {hold: 0.6ttl, stagger: 0.3ttl}\nnemesis:\n" +
			"- {when: {at: 0}, strike: {client: c1, node: n1, command: SET, deed: lose-request}}\n" +
			"- {when: {at: 0}, strike: {client: c1, node: n1, command: EVAL, deed: delay-request, by: 0.3ttl}}\n",
	},
	{finding: "lease: overwritten", entry: "mutant/looks-then-takes"},
	{finding: "lease: overwritten", fix: checks.FixRemoveOwnToken, entry: "mutant/permits-without-names"},
	{finding: "exclusion: broken", fix: checks.FixTokenPerHolder, entry: "mutant/permits-without-names"},
	{
		finding: "exclusion: broken", fix: checks.FixOwnerPerThread,
		flaw: flawed.OwnerIsObject, scenario: "threads-at-once",
	},
	{
		finding: "linearizability: refused-free", fix: checks.FixHoldCount,
		design: reentrant, flaw: flawed.NoHoldCount, scenario: briefly + "workload: {depth: 2}",
	},
	{
		finding: "linearizability: refused-free", fix: checks.FixRenewEveryKey,
		design: reentrant, flaw: flawed.CountExpires, scenario: briefly + "workload: {depth: 2, hold: 0.6ttl}",
	},
	{
		finding: "fencing: fence-repeated",
		design:  flawed.Design{Ability: impl.AbilityFence}, flaw: flawed.CounterExpires, scenario: briefly,
	},
}

var acquireCures = []cure{
	{finding: "lease: ended-in-queue", onEtcd: trustsItsKey, scenario: "waiter-cut-off"},
	{finding: "conduct: exit", lock: "unruly-exits", fixedLock: "basic", scenario: "node-refuses", endsProcess: true},
	{
		finding: "conduct: hang", lock: "unruly-waits-for-ever", fixedLock: "basic",
		scenario: "node-refuses", endsProcess: true,
	},
	{
		finding: "independence: one-cluster", lock: "redlock", fixedLock: "redlock",
		scenario: "cluster-as-independent", fixedScenario: threeNodes + briefly,
	},
	{finding: "lease: never-there", entry: "mutant/enters-after-the-wait"},
	{finding: "lease: never-there", fix: checks.FixAskServer, entry: "mutant/count-in-client-only"},
	{finding: "lease: never-there", fix: checks.FixRequireMajority, entry: "mutant/redlock-quorum-rounded-up"},
	{finding: "lease: never-there", fix: checks.FixReturnError, entry: "mutant/fail-open"},
	{finding: "orphans: orphan", fix: checks.Advice(checks.Answers, "no-but-kept"), entry: "mutant/no-clean-up"},
	{finding: "answers: no-but-kept", fix: checks.FixDeleteAttempt, entry: "mutant/late-grant-kept"},
	{
		finding: "answers: no-but-kept", fix: checks.FixAcceptOwnKey,
		design: flawed.Design{Resends: true}, flaw: flawed.TrustsResentRefusal, scenario: briefly + lostReply,
	},
	{finding: "answers: no-but-quorum", entry: "mutant/redlock-quorum-all"},
	{finding: "answers: gave-up-early", entry: "mutant/gives-up-at-once"},
	{
		finding: "answers: yes-but-used-up", design: quorum, flaw: flawed.NoElapsedCheck,
		scenario: threeNodes + "clients: 1\nlength: 2ttl\nworkload: {strict: true}\n" +
			"nemesis: [{when: {client: c1, node: n2, command: SET}, pause: {client: c1}, for: 1.2ttl}]",
	},
	{finding: "validity: over-at-grant", entry: "mutant/until-from-first-try"},
	{
		finding: "deadline: never-returned", flaw: flawed.NoTimeout,
		scenario: "clients: 1\nlength: 8ttl\nworkload: {think: 1ttl}\nfinal: {heal: false}\n" +
			"nemesis: [{when: {at: 0.5ttl}, stall: {node: [n1]}}]",
	},
	{
		finding: "deadline: late-return", fix: checks.FixPassContext, design: waiting, flaw: flawed.WaitsPastDeadline,
		scenario: briefly + "workload: {hold: 0.9ttl, acquire-timeout: 0.1ttl}",
	},
	{finding: "order: overtaken", entry: "mutant/waiter-forgotten"},
	{finding: "load: storm", entry: "mutant/waits-without-pause"},
	{
		finding: "load: storm", fix: checks.FixFasterRuns, design: waiting, flaw: flawed.PollsFast,
		scenario: "clients: 2\nlength: 0.3ttl\nworkload: {hold: 0.3ttl}",
	},
	{finding: "liveness: no-grant", fix: checks.FixAskAtExpiry, entry: "lock/waits a thousand times too long"},
	{
		finding: "liveness: no-grant", fix: checks.FixAskAfterSubscribing, flaw: flawed.SubscribesLate,
		design: flawed.Design{Poll: 40 * time.Second, Subscribes: true},
		scenario: "clients: 2\nlength: 0.12ttl\nfinal: {wait: 0.75ttl}\n" +
			"workload: {hold: 0.11ttl, stagger: 0.1ttl, think: 20ttl, acquire-timeout: 10ttl}\n" +
			"nemesis: [{when: {command: SET, client: c2, nth: 1}, pause: {client: c2}, for: 0.03ttl}]\n",
	},
	{
		finding: "liveness: shut-out", flaw: flawed.StaysBusy,
		scenario: briefly + "workload: {think: 0.3ttl}\n" + errorAt("acquire", "0.01ttl"),
	},
}

var leaseCures = []cure{
	{finding: "ttl: no-ttl", entry: "mutant/setnx-then-pexpire"},
	{finding: "orphans: left-for-ever", entry: "mutant/setnx-then-pexpire"},
	{finding: "ttl: too-short", entry: "mutant/ttl-in-whole-seconds"},
	{finding: "ttl: shrinks", entry: "mutant/renewal-shrinks"},
	{
		finding: "ttl: too-short", fix: checks.FixSendDuration, flaw: flawed.SendsTimeOfDay,
		scenario: briefly + "workload: {hold: 0.8ttl}\nnemesis: [{when: {at: 0}, clock: {node: n1, jump: 0.5ttl}}]",
	},
	{finding: "validity: too-late", fix: checks.FixSendDuration, entry: "mutant/validity-from-wall-clock"},
	{finding: "validity: too-late", entry: "mutant/until-from-reply"},
	{finding: "validity: too-late", entry: "mutant/drift-added-to-until"},
	{finding: "validity: no-drift", design: timed, flaw: flawed.NoDriftAllowance, scenario: extends},
	{finding: "exclusion: broken", fix: checks.FixServerClock, entry: "mutant/permits-by-client-clocks"},
	{finding: "answers: never-valid", design: timed, flaw: flawed.EndNeverSet, scenario: extends},
	{finding: "answers: never-advances", design: timed, flaw: flawed.EndNeverAdvances, scenario: extends},
	{finding: "answers: never-extends", design: extending, flaw: flawed.ExtendsOtherKey, scenario: extends},
	{
		finding: "answers: no-but-extended", design: quorum, flaw: flawed.ExtendNeedsAllNodes,
		scenario: threeNodes + extends + errorAt("extend", "0.04ttl"),
	},
	{finding: "continuity: owner-between", entry: "mutant/refused-extend-is-yes"},
	{finding: "continuity: gap", entry: "lock/a session whose end is ignored"},
	{
		finding: "ownership: stale-release", fix: checks.FixExtendKeepsKey,
		design: extending, flaw: flawed.FailedExtendDeletes,
		scenario: briefly + "workload: {hold: 0.4ttl, extend: 0.15ttl}\nnemesis:\n" +
			"- {when: {at: 0}, strike: {client: c1, node: n1, command: EVAL, deed: lose-reply}}\n" +
			"- {when: {client: c1, command: EVAL, nth: 2}, pause: {client: c1}, for: 0.2ttl}",
	},
	{
		finding: "ownership: stale-release", fix: checks.FixRejectExtension,
		design: flawed.Design{Ability: impl.AbilityExtendFor}, flaw: flawed.ExtendsByAnything,
		scenario: briefly + "workload: {hold: 0.4ttl, extend: 0.15ttl, extend-ttl: 0s}",
	},
	{finding: "renewal: stopped", entry: "lock/renewer is never started"},
	{finding: "renewal: stopped", entry: "mutant/renewal-not-restarted"},
	{finding: "renewal: stopped", fix: checks.FixRetryRenewal, entry: "mutant/renewal-stops-after-one-error"},
	{
		finding: "renewal: stopped", fix: checks.FixRenewerContext,
		design: silent, flaw: flawed.RenewsInCallersContext, scenario: longWork,
	},
	{
		finding: "renewal: late", design: flawed.Design{Ability: impl.AbilityRenews, Silent: true, Recreates: true},
		flaw: flawed.RenewsAtExpiry, scenario: "clients: 1\nlength: 2ttl\nworkload: {hold: 1.5ttl}",
	},
	{finding: "load: after-release", entry: "mutant/renewal-never-stopped"},
	{finding: "exclusion: overrun", design: renewing, flaw: flawed.NoTimer, scenario: "partition-holder"},
	{finding: "loss-notice: no-notice", design: renewing, flaw: flawed.NeverNotifies, scenario: longWork + keyIsLost},
	{finding: "loss-notice: late-notice", entry: "mutant/refusal-is-an-error"},
	{finding: "loss-notice: false-notice", entry: "lock/renewer is stopped after the delete"},
}

var releaseCures = []cure{
	{
		finding: "answers: no-but-held", onEtcd: releasesByVersion,
		scenario: briefly + "workload: {hold: 0.4ttl, windows: [{to: 0.05ttl, hold: 0.05ttl}]}",
	},
	{finding: "answers: yes-but-gone", entry: "mutant/refused-release-is-yes"},
	{finding: "answers: no-but-deleted", entry: "mutant/release-judged-by-exists"},
	{finding: "answers: yes-but-kept", design: quorum, flaw: flawed.ReleasesOneNode, scenario: threeNodes + briefly},
	{
		finding: "answers: yes-after-error", flaw: flawed.ReleaseHidesError,
		scenario: extends + errorAt("release", "0.04ttl"),
	},
	{
		finding: "answers: null-dereference", design: flawed.Design{ReadsFirst: true}, flaw: flawed.ReleaseReadsNull,
		scenario: "clients: 1\nlength: 2ttl\nworkload: {hold: 1.5ttl}",
	},
	{
		finding: "linearizability: held-too-short",
		design:  flawed.Design{MinHold: 5 * time.Second}, flaw: flawed.DeletesInMinHold, scenario: briefly,
	},
	{finding: "orphans: orphan", fix: checks.FixKeepToken, entry: "lock/token forgotten after a failed release"},
	{finding: "orphans: orphan", fix: checks.FixRetryRelease, entry: "mutant/release-tries-once"},
	{finding: "orphans: orphan", fix: checks.FixEvalFallback, entry: "mutant/evalsha-without-fallback"},
	{finding: "orphans: orphan", fix: checks.FixReleaseKey, flaw: flawed.ReleasesOtherKey, scenario: briefly},
	{finding: "orphans: orphan", fix: checks.FixCorrectCommand, flaw: flawed.ReleaseScriptFails, scenario: briefly},
	{
		finding: "orphans: orphan", fix: checks.FixHashTag,
		flaw: flawed.ReleaseCrossesSlots, scenario: "topology: cluster\n" + briefly,
	},
	{
		finding: "orphans: orphan", fix: checks.FixReleaseContext, flaw: flawed.ReleasesInCallersContext,
		scenario: briefly + "nemesis: [{when: {op: acquire, type: ok, nth: 1}, cancel-release: {client: c1}}]",
	},
}

var limitCures = []cure{
	{
		finding: "exclusion: overrun", fix: checks.FixLongerLease,
		design: silent, flaw: flawed.NeverRenews, scenario: longWork,
	},
	{
		finding: "updates: lost-update", fix: checks.FixIssueFence, lock: "basic", fixedLock: "basic+fence",
		scenario: writerPauses + "plain}", fixedScenario: writerPauses + "guarded}",
	},
	{
		finding: "updates: lost-update", fix: checks.FixCheckFence, lock: "basic+fence", fixedLock: "basic+fence",
		scenario: writerPauses + "plain}", fixedScenario: writerPauses + "guarded}",
	},
	{
		finding: "updates: lost-update", fix: checks.FixConditionalUpdate,
		scenario:      briefly + keyIsLost + "workload: {hold: 0.5ttl}",
		fixedScenario: briefly + keyIsLost + "workload: {hold: 0.5ttl, resource: checked}",
	},
	{
		finding: "exclusion: broken", fix: checks.FixWait,
		lock: "basic", fixedLock: "basic+wait",
		scenario: "topology: sentinel\nclients: 2\nlength: 0.8ttl\nfinal: {heal: false}\nworkload: {hold: 0.7ttl}\n" +
			"nemesis: [{when: {at: 0}, cut: {from: [n1], to: [n2, n3]}}, {when: {at: 0.05ttl}, failover: {}}]",
	},
	{
		finding: "exclusion: broken", fix: checks.FixLeavePrimary,
		flaw: flawed.StaysWithPrimary, scenario: primaryIsReplaced + needsReplica,
	},
	{
		finding: "exclusion: broken", fix: checks.FixLeavePrimaryAndMinReplicas,
		flaw: flawed.StaysWithPrimary, scenario: primaryIsReplaced, fixedScenario: primaryIsReplaced + needsReplica,
	},
	{
		finding: "exclusion: broken", fix: checks.FixTraceKeys,
		flaw: flawed.TokenInASet, scenario: twoSmallJumps,
	},
}
