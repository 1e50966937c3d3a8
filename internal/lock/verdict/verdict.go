// Package verdict turns an executed run into a result. It checks the history, compares the outcome
// with the scenario's expectations, and distinguishes a lock that crashed from a harness failure.
package verdict

import (
	"errors"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
)

// failureOf returns the kind of failure for an error, or "".
func failureOf(err error) string {
	switch {
	case errors.Is(err, play.ErrInterrupted):
		return judge.FailureInterrupted
	case errors.Is(err, play.ErrNotBuilt):
		return judge.FailureNotBuilt
	case errors.Is(err, nemesis.ErrInject):
		return judge.FailureNotInjected
	}
	return ""
}

// Of is [Assess] without confirmation: every suspicion stays a violation.
func Of(c play.Config, res *play.Result, repeat string) judge.Run {
	return Assess(c, res, repeat, judge.Unconfirmed)
}

// Assess checks, classifies and confirms an executed run. repeat is the command that runs it again.
// Live runs, stored runs and the playground all get their verdict here. A run that ended with an
// error is not confirmed.
func Assess(c play.Config, res *play.Result, repeat string, confirm judge.Confirmation) judge.Run {
	run := judge.Run{
		Scenario: c.Scenario.Name, About: c.Scenario.About, Lock: c.Lock.Name,
		World: string(c.World.Name()), Topology: string(c.Topology), Seed: c.Seed, TTLNanos: int64(c.TTL),
		Expected: c.Scenario.ExpectedOf(c.Lock.Name), Leaks: res.Leaks, StoodStill: res.StoodStill,
		VirtualSeconds: res.Virtual.Seconds(), WallSeconds: res.Wall.Seconds(), Repeat: repeat,
		Refusal: res.Refusal, Processes: res.Processes,
	}
	if res.History != nil && c.Topology == cluster.Independent {
		run.Nodes = res.History.Header.Nodes
	}
	switch {
	case res.Skipped != "":
		run.Checks = judge.Skipped(res.Skipped)
	case res.History != nil && res.History.Header.Void != "":
		run.HistorySHA256, run.Ops = hashOf(res), CountOps(res.History)
	case res.History != nil:
		setup := SetupOf(c.Scenario, c.Lock)
		setup.Subscriptions = res.Subscriptions
		run = judge.Check(run, res.History, setup)
		res.Facts = judge.FactsOf(run)
		run.HistorySHA256 = hashOf(res)
		run.Ops = CountOps(res.History)
		run.Errors = reports.Errors(res.History, run.Checks)
	}
	run = Failed(run, res.Err)
	if res.History != nil && !run.Matched {
		run.Triggers = judge.Triggers(res.History)
	}
	if res.History == nil || res.Err != nil {
		return judge.Finish(run)
	}
	return judge.Finish(confirm(run, res.History))
}

func hashOf(res *play.Result) string {
	if res.HistorySHA256 != "" {
		return res.HistorySHA256
	}
	return res.History.SHA256()
}

// StoodStill returns run.StoodStill.
func StoodStill(run judge.Run) bool { return run.StoodStill }

// Failed concludes a run that ended with err, which may be nil. An error that the lock caused
// becomes a [Conduct] violation.
func Failed(run judge.Run, err error) judge.Run {
	if err == nil {
		return judge.Conclude(run)
	}
	if bad, ok := conduct(err); ok {
		return judge.Abort(run, bad)
	}
	return judge.Fail(run, err, failureOf(err))
}

// SetupOf returns what classifying a run needs to know beyond its history.
func SetupOf(s *scenarios.Scenario, lock impl.Spec) judge.Setup {
	w := &s.Workload
	return judge.Setup{
		External: lock.File != "", Sessions: lock.Sessions,
		InvalidTTL: w.LockTTL.Given && w.LockTTL.TTL < time.Millisecond, NoRetries: w.LockRetries.Given && w.LockRetries.N < 1,
		InvalidExtendTTL: w.ExtendTTL.Given && w.ExtendTTL.TTL < time.Millisecond,
		UsualTTL:         w.UsualTTL.TTL,
	}
}

// CountOps counts the calls that clients made.
func CountOps(h *history.History) int {
	n := 0
	for _, ev := range h.Events {
		if ev.Op != nil && ev.Op.Type == history.Invoke {
			n++
		}
	}
	return n
}
