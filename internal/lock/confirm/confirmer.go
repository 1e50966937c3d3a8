package confirm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge/attribution"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// confirmer tests the suspicions of one run by replaying it with variations, called experiments.
type confirmer struct {
	ctx      context.Context
	executor runs.Executor
	s        *scenarios.Scenario
	lock     impl.Spec
	job      archive.Job
	h        *history.History
	facts    *attribution.Trace
	ttl      time.Duration
	// benign lists the suspicions that proved harmless in another run; see [Habits].
	benign []string
	// harm is the violations that callers saw in the original run.
	harm *harmIndex
	// unnoticed has the lease losses that holders are suspected to have learned of late or never.
	unnoticed map[*facts.Acquisition][]checker.Found
	// shownByKey caches what each experiment showed, by its key. The value is nil if it showed nothing.
	shownByKey map[string]*checker.Shown
	// outcomes has the last schedule step of each successful experiment.
	outcomes map[*checker.Shown]checker.Step
	// blockers has the [blockers] of each experiment that has shown a blocked lock.
	blockers map[*checker.Shown][]*facts.Touch
	// behind has the [suspicionsBehind] the harm of each other experiment that [confirmer.newHarm] has judged.
	behind map[*checker.Shown][]string
	// replayed counts the events of the experiments so far.
	replayed int
	// firstSilentRelease caches when a release first returned without a loss notice.
	firstSilentRelease func() int64
	// failure is the first error, unrelated to the lock, that kept an experiment from a result.
	failure error
}

func newConfirmer(
	ctx context.Context, executor runs.Executor, s *scenarios.Scenario, lock impl.Spec, j archive.Job,
	trace *attribution.Trace, h *history.History,
) *confirmer {
	b := &confirmer{
		ctx: ctx, executor: executor, s: s, lock: lock, job: j, h: h, facts: trace, ttl: h.Header.TTL, harm: indexHarm(trace, h),
		benign:     strings.Split(j.Habits, "\n"),
		shownByKey: map[string]*checker.Shown{}, outcomes: map[*checker.Shown]checker.Step{},
		blockers: map[*checker.Shown][]*facts.Touch{}, behind: map[*checker.Shown][]string{},
	}
	b.firstSilentRelease = sync.OnceValue(b.findSilentRelease)
	return b
}

// experiment is a variation of a run that causes harm if a suspicion is right.
type experiment struct {
	// tried describes the variation. It is empty for a control experiment, when the original run
	// already shows the harm. key identifies the experiment.
	tried, key string
	change     func(*scenarios.Scenario)
	// see looks for harm in the experiment's history. If it is nil or finds none, [confirmer.newHarm] is used
	// unless isSpecific is set.
	see        func(*history.History) *checker.Shown
	isSpecific bool
	// pauses is true if the variation pauses a holder for less than its lease, which excuses no overrun.
	pauses bool
}

// try runs the experiments for a suspicion until one confirms it. isTested is false if a long run could not
// afford them all. Harm in which the suspicion has no part is still a bug, and is returned if there is no other.
func (b *confirmer) try(check string, v checker.Found) (shown *checker.Shown, isTested bool) {
	s := b.suspect(check, v)
	var unrelated *checker.Shown
	for _, x := range s.experiments() {
		shown, done := b.shownByKey[x.key]
		if !done && !b.affords(v) {
			return unrelated, false
		}
		if !done && b.ctx.Err() == nil && (len(b.shownByKey) < maxExperiments || b.isLong()) {
			shown = b.runExperiment(x)
			b.shownByKey[x.key] = shown
		}
		if shown == nil {
			continue
		}
		if behind, isJudged := b.behind[shown]; isJudged && !slices.Contains(behind, checks.Name(check, v.Kind)) {
			unrelated = cmp.Or(unrelated, b.asUnrelated(shown))
			continue
		}
		// A blocked lock confirms only a suspicion that predicts one, and whose key was in the way. The experiment
		// itself can cause it, by delaying an acquire whose grant then reaches nobody.
		if shown.Check != checks.Liveness || checks.Predicts(v.Kind, shown.Check) && s.isAmong(b.blockers[shown]) {
			return shown, true
		}
	}
	return unrelated, true
}

// isLong reports whether the run has so many faults that its experiments are limited by their events.
func (b *confirmer) isLong() bool { return len(b.facts.Faults) > mostFaultsOfShortRun }

// affords reports whether another experiment may replay the run up to a suspicion. A long run spends most on
// what would be a bug, and nothing on a design limit.
func (b *confirmer) affords(v checker.Found) bool {
	if !b.isLong() {
		return true
	}
	cost := b.replayed + slices.Max(append([]int{0}, v.Ops...))
	size := max(len(b.h.Events), leastReplayBudget)
	isAffordableBug := v.Severity == checks.Bug && cost <= replaysForBugs*size
	isAffordableOutage := v.Severity == checks.Availability && cost <= size/2
	return isAffordableBug || isAffordableOutage
}

// runExperiment runs one experiment and returns the harm that it shows, or nil.
func (b *confirmer) runExperiment(x experiment) *checker.Shown {
	s := b.changed(x.change)
	h := b.run(s)
	if h == nil {
		return nil
	}
	var shown *checker.Shown
	if x.see != nil {
		shown = x.see(h)
	}
	if shown == nil && !x.isSpecific {
		shown = b.newHarm(h, x)
	}
	if shown == nil || x.tried == "" {
		return shown
	}
	text, err := scenarios.Encode(s)
	if err != nil {
		return nil // the result could not be reproduced
	}
	shown.Tried, shown.Scenario = x.tried, string(text)
	return shown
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
	cfg, err := b.executor.Configure(s, b.lock, b.job, "")
	if err != nil {
		return nil
	}
	if b.h.Header.Stopped == "" { // half an experiment would dismiss a suspicion of a run that can pass
		cfg.StopEarly = nil
	}
	res := b.executor.Run(b.ctx, cfg)
	if errors.Is(res.Err, cluster.ErrLost) {
		b.failure = cmp.Or(b.failure, res.Err)
		return nil
	}
	if res.History != nil {
		b.replayed += len(res.History.Events)
	}
	return res.History
}

// newHarm returns the first violation that callers saw in an experiment, unless the original run has one like it
// at about that time, or the faults alone account for it. They may hit what they missed in the original run.
func (b *confirmer) newHarm(h *history.History, x experiment) *checker.Shown {
	// A lease that is not renewed and does not report its end can always be overrun, and lose updates.
	fixed, outlived := !b.reportsLeaseEnd() && !b.h.Header.Has(impl.AbilityRenews), false
	trace := sync.OnceValue(func() *attribution.Trace { return attribution.New(facts.Gather(h)) })
	// Once the servers have admitted two holders, what else happens to those two proves nothing.
	doubled := map[*facts.Acquisition]bool{}
	isDoubled := func(a *facts.Acquisition) bool { return doubled[a] }
	observed := observedHarm(h)
	for _, v := range observed {
		if v.check == checks.Exclusion && trace().Servers(v.check, &v.Found).Implicates() {
			for _, a := range trace().Parties(&v.Found) {
				doubled[a] = true
			}
		}
	}
	for _, v := range observed {
		switch {
		case v.check != checks.Liveness && slices.ContainsFunc(trace().Parties(&v.Found), isDoubled):
		case fixed && (v.Kind == checker.Overrun || outlived && v.check == checks.Updates):
			outlived = true
		case b.harm.hasLike(v, h.Events[slices.Max(v.Ops)].T), isExplained(trace(), v, x.pauses):
		default:
			shown := &checker.Shown{Check: v.check, Kind: v.Kind, Seen: v.Summary}
			b.outcomes[shown] = outcomeOf(h, v)
			if v.check == checks.Liveness {
				b.blockers[shown] = blockers(trace().Facts, waitOf(trace(), v))
			} else {
				b.behind[shown] = suspicionsBehind(h, v)
			}
			return shown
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
		d := checker.Blocked(h, from)
		if d <= b.share(mostBlocked) {
			return nil
		}
		f, wait := facts.Gather(h), facts.Interval{From: from, To: from + int64(d)}
		if attribution.New(f).Prolonged(wait.From, wait.To) {
			return nil
		}
		seen := fmt.Sprintf("The lock was free and clients were waiting, but none acquired it for %.2g TTL.",
			float64(d)/float64(b.ttl))
		shown := &checker.Shown{Check: checks.Liveness, Kind: checker.NoGrant, Seen: seen}
		what := "have waited " + duration(int64(d)) + " for a lock that nobody holds"
		b.outcomes[shown], b.blockers[shown] = checker.Step{T: wait.To, Who: "others", What: what}, blockers(f, wait)
		return shown
	}
}

// share returns the fraction x of the TTL.
func (b *confirmer) share(x float64) time.Duration { return time.Duration(x * float64(b.ttl)) }

// since returns the time that is later TTLs after t.
func (b *confirmer) since(t int64, later float64) nemesis.Span {
	return nemesis.Span{Fixed: (time.Duration(t) + b.share(later)).Truncate(time.Microsecond)}
}
