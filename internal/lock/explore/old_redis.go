package explore

import (
	"context"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/scenarios"
)

// searchOldRedis repeats the plans with one fault and the directed plans on Redis 7.0, if the lock uses something
// newer and has a fallback for it. It reports whether it did. isUnsupported is set if the simulator lacks what the
// lock uses.
func (x *searcher) searchOldRedis(ctx context.Context, isUnsupported bool) (bool, error) {
	if !x.usedNewerCommands && !isUnsupported || x.stopped || x.expired(ctx) {
		return false, nil
	}
	x.redis = scenarios.OldRedis
	if has, err := x.hasFallback(ctx, isUnsupported); !has {
		return false, err
	}
	f := x.findings
	if x.Runs > 0 { // the fallback has limits of its own
		x.Runs += f.Plans
	}
	if x.Cost > 0 {
		x.Cost += x.spent
	}
	classes, classesRun, calls := f.Classes, f.ClassesRun, f.calls
	clear(x.classesRun)
	plans, err := x.survey(ctx)
	if err != nil {
		return false, err
	}
	x.runPlanned(ctx, plans)
	x.runDirected(ctx)
	f.Classes, f.ClassesRun, f.calls = f.Classes+classes, f.ClassesRun+classesRun, calls
	return true, nil
}

// hasFallback reports whether the lock is made to work on Redis 7.0, by a run without faults. A lock that requires a
// newer server must not be blamed for what it does on that one.
func (x *searcher) hasFallback(ctx context.Context, isUnsupported bool) (bool, error) {
	p := newPlan(x.baseRun(calm), fault{kind: judge.NoFault})
	p.scenario.Nemesis = nil
	res, err := x.runBase(ctx, p, false)
	h := res.Recorded
	if err != nil || h == nil || res.Error != "" || len(h.Header.Unsimulated) > 0 {
		return false, err
	}
	if isUnsupported && len(x.sorter.assess(p, res.Run).Symptoms) > 0 {
		return false, nil // the trace has no unknown commands, so it cannot show whether they were replaced
	}
	hasFailed := func(e history.Event) bool {
		isOfHolder := e.Op != nil && (e.Op.F == history.Extend || e.Op.F == history.Release)
		return e.Op != nil && e.Op.Type == history.Info || isOfHolder && e.Op.Type == history.Fail
	}
	return successfulCalls(h).Acquires > 0 && !slices.ContainsFunc(h.Events, hasFailed) && replacesRejected(h), nil
}

// replacesRejected reports whether each command that a node has rejected is directly followed by a successful one of
// the same client. That is also true of a lock that asks for the version first.
func replacesRejected(h *history.History) bool {
	window := int64(h.Header.TTL) / 20 // half of the client's shortest wait between two calls
	for i, e := range h.Events {
		rejected := e.Server
		if rejected == nil || !strings.HasPrefix(rejected.Reply, "ERR") {
			continue
		}
		replaces := func(next history.Event) bool {
			s := next.Server
			isSameSender := s != nil && s.Client == rejected.Client && s.Node == rejected.Node
			return isSameSender && next.T < e.T+window && !facts.IsError(s.Reply)
		}
		if !slices.ContainsFunc(h.Events[i+1:], replaces) {
			return false
		}
	}
	return true
}
