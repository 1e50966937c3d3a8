//go:build !small

package judge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/catalogue"
	"github.com/holdfast-io/holdfast/internal/lock/confirm"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// Drawn runs have shown these coincidences, in which a violation is easily blamed on the wrong step or party.
func TestCoincidencesThatDrawnRunsHaveShown(t *testing.T) {
	for _, c := range []struct {
		name, lock, scenario string
		seed                 uint64
		ttl                  time.Duration
		// The run must have no bug of the kind, and must have a cause with the key.
		kind, key string
	}{{
		name: "every release has a canceled context", lock: "transaction", seed: 1, ttl: 2500 * time.Millisecond,
		scenario: `{clients: 2, length: 3.75s, workload: {hold: 0.3ttl, think: 1.1ttl, retry: 0.1ttl}, nemesis: [
			{when: {command: any, nth: 2}, cancel-release: {client: caller}},
			{when: {at: 0.115ttl, op: acquire, type: ok}, cancel-release: {client: caller}},
			{when: {at: 0.242ttl, op: release, type: invoke}, cancel-release: {client: caller}},
			{when: {at: 0.673ttl, op: release, type: invoke}, cancel-release: {client: caller}}], `,
		kind: checker.NeverReleases, key: "orphan-until-expiry",
	}, {
		name: "a waiting thread loses the reply to its grant", lock: "pubsub", seed: 550000007, ttl: 1500 * time.Millisecond,
		scenario: `{clients: 2, length: 3.75s, workload: {threads: 2, locks: [orders, stock], hold: 0.02ttl,
			retry: 0.03ttl, release-retries: 1, resource: guarded}, nemesis: [
			{when: {op: release, type: invoke}, strike: {client: caller, deed: lose-reply}},
			{when: {at: 1.545ttl, op: release, type: invoke, after: 1.095ms}, strike: {client: caller, deed: lose-reply}}], `,
		kind: checker.Orphan,
	}, {
		name: "another thread takes the lock with the same token", lock: "basic", seed: 24000007, ttl: time.Second,
		scenario: `{clients: 2, length: 4s, workload: {threads: 2, hold: 0.02ttl, think: 1.1ttl, retry: 0.1ttl,
			stagger: 0s, windows: [{to: 0.511ttl, hold: 2.2ttl}]}, final: {wait: 5ttl},
			nemesis: [{when: {at: 0.738ttl}, clock: {node: [primary], jump: 2ttl}, for: 0.414ttl}], `,
		kind: checker.ExpiredEarly, key: "clock-jump",
	}, {
		name: "a former primary has the token of a grant that asked no node", lock: "reentrant", seed: 1,
		ttl: 800 * time.Millisecond,
		scenario: `{clients: 3, topology: replicated, length: 2s, workload: {depth: 3, hold: 0.02ttl, retry: 0.3ttl,
			stagger: 0.45ttl, windows: [{to: 0.351ttl, hold: 1.2ttl}]},
			nemesis: [{when: {at: 0.338ttl, command: any, nth: 2}, failover: {}, for: 0.043ttl}], `,
		kind: checker.DataLost, key: checker.NeverThere,
	}, {
		name: "a delayed request is overtaken, and outlasts the healing", lock: "signal", seed: 8, ttl: 800 * time.Millisecond,
		scenario: `{clients: 2, length: 1.964ttl, workload: {threads: 2, think: 0.1ttl, retry: 0.3ttl, call-timeout: 4ttl},
			nemesis: [{when: {at: 0.545ttl, op: acquire, type: invoke, after: 695us},
			strike: {client: caller, nth: 3, deed: delay-request, by: 1.092ttl}},
			{when: {at: 0.964ttl, op: acquire, type: invoke},
			strike: {client: caller, nth: 2, deed: delay-request, by: 1.874ttl}}], `,
		kind: checker.NoGrant,
	}, {
		name: "another thread asks for a permit while the clock runs fast", lock: "semaphore", seed: 1,
		ttl: 800 * time.Millisecond,
		scenario: `{clients: 3, topology: replicated, length: 3.2s, final: {wait: 5ttl},
			workload: {kind: permits, threads: 2, hold: 0.6ttl, think: 1.1ttl, retry: 0.1ttl, call-timeout: 4ttl},
			nemesis: [{when: {op: acquire, type: ok, after: 0.45ttl}, clock: {node: primary, rate: 2.0}, for: 1.055ttl}], `,
		kind: checker.Overwritten, key: "clock-jump",
	}, {
		name: "a counter loses one increment, and the next grant repeats it", lock: "basic+fence", seed: 90000001,
		ttl: 1500 * time.Millisecond,
		scenario: `{clients: 2, length: 3.75s, workload: {locks: [orders, stock], hold: 0.6ttl, think: 0.1ttl,
			retry: 0.1ttl, stagger: 0.45ttl, acquire-timeout: 1ttl, resource: guarded}, nemesis: [
			{when: {at: 1.039ttl, op: acquire, type: ok, after: 0.32ttl}, kill: {node: primary, restart: fsync},
			for: 0.023ttl}], `,
		kind: checker.FenceRepeated, key: "data-loss",
	}, {
		name: "a strike begins between the keys of one script", lock: "basic+fence", seed: 480000001, ttl: time.Second,
		scenario: `{clients: 2, length: 2.5s, final: {wait: 5ttl}, workload: {hold: 0.02ttl, think: 0.1ttl,
			retry: 0.03ttl, stagger: 0.45ttl, resource: guarded, strict: true},
			nemesis: [{when: {at: 0.451ttl, command: any}, strike: {client: caller, deed: lose-reply}}], `,
		kind: checker.Orphan,
	}, {
		name: "another thread's acquire resets the TTL", lock: "reentrant", seed: 1, ttl: 1500 * time.Millisecond,
		scenario: `{clients: 2, length: 1.999ttl, workload: {threads: 2, locks: [orders, stock], hold: 0.6ttl,
			think: 1.1ttl, retry: 0.03ttl, stagger: 0s, call-timeout: 4ttl, resource: guarded}, nemesis: [
			{when: {at: 0.222ttl}, cut: {from: c2, to: nodes, mode: reset}, for: 1.051ttl},
			{when: {at: 0.242ttl}, cut: {from: c1, to: nodes, mode: reset}, for: 1.256ttl},
			{when: {at: 1.03ttl, command: any, client: c2}, cut: {from: c2, to: nodes}, for: 0.065ttl}], `,
		kind: checker.Stopped, key: checker.Broken,
	}, {
		name: "a later attempt is paused for just less than its validity", lock: "redlock+parallel", seed: 2,
		ttl: 1500 * time.Millisecond,
		scenario: `{clients: 2, topology: independent, nodes: {independent: 4}, length: 4.277ttl, workload: {hold: 0.6ttl,
			think: 0.1ttl, retry: 0.03ttl, stagger: 0.01ttl, call-timeout: 4ttl, resource: guarded, strict: true}, nemesis: [
			{when: {op: release, type: ok}, strike: {client: c1, node: n1, nth: 1, deed: delay-request, by: 0.09ttl}},
			{when: {at: 0.582ttl}, error-reply: {node: [n1, n2, n3, n4], reply: READONLY No.}, for: 0.119ttl},
			{when: {at: 1.989ttl, command: any, client: c1, nth: 17}, pause: {client: c1}, for: 0.988ttl}], `,
		kind: checker.YesButUsedUp,
	}, {
		name: "a release wakes a thread whose acquire is then canceled", lock: "signal", seed: 9428918273, ttl: time.Second,
		scenario: `{clients: 2, topology: replicated, length: 1.5s, final: {wait: 5ttl}, workload: {threads: 2,
			impatient: [c1], patience: 0.05ttl, hold: 0.02ttl, retry: 0.03ttl, stagger: 0s, acquire-timeout: 0.1ttl,
			resource: guarded}, nemesis: [{when: {op: write, type: invoke}, cancel: {client: caller}},
			{when: {at: 0.17ttl, command: any, nth: 2}, cancel: {client: caller}},
			{when: {at: 0.232ttl, op: acquire, type: ok, after: 0.259ttl}, cancel: {client: caller}},
			{when: {at: 0.308ttl, command: any, nth: 1}, cancel: {client: caller}}], `,
		kind: checker.Orphan,
	}, {
		name: "a permit is granted after the clock was set back", lock: "semaphore", seed: 1, ttl: time.Second,
		scenario: `{clients: 4, length: 1.5s, final: {wait: 5ttl}, workload: {kind: permits, hold: 0.6ttl, think: 0.1ttl,
			retry: 0.03ttl, stagger: 0.01ttl, resource: guarded, strict: true,
			windows: [{from: 0.322ttl, to: 1.833ttl, hold: 2.2ttl}]}, nemesis: [
			{when: {at: 0.336ttl, op: acquire, type: invoke}, clock: {node: [primary], jump: -0.3ttl}, for: 0.31ttl},
			{when: {at: 0.627ttl}, clock: {node: [primary], jump: -0.3ttl}, for: 1.013ttl}], `,
		kind: checker.ExpiredEarly,
	}} {
		executor := runs.Executor{Find: catalogue.Find, Confirm: confirm.Suspicions}
		job := archive.Job{Scenario: "case", Lock: c.lock, World: "sim", Seed: c.seed, TTL: c.ttl}
		job.Inline = strings.ReplaceAll(c.scenario, "\t", " ") + "name: case, about: A case.}"
		run, _ := executor.Play(t.Context(), job, runs.Output{})
		causes := judge.IncidentsOf(run)
		isAccused := slices.ContainsFunc(causes, func(x judge.Incidents) bool {
			return x.Severity == checks.Bug && x.Kind == c.kind
		})
		hasKey := slices.ContainsFunc(causes, func(x judge.Incidents) bool { return x.Key == c.key })
		if run.Error != "" || isAccused || c.key != "" && !hasKey {
			t.Errorf("%s: accused of %s: %t, has the cause %q: %t %s", c.name, c.kind, isAccused, c.key, hasKey, run.Error)
		}
	}
}

// One thread's release removes the token of another, while the server's clock happens to be ahead.
func TestAClockIsNotBlamedForAClientsOwnRelease(t *testing.T) {
	const settings = "clients: 2\nlength: 25s\nfinal: {wait: 5ttl}\nworkload: {threads: 2, hold: 0.02ttl, think: 0.1ttl, " +
		"retry: 0.03ttl, stagger: 0s, call-timeout: 4ttl, windows: [{from: 0.434ttl, to: 1.198ttl, hold: 1.6ttl}]}\n"
	const faults = "nemesis: [{when: {at: 0.434ttl, op: acquire, type: ok}, clock: {node: primary, jump: 2ttl}, " +
		"for: 1.626ttl}, {when: {at: 0.434ttl, op: acquire, type: ok}, delay: {from: caller, to: primary, by: 0.02ttl}, " +
		"for: 1.088ttl}]\n"
	job := archive.Job{Scenario: "case", Lock: "watchdog", World: "sim", Seed: 1937000001, Auto: true}
	job.Inline = "name: case\nabout: A case.\n" + settings + faults
	run, _ := runs.Executor{Find: catalogue.Find, Confirm: confirm.Suspicions}.Play(t.Context(), job, runs.Output{})
	causes := judge.IncidentsOf(run)
	if len(causes) == 0 || causes[0].Severity != checks.Bug || strings.Contains(causes[0].Title, "clock") {
		t.Errorf("the causes are %+v %s", causes, run.Error)
	}
}
