package bounds

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/pipeline/planjson"
	"github.com/holdfast-io/holdfast/scenarios"
)

// checkOf names the check that finds each harm.
var checkOf = map[Harm]string{TwoHolders: checks.Exclusion, LostUpdate: checks.Updates}

// resolution is the precision of a bisection.
const resolution = 4 * time.Millisecond

// precision is the longest time that a rival is expected to need to get the lock and read.
const precision = 30 * time.Millisecond

var errNeverGranted = errors.New("the holder never got the lock, although nothing but a minority of the nodes had failed")

// observation is what one run has shown.
type observation struct {
	*timeline
	// harms has the summary of each harm that a run with a rival shows.
	harms map[Harm]string
	err   error
}

// evidence is a run that shows a harm, or a near miss.
type evidence struct {
	plan   plan
	script script
	// missedBy is set if the lock was free for only this long before the hold ended, and the rival was
	// too slow. It must connect first, so a faster one may still do harm.
	missedBy time.Duration
}

func (e *evidence) isHarm() bool { return e != nil && e.missedBy == 0 }

// observe runs a script, unless the same scenario has been run before.
func (s *Search) observe(ctx context.Context, sc script) observation {
	scenario := sc.scenario(s.lock.Job.Lock)
	key, err := planjson.Encode(scenario)
	if err != nil {
		return observation{err: err}
	}
	key += sc.bounds.TTL.String()
	o, isKnown := s.observed[key]
	if !isKnown {
		if err := ctx.Err(); err != nil {
			return observation{err: err}
		}
		o = s.execute(ctx, sc, scenario)
		if ctx.Err() == nil {
			s.observed[key] = o
		}
	}
	return o
}

func (s *Search) execute(ctx context.Context, sc script, scenario *scenarios.Scenario) observation {
	h, err := s.lock.Run(ctx, scenario, sc.bounds.TTL)
	s.runs++
	if s.Progress != nil {
		s.Progress()
	}
	if err == nil {
		err = checkInjection(h)
	}
	if err != nil {
		return observation{err: fmt.Errorf("a run failed: %w", err)}
	}
	o := observation{timeline: readTimeline(h, sc.deployment)}
	if sc.hasEarlierHold() && o.atGrant.Nth < 2 { // the hold that is tested was never granted
		o.timeline = &timeline{}
	}
	if o.granted > 0 && o.released == 0 {
		return observation{err: errors.New("a run ended before the holder had finished")}
	}
	if sc.rival > 0 {
		o.harms, o.err = harmsIn(h)
	}
	return o
}

// checkInjection returns an error if a run was not the one that was asked for.
func checkInjection(h *history.History) error {
	if len(h.Header.Unsimulated) > 0 {
		return fmt.Errorf("the simulator does not support %s: use --server", h.Header.Unsimulated[0])
	}
	for _, ev := range h.Events {
		if n := ev.Nemesis; n != nil && n.Phase == history.Skipped {
			return fmt.Errorf("the fault %s was impossible: %s", n.Fault, n.What)
		}
	}
	return nil
}

// harmsIn checks a history.
func harmsIn(h *history.History) (map[Harm]string, error) {
	harms := map[Harm]string{}
	results := checker.Judge(h)
	for harm, name := range checkOf {
		i := slices.IndexFunc(results, func(r checker.Result) bool { return r.Name == name })
		if i < 0 { // the checks stop at a history that breaks their assumptions
			return nil, fmt.Errorf("a run cannot be judged: %s", results[len(results)-1].Reason)
		}
		switch r := results[i]; r.Verdict {
		case checker.Error:
			return nil, fmt.Errorf("a run cannot be judged: %s", r.Reason)
		case checker.Violation:
			harms[harm] = r.Violations[0].Summary
		}
	}
	return harms, nil
}

// calm returns the script of a set-up without faults, and its run.
func (s *Search) calm(ctx context.Context, b Bounds, su setup) (script, *timeline, error) {
	sc := script{work: time.Millisecond}
	sc.deployment, b = s.lock.deploy(b)
	sc.bounds = Bounds{TTL: b.TTL}
	if sc.topology == cluster.RedisCluster {
		return sc, nil, errors.New("bounds cannot be searched on Redis Cluster")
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
	sc.isFenced = probe.hasFence && b.Resource == scenarios.Guarded
	o := s.observe(ctx, sc)
	if o.err == nil && o.began == 0 {
		o.err = errNeverGranted
	}
	return sc, o.timeline, o.err
}

// longestSilence returns how long a minority may stay silent while the holder keeps its first votes, or 0
// if there is no such limit. A minority that refuses just in time can do more harm than a silent one.
func (s *Search) longestSilence(ctx context.Context, sc script) (time.Duration, error) {
	if sc.voters() <= sc.quorum() {
		return 0, nil
	}
	withSilence := func(d time.Duration) script {
		sc.silence = d
		return sc
	}
	if o := s.observe(ctx, withSilence(0)); o.err != nil || o.granted > 0 && o.keptVote {
		return 0, o.err
	}
	return s.longestSurvived(ctx, sc.bounds.TTL, withSilence)
}

// longestSurvived bisects the longest disturbance of an acquire after which the holder is granted the
// lock with its first vote. The range does not depend on a fault's bound, so the runs are reused.
func (s *Search) longestSurvived(ctx context.Context, ttl time.Duration, with func(time.Duration) script) (time.Duration, error) {
	survived, fatal := time.Millisecond, ttl
	for fatal-survived > resolution {
		middle := ((survived + fatal) / 2).Truncate(time.Microsecond)
		switch o := s.observe(ctx, with(middle)); {
		case o.err != nil:
			return 0, o.err
		case o.granted > 0 && o.keptVote:
			survived = middle
		default:
			fatal = middle
		}
	}
	// Other faults and clients change the latencies a little.
	return max(survived-time.Millisecond, time.Millisecond), nil
}

// resolve returns the script of a plan. It reports false if the plan adds nothing within these bounds.
func (s *Search) resolve(ctx context.Context, b Bounds, p plan) (sc script, ok bool, err error) {
	sc, calm, err := s.calm(ctx, b, p.setup)
	if err != nil || len(p.placements) == 0 {
		return sc, err == nil, err
	}
	sc.calm = calm
	for _, at := range p.placements {
		if !calm.hasPoint(at) {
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
		sc.faults = append(sc.faults, f)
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
	if o := s.observe(ctx, withSize(f.size)); o.err != nil || o.granted > 0 && o.keptVote {
		return 0, o.err
	}
	size, err := s.longestSurvived(ctx, sc.bounds.TTL, withSize)
	return min(size, f.size), err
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

// try returns a run in which a plan does a harm, or nil. Work is "up to" its bound, so less is tried too.
func (s *Search) try(ctx context.Context, b Bounds, p plan, harm Harm) (*evidence, error) {
	sc, ok, err := s.resolve(ctx, b, p)
	if !ok {
		return nil, err
	}
	// Less work can reveal a further edge: a holder that no longer gives up may now miss a renewal.
	const maxAmounts = 5
	var nearMiss *evidence
	amounts := []time.Duration{sc.work}
	for i := 0; i < min(len(amounts), maxAmounts); i++ {
		sc.work = amounts[i]
		alone := s.observe(ctx, sc)
		if alone.err != nil {
			return nil, alone.err
		}
		found, err := s.challenge(ctx, sc, alone.timeline, harm)
		if found != nil {
			found.plan, nearMiss = p, found
		}
		if found.isHarm() || err != nil {
			return found, err
		}
		for _, work := range alone.shorterWork(p.delaysWrite()) {
			if work < sc.work && !slices.Contains(amounts, work) {
				amounts = append(amounts, work)
			}
		}
	}
	return nearMiss, nil
}

// challenge repeats a hold with a rival that arrives at each moment at which it may get in.
func (s *Search) challenge(ctx context.Context, sc script, alone *timeline, harm Harm) (*evidence, error) {
	deadline := alone.believed
	if harm == LostUpdate {
		deadline = alone.wrote
	}
	if alone.granted == 0 || deadline == 0 {
		return nil, nil
	}
	sc.length = alone.released.Truncate(time.Second) + time.Second
	for _, arrival := range sc.arrivals(alone, deadline) {
		sc.rival, sc.polls = arrival.at, arrival.polls
		o := s.observe(ctx, sc)
		if o.harms[harm] != "" {
			return &evidence{script: sc}, nil
		}
		if o.err != nil {
			return nil, o.err
		}
	}
	first := slices.IndexFunc(alone.openings, func(o opening) bool { return o.isFree })
	if first >= 0 && sc.seesNearMisses(alone, harm) {
		if left := deadline - alone.openings[first].at; left > 0 && left < precision {
			return &evidence{script: sc, missedBy: left}, nil
		}
	}
	return nil, nil
}

// seesNearMisses reports whether the trace shows when a harm becomes possible. Behind a fence, a free lock
// does not mean a lost update.
func (s script) seesNearMisses(t *timeline, harm Harm) bool {
	return t.hasLease && (harm == TwoHolders || !s.isFenced)
}

// arrival is when a rival first asks, and whether it keeps asking.
type arrival struct {
	at    time.Duration
	polls bool
}

// arrivals returns the rivals to try before a deadline, after which none can do harm.
func (s script) arrivals(alone *timeline, deadline time.Duration) []arrival {
	var all []arrival
	for _, opening := range alone.openings {
		if opening.at < deadline {
			all = append(all, arrival{at: justAfter(opening.at)})
		}
	}
	if len(s.faults) == 0 { // a lock may admit a rival although it has its keys
		all = append(all, arrival{at: alone.asked}, arrival{at: justAfter(alone.granted)})
	}
	// The trace does not show every opening: a lock may keep its expiry in a value, or have no keys, a client
	// may take time to find a server again, and a real server reports an expiry late. A lock that is lost
	// stays lost, so a rival that polls shortly before the deadline finds out.
	changesServers := slices.ContainsFunc(s.faults, func(f sizedFault) bool {
		return f.fault == FaultFailover || f.fault == FaultCrash
	})
	if !alone.hasLease || changesServers || len(s.faults) == 0 || s.topology == cluster.Sentinel {
		const lead = 10 * quickRetry
		all = append(all, arrival{at: justAfter(max(deadline-lead, alone.granted)), polls: true})
	}
	return all
}

func justAfter(t time.Duration) time.Duration { return t.Truncate(time.Millisecond) + time.Millisecond }
