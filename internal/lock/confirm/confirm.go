// Package confirm confirms the violations that a server trace only suggests, and
// explains those that remain with a schedule and source lines.
//
// Some checks predict harm from the keys on a server: a key without an expiry will block the
// lock when its owner dies. For a lock with a queue, a hand-over or its own record that need
// not be so. A simulated run is deterministic, so it is replayed up to that moment and then
// varied as the suspicion predicts. What callers see decides. A run on real servers cannot
// be replayed, and is compared with one in the simulator.
//
// A blocked lock confirms a suspicion only if the suspected key was there during the wait, and the waiters sent
// commands. So a client that hangs, or refuses by itself, confirms nothing about a key. Other harm confirms it only if
// the replay has the suspected violation before the harm, with one of the harmed clients. Otherwise the harm is
// reported under its own title.
//
// In a run with more than 20 faults, harm in the run itself is tried first. The replays for suspected bugs may then
// have three times the run's events, and design limits are not replayed.
//
// The source lines of a finding come from a replay in the simulator. If the replay differs from the run, a command gets
// a line only if all commands like it come from that line. go-redis v8 and rueidis write on goroutines of their own, so
// the line is that of the goroutine that waits. Two holders get the line that removed the first holder's token, or the
// second holder's acquire if that token was still there. A call that sends nothing gets the line at which other such
// calls send, or else the first line of its method.
package confirm

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/internal/lock/verdict"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
)

const (
	// maxOccurrences is how many occurrences of one suspected cause are tested.
	maxOccurrences = 2
	// maxExperiments limits the experiments for a short run.
	maxExperiments = 12
	// A run with more than mostFaultsOfShortRun faults is long. Its experiments for bugs may have replaysForBugs
	// times its events, as if it had at least leastReplayBudget.
	mostFaultsOfShortRun = 20
	replaysForBugs       = 3
	leastReplayBudget    = 10_000
)

// Suspicions confirms or dismisses the suspicions of a checked run, except those that its scenario
// expects. It is the usual value of [runs.Executor.Confirm]. A confirmed suspicion stays a violation and
// records its evidence; any other becomes a remark. The remaining violations get a schedule and
// the lock's source lines.
//
// It keeps no state between runs, so a verdict does not depend on their order or on the number of
// worker processes.
func Suspicions(ctx context.Context, executor runs.Executor, s *scenarios.Scenario, lock impl.Spec, j archive.Job, run judge.Run, h *history.History) judge.Run {
	if cluster.World(run.World).Real() || lock.New == nil {
		return confirmWithoutReplay(ctx, executor, s, lock, j, run, h)
	}
	run, byLease := judge.ConfirmLease(run, h, verdict.SetupOf(s, lock), func() bool {
		return newConfirmer(ctx, executor, s, lock, j, judge.TraceOf(run, h), h).leaseEndsInTime()
	})
	if byLease {
		run.Errors = reports.Errors(h, run.Checks)
	}
	var b *confirmer
	run.Checks = slices.Clone(run.Checks)
	for i, r := range run.Checks {
		if !judge.NeedsConfirmation(r, run.Expected) {
			continue
		}
		if b == nil {
			b = newConfirmer(ctx, executor, s, lock, j, judge.TraceOf(run, h), h)
			if n := slices.IndexFunc(run.Checks, func(c checker.Result) bool { return c.Name == checks.LossNotice }); n >= 0 {
				b.noteUnnoticed(run.Checks[n].Violations)
			}
		}
		run.Checks[i] = b.confirmCheck(r)
	}
	explain(run, h, b, findCallers(ctx, executor, s, lock, j, run, h))
	if b != nil && ctx.Err() != nil {
		b.failure = play.ErrInterrupted
	}
	if b != nil && b.failure != nil {
		return failUnconfirmed(run, b.failure)
	}
	return judge.Conclude(run)
}

func (b *confirmer) noteUnnoticed(losses []checker.Found) {
	b.unnoticed = map[*facts.Acquisition][]checker.Found{}
	for _, v := range losses {
		holder := b.facts.Holder(&v)
		b.unnoticed[holder] = append(b.unnoticed[holder], v)
	}
}

// failUnconfirmed fails a run whose suspicions could not be tested, since they may be bugs.
func failUnconfirmed(run judge.Run, why error) judge.Run {
	run, suspected := judge.Reopen(run)
	if !suspected {
		return judge.Conclude(run)
	}
	return verdict.Failed(run, fmt.Errorf("confirm a suspicion: %w", why))
}

// confirmCheck tests the suspicions of one check. Those of the same kind and classification from the same command
// share a cause, which is confirmed once.
func (b *confirmer) confirmCheck(r checker.Result) checker.Result {
	shown, tried, untested := map[string]*checker.Shown{}, map[string]int{}, map[string]bool{}
	habit := func(v checker.Found) string { return r.Name + " " + v.Kind + " " + causeOf(b.h, v) }
	cause := func(v checker.Found) string { return habit(v) + " " + v.Exemption }
	isObserved := func(v checker.Found) bool { return !checks.Suspicion(r.Name, v.Kind) }
	suspicions := slices.DeleteFunc(slices.Clone(r.Violations), isObserved)
	for _, v := range suspicions {
		if key := cause(v); b.isLong() && shown[key] == nil { // a replay is costly, and the run has had many chances
			shown[key] = b.confirmedInRun(r.Name, v)
		}
	}
	for _, v := range suspicions {
		key := cause(v)
		isOpen := func() bool { return shown[key] == nil || shown[key].Unrelated }
		if isOpen() && tried[key] < maxOccurrences && !slices.Contains(b.benign, habit(v)) {
			found, isTested := b.try(r.Name, v)
			shown[key] = cmp.Or(found, shown[key])
			untested[key] = !isTested && (tried[key] == 0 || untested[key])
			tried[key]++
		}
		if isOpen() && !b.isLong() { // experiments ignore harm that the original run already shows
			shown[key] = cmp.Or(b.confirmedInRun(r.Name, v), shown[key])
		}
	}
	r = judge.Confirm(r, func(v checker.Found) *checker.Shown { return shown[cause(v)] })
	isUntestedBug := func(v checker.Found) bool { return v.Severity == checks.Bug && untested[cause(v)] }
	i := slices.IndexFunc(r.Remarks, isUntestedBug)
	if i >= 0 && r.Verdict == checker.Pass {
		r.Verdict = checker.Unknown
		r.Reason = fmt.Sprintf("suspected: %s No caller was harmed by it, and the run is too long to replay.",
			r.Remarks[i].Summary)
	}
	return r
}

// Habits returns the suspicions of a run that proved harmless, one per line, for [archive.Job.Habits].
// What a lock does without faults is part of its design, so its other runs need not test it again.
func Habits(run judge.Run, h *history.History) string {
	var all []string
	for _, r := range run.Checks {
		for _, v := range r.Remarks {
			if key := r.Name + " " + v.Kind + " " + causeOf(h, v); !slices.Contains(all, key) {
				all = append(all, key)
			}
		}
	}
	return strings.Join(all, "\n")
}

// causeOf returns the command that raised a suspicion, and the call that its client was in.
func causeOf(h *history.History, v checker.Found) string {
	i := command(v)
	if i < 0 {
		return ""
	}
	s := h.Events[i].Server
	during := "background"
	for n := i; n >= 0; n-- {
		op := h.Events[n].Op
		if op == nil || op.Client != s.Client || op.F == history.Phase {
			continue
		}
		if op.Type == history.Invoke && slices.Contains([]string{history.Acquire, history.Release, history.Extend}, op.F) {
			during = op.F
		}
		break
	}
	return strings.TrimSuffix(s.Cmd, "SHA") + " in " + during // EVAL or EVALSHA depends only on the script cache
}

// command returns the event index of the suspect command, or -1.
func command(v checker.Found) int { return v.Roles.Event(checker.RoleCommand) }
