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
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// bench is one run whose suspicions are tried.
type bench struct {
	ctx   context.Context
	kit   runs.Kit
	s     *scenarios.Scenario
	lock  impl.Spec
	job   store.Job
	h     *history.History
	facts *checker.Facts
	ttl   time.Duration
	// habits are the suspicions that were tried in another run.
	habits []string
	// harm is what callers saw go wrong in the run itself, and seen its kinds: no
	// experiment shows them.
	harm []violation
	seen map[string]bool
	// unnoticed are the losses that holders are suspected to have heard of late, or never.
	unnoticed []checker.Found
	// played has what each experiment showed, by its key; nil for nothing.
	played map[string]*checker.Shown
	// outcomes has the step that each experiment ended in.
	outcomes map[*checker.Shown]checker.Step
	// lossy: a node lost data, or a lease to a clock. Then anybody may be let in beside a
	// holder, and that shows nothing of the lock.
	lossy bool
	// failure is why an experiment had no result, for a reason that lies outside the lock.
	failure error
}

func newBench(ctx context.Context, kit runs.Kit, s *scenarios.Scenario, lock impl.Spec, j store.Job, h *history.History) *bench {
	b := &bench{
		ctx: ctx, kit: kit, s: s, lock: lock, job: j, h: h, facts: checker.Gather(h), ttl: h.Header.TTL,
		habits: strings.Split(j.Habits, "\n"), lossy: lossy(h), seen: map[string]bool{}, played: map[string]*checker.Shown{},
		outcomes: map[*checker.Shown]checker.Step{},
	}
	b.harm = observedHarm(h)
	for _, x := range b.harm {
		b.seen[x.check+" "+x.Kind] = true
	}
	return b
}

// lossy says whether a node lost data, or a lease to a clock. Where no clock was set, a
// lease that ends early was asked for too short. A lock may also keep a lease's end in a record
// of its own, and replace it when the node's clock has passed that.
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

// experiment changes a run so that a suspicion comes true, if it is right.
type experiment struct {
	// tried is what is done otherwise, in words: empty where the experiment is only there
	// for comparison, and the run itself shows the harm. Key tells experiments apart.
	tried, key string
	change     func(*scenarios.Scenario)
	// see looks at the run; nil asks what callers saw that they had not seen before.
	see func(*history.History) *checker.Shown
}

// try plays the experiments of a suspicion until one shows it.
func (b *bench) try(check string, v checker.Found) *checker.Shown {
	for _, x := range b.experiments(check, v) {
		shown, done := b.played[x.key]
		if !done && b.ctx.Err() == nil && len(b.played) < mostPlayed {
			shown = b.play(x)
			b.played[x.key] = shown
		}
		// A free lock that nobody gets is another matter than two holders, and may come of
		// the experiment: what it delays may be granted to nobody.
		if shown != nil && (shown.Check != checks.Liveness || checks.Predicts(v.Kind, shown.Check)) {
			return shown
		}
	}
	return nil
}

// play plays one experiment.
func (b *bench) play(x experiment) *checker.Shown {
	s := b.changed(x.change)
	h := b.run(s)
	if h == nil {
		return nil
	}
	see := x.see
	if see == nil {
		see = b.news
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
		return nil // nobody could play it again
	}
	shown.Tried, shown.Scenario = x.tried, string(text)
	return shown
}

// explained says whether the faults of an experiment can have done what callers saw: they
// may hit there what they missed in the run. Of a node that lost something anybody may be
// let in beside a holder, and one whose clock is put back keeps leases for longer.
func (b *bench) explained(seen string, h *history.History) bool {
	switch seen {
	case checks.Load:
		return false
	case checks.Liveness:
		return clockSet(h)
	case checks.Updates: // a write that was held up comes late, whoever holds the lock
		if slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Nemesis != nil }) {
			return true
		}
	}
	return b.lossy || lossy(h)
}

// changed is the run's scenario after a change.
func (b *bench) changed(change func(*scenarios.Scenario)) *scenarios.Scenario {
	s := *b.s
	s.Nemesis, s.Workload.Windows = slices.Clone(s.Nemesis), slices.Clone(s.Workload.Windows)
	s.Coverage, s.Expect = scenarios.Scenario{}.Coverage, nil
	change(&s)
	return &s
}

func (b *bench) run(s *scenarios.Scenario) *history.History {
	cfg, err := b.kit.Configure(s, b.lock, b.job, "")
	if err != nil {
		return nil
	}
	res := b.kit.Run(b.ctx, cfg)
	if errors.Is(res.Err, cluster.ErrLost) {
		b.failure = cmp.Or(b.failure, res.Err)
		return nil
	}
	return res.History
}

// news is the first thing that callers saw go wrong and had not seen in the run itself.
func (b *bench) news(h *history.History) *checker.Shown {
	// Any lease that is neither renewed nor reported to end can be outlived, with all that follows.
	fixed, outlived := !b.tells() && !b.h.Header.Has(impl.AbilityRenews), false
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

// mostBlocked is for how many TTLs a free lock may be granted to nobody: a clean-up in
// the background may need some of it, and less than a lease that nobody holds.
const mostBlocked = 0.45

// blocked looks for a free lock that is granted to nobody from a moment on.
func (b *bench) blocked(from int64) func(*history.History) *checker.Shown {
	return func(h *history.History) *checker.Shown {
		if d := checker.Blocked(h, from); d > b.share(mostBlocked) {
			shown := &checker.Shown{Check: checks.Liveness, Kind: checker.NoGrant,
				Seen: fmt.Sprintf("The lock was free and clients were waiting, but none acquired it for %.2g TTL.", float64(d)/float64(b.ttl))}
			b.outcomes[shown] = checker.Step{T: from + int64(d), Who: "others", What: "have waited " + duration(int64(d)) + " for a lock that nobody holds"}
			return shown
		}
		return b.news(h)
	}
}

// share is a part of the TTL.
func (b *bench) share(x float64) time.Duration { return time.Duration(x * float64(b.ttl)) }

// since is a moment of the run, a share of the TTL later.
func (b *bench) since(t int64, later float64) nemesis.Span {
	return nemesis.Span{Fixed: (time.Duration(t) + b.share(later)).Truncate(time.Microsecond)}
}
