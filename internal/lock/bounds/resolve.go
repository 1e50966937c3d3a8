package bounds

import (
	"context"
	"errors"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/scenarios"
)

// resolution is the precision of a bisection.
const resolution = 4 * time.Millisecond

var errNeverGranted = errors.New(
	"the holder never got the lock, although nothing but a minority of the nodes had failed")

// calm returns the script of a set-up without faults, and its run.
func (s *Search) calm(ctx context.Context, b Bounds, su setup) (script, *timeline, error) {
	sc := script{work: time.Millisecond}
	sc.deployment, b = s.lock.deploy(b)
	sc.bounds = Bounds{TTL: b.TTL, ClientTimeout: b.ClientTimeout, minority: b.minority}
	switch {
	case sc.topology == cluster.RedisCluster:
		return sc, nil, errors.New("bounds cannot be searched on Redis Cluster")
	case b.TTL == 0:
		return sc, nil, errNoTTL
	}
	silence, err := s.longestSilence(ctx, sc)
	if err != nil {
		return sc, nil, err
	}
	sc.silence = silence
	probe := s.observe(ctx, sc)
	if probe.err != nil {
		return sc, nil, probe.err
	}
	sc.bounds, sc.setup, sc.work = b, su, b.Work
	sc.isFenced = probe.hasFence && b.Resource == scenarios.Guarded || b.Resource == scenarios.Issuing
	o := s.observe(ctx, sc)
	if o.err == nil && o.began == 0 {
		o.err = errNeverGranted
	}
	if o.err == nil && len(o.renewals) == 0 && su == freeLock && b.LateMessage > 0 && b.AtOnce > 1 {
		waiting := sc
		waiting.work += b.LateMessage
		longer := s.observe(ctx, waiting)
		if o.err = longer.err; o.err == nil {
			o.timeline = o.withRenewalsOf(longer.timeline)
		}
	}
	return sc, o.timeline, o.err
}

// longestSilence returns how long a minority may stay silent while the holder keeps its first votes, or 0
// if there is no such limit. A minority that refuses just in time can do more harm than a silent one.
func (s *Search) longestSilence(ctx context.Context, sc script) (time.Duration, error) {
	if sc.voters() <= sc.quorum() || sc.bounds.minority != silent {
		return 0, nil
	}
	withSilence := func(d time.Duration) script {
		sc.silence = d
		return sc
	}
	if o := s.observe(ctx, withSilence(0)); o.err != nil || o.survived() {
		return 0, o.err
	}
	return s.longestSurvived(ctx, sc.bounds.TTL, withSilence)
}

// longestSurvived bisects the longest disturbance of an acquire after which the holder is granted the
// lock with its first vote, and has time left to write. The range does not depend on a fault's bound,
// so the runs are reused.
func (s *Search) longestSurvived(
	ctx context.Context, ttl time.Duration, with func(time.Duration) script,
) (time.Duration, error) {
	survived, fatal := time.Millisecond, ttl
	for fatal-survived > resolution {
		middle := ((survived + fatal) / 2).Truncate(time.Microsecond)
		switch o := s.observe(ctx, with(middle)); {
		case o.err != nil:
			return 0, o.err
		case o.survived():
			survived = middle
		default:
			fatal = middle
		}
	}
	// Other faults and clients change the latencies a little.
	return max(survived-2*time.Millisecond, time.Millisecond), nil
}

// resolve returns the script of a plan. It reports false if the plan adds nothing within these bounds.
func (s *Search) resolve(ctx context.Context, b Bounds, p plan) (sc script, ok bool, err error) {
	sc, calm, err := s.calm(ctx, b, p.setup)
	if err != nil || len(p.placements) == 0 {
		return sc, err == nil, err
	}
	calm = calm.given(p.placements)
	sc.calm = calm
	for _, at := range p.placements {
		isAfterWork := at.phase > 0 && sc.startOf(at.phase) >= sc.bounds.Work
		if !calm.hasPoint(at) || isAfterWork {
			return sc, false, nil
		}
		f := sizedFault{placement: at, size: sc.bounds.size(at.fault)}
		if at.fault == FaultCrash { // the step, which shortens the lease, precedes it in a plan
			f.size = max(sc.downtime(at, f.size), time.Millisecond)
		}
		if at.justInTime {
			if f.size, err = s.justInTime(ctx, sc, f); err != nil || f.size == 0 {
				return sc, false, err
			}
		}
		if at.phase > 0 && at.point == atWrite {
			sc.work = max(sc.startOf(at.phase), time.Millisecond)
		}
		sc.faults = append(sc.faults, f)
	}
	if p.setup == afterRefusal {
		if sc.silentFrom, err = s.lastAttempt(ctx, sc); err != nil {
			return sc, false, err
		}
	}
	if p.setup != freeLock {
		sc.faults[0].size, err = s.aimAtHold(ctx, sc)
	}
	return sc, err == nil, err
}

// justInTime returns the largest size of a fault that the acquire survives, or 0 if it survives the bound.
func (s *Search) justInTime(ctx context.Context, sc script, f sizedFault) (time.Duration, error) {
	sc.work = time.Millisecond
	withSize := func(size time.Duration) script {
		sc.faults = []sizedFault{{placement: f.placement, size: size}}
		return sc
	}
	if o := s.observe(ctx, withSize(f.size)); o.err != nil || o.survived() {
		return 0, o.err
	}
	size, err := s.longestSurvived(ctx, sc.bounds.TTL, withSize)
	return min(size, f.size), err
}

// lastAttempt returns a time just before the attempt that is granted, which a late clean-up has delayed.
func (s *Search) lastAttempt(ctx context.Context, sc script) (time.Duration, error) {
	sc.work, sc.faults = time.Millisecond, sc.faults[:1]
	o := s.observe(ctx, sc)
	if o.err != nil || o.vote == nil {
		return 0, o.err
	}
	return o.vote.at.Truncate(time.Millisecond) - sameMoment, nil
}

// aimAtHold shortens the delay of a clean-up so that it arrives just after the grant. At its bound it
// might arrive after the hold, and do nothing.
func (s *Search) aimAtHold(ctx context.Context, sc script) (time.Duration, error) {
	late := sc.faults[0]
	sc.work, sc.faults = time.Millisecond, sc.faults[:1]
	o := s.observe(ctx, sc)
	if o.err != nil {
		return 0, o.err
	}
	untilGrant := max(o.granted-sc.calm.earlier[late.index].at, 0).Truncate(time.Microsecond)
	return min(late.size, untilGrant+2*time.Millisecond), nil
}
