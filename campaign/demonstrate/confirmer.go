package demonstrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// confirmer tests the suspicions of one run by replaying it with variations, called experiments.
type confirmer struct {
	ctx   context.Context
	kit   runs.Kit
	s     *scenarios.Scenario
	lock  impl.Spec
	job   store.Job
	h     *history.History
	facts *facts.Facts
	ttl   time.Duration
	// benign lists the suspicions that proved harmless in another run; see [Habits].
	benign []string
	// harm is the violations that callers saw in the original run. seen has their checks and
	// kinds, which do not count as the result of an experiment.
	harm []violation
	seen map[string]bool
	// unnoticed lists the lease losses that holders are suspected to have learned of late or never.
	unnoticed []checker.Found
	// shownByKey caches what each experiment showed, by its key. The value is nil if it showed nothing.
	shownByKey map[string]*checker.Shown
	// outcomes has the last schedule step of each successful experiment.
	outcomes map[*checker.Shown]checker.Step
	// lossy is set if a node lost data, or a clock fault ended a lease early. A second holder is
	// then no evidence against the lock.
	lossy bool
	// failure is the first error, unrelated to the lock, that kept an experiment from a result.
	failure error
}

func newConfirmer(ctx context.Context, kit runs.Kit, s *scenarios.Scenario, lock impl.Spec, j store.Job, h *history.History) *confirmer {
	b := &confirmer{
		ctx: ctx, kit: kit, s: s, lock: lock, job: j, h: h, facts: facts.Gather(h), ttl: h.Header.TTL,
		benign: strings.Split(j.Habits, "\n"), lossy: lossy(h), seen: map[string]bool{}, shownByKey: map[string]*checker.Shown{},
		outcomes: map[*checker.Shown]checker.Step{},
	}
	b.harm = observedHarm(h)
	for _, x := range b.harm {
		b.seen[x.check+" "+x.Kind] = true
	}
	return b
}

// lossy reports whether a node lost data, or a clock fault ended a lease early. Without a clock
// fault, a lease that ends early was requested too short. The lease check is used because a lock
// may keep the expiry in its own record, and replace that once the node's clock has passed it.
func lossy(h *history.History) bool {
	if slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Server != nil && e.Server.Cmd == history.Lostkeys }) {
		return true
	}
	return clockSet(h) && slices.ContainsFunc(checker.Judge(h), func(r checker.Result) bool {
		return r.Name == checks.Lease && slices.ContainsFunc(r.Violations, func(v checker.Found) bool { return v.Kind != checker.NeverThere })
	})
}

func clockSet(h *history.History) bool {
	return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Nemesis != nil && e.Nemesis.Fault == nemesis.Clock{}.Kind() })
}

// experiment is a variation of a run that causes harm if a suspicion is right.
type experiment struct {
	// tried describes the variation. It is empty for a control experiment, when the original run
	// already shows the harm. key identifies the experiment.
	tried, key string
	change     func(*scenarios.Scenario)
	// see looks for harm in the experiment's history. If it is nil, [confirmer.newHarm] is used.
	see func(*history.History) *checker.Shown
}

// try runs the experiments for a suspicion until one confirms it.
func (b *confirmer) try(check string, v checker.Found) *checker.Shown {
	for _, x := range b.experiments(check, v) {
		shown, done := b.shownByKey[x.key]
		if !done && b.ctx.Err() == nil && len(b.shownByKey) < maxExperiments {
			shown = b.runExperiment(x)
			b.shownByKey[x.key] = shown
		}
		// A blocked lock confirms only a suspicion that predicts one. The experiment itself can
		// cause it, by delaying an acquire whose grant then reaches nobody.
		if shown != nil && (shown.Check != checks.Liveness || checks.Predicts(v.Kind, shown.Check)) {
			return shown
		}
	}
	return nil
}

// runExperiment runs one experiment and returns the harm that it shows, or nil.
func (b *confirmer) runExperiment(x experiment) *checker.Shown {
	s := b.changed(x.change)
	h := b.run(s)
	if h == nil {
		return nil
	}
	see := x.see
	if see == nil {
		see = b.newHarm
	}
	shown := see(h)
	switch {
	case shown == nil || b.explained(shown.Check, h):
		return nil
	case x.tried == "":
		return shown
	}
	text, err := scenarios.Encode(s)
	if err != nil {
		return nil // the result could not be reproduced
	}
	shown.Tried, shown.Scenario = x.tried, string(text)
	return shown
}

// explained reports whether the experiment's faults alone can account for a violation of the given
// check, since they may hit what they missed in the original run. A node that lost data may admit
// a second holder, and one whose clock is set back keeps leases for longer.
func (b *confirmer) explained(seen string, h *history.History) bool {
	switch seen {
	case checks.Load:
		return false
	case checks.Liveness:
		return clockSet(h)
	case checks.Updates: // a delayed write arrives late whoever holds the lock
		if slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Nemesis != nil }) {
			return true
		}
	}
	return b.lossy || lossy(h)
}

// changed returns a modified copy of the run's scenario, without expectations or coverage.
func (b *confirmer) changed(change func(*scenarios.Scenario)) *scenarios.Scenario {
	s := *b.s
	s.Nemesis, s.Workload.Windows = slices.Clone(s.Nemesis), slices.Clone(s.Workload.Windows)
	s.Coverage, s.Expect = scenarios.Scenario{}.Coverage, nil
	change(&s)
	return &s
}

func (b *confirmer) run(s *scenarios.Scenario) *history.History {
	cfg, err := b.kit.Configure(s, b.lock, b.job, "")
	if err != nil {
		return nil
	}
	if b.h.Header.Stopped == "" { // half an experiment would dismiss a suspicion of a run that can pass
		cfg.StopEarly = nil
	}
	res := b.kit.Run(b.ctx, cfg)
	if errors.Is(res.Err, cluster.ErrLost) {
		b.failure = cmp.Or(b.failure, res.Err)
		return nil
	}
	return res.History
}

// newHarm returns the first violation that callers saw in h but not in the original run, or nil.
func (b *confirmer) newHarm(h *history.History) *checker.Shown {
	// A lease that is not renewed and does not report its end can always be overrun, and lose updates.
	fixed, outlived := !b.reportsLeaseEnd() && !b.h.Header.Has(impl.AbilityRenews), false
	for _, r := range checker.Seen(h) {
		for _, v := range r.Violations {
			if fixed && (v.Kind == checker.Overrun || outlived && r.Name == checks.Updates) {
				outlived = true
			} else if !b.seen[r.Name+" "+v.Kind] {
				shown := &checker.Shown{Check: r.Name, Kind: v.Kind, Seen: v.Summary}
				b.outcomes[shown] = outcomeOf(h, violation{r.Name, v})
				return shown
			}
		}
	}
	return nil
}

// mostBlocked is how many TTLs a free lock may go ungranted. It allows for a background cleanup,
// but is shorter than an orphaned lease.
const mostBlocked = 0.45

// blocked returns a function that looks for a free lock that nobody is granted after the given time.
func (b *confirmer) blocked(from int64) func(*history.History) *checker.Shown {
	return func(h *history.History) *checker.Shown {
		if d := checker.Blocked(h, from); d > b.share(mostBlocked) {
			shown := &checker.Shown{Check: checks.Liveness, Kind: checker.NoGrant,
				Seen: fmt.Sprintf("The lock was free and clients were waiting, but none acquired it for %.2g TTL.", float64(d)/float64(b.ttl))}
			b.outcomes[shown] = checker.Step{T: from + int64(d), Who: "others", What: "have waited " + duration(int64(d)) + " for a lock that nobody holds"}
			return shown
		}
		return b.newHarm(h)
	}
}

// share returns the fraction x of the TTL.
func (b *confirmer) share(x float64) time.Duration { return time.Duration(x * float64(b.ttl)) }

// since returns the time that is later TTLs after t.
func (b *confirmer) since(t int64, later float64) nemesis.Span {
	return nemesis.Span{Fixed: (time.Duration(t) + b.share(later)).Truncate(time.Microsecond)}
}
