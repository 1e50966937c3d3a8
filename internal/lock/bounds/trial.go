package bounds

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/leases"
)

// precision is the longest time that a rival is expected to need to get the lock and read.
const precision = 30 * time.Millisecond

// evidence is a run that shows a harm, or a near miss.
type evidence struct {
	plan   plan
	script script
	// nearMiss, if set, is why a harm is possible although the run does not show it.
	nearMiss string
}

func (e *evidence) isHarm() bool { return e != nil && e.nearMiss == "" }

// try returns a run in which a plan does a harm or nearly does, or nil.
func (s *Search) try(ctx context.Context, b Bounds, p plan, harm Harm) (*evidence, error) {
	sc, ok, err := s.resolve(ctx, b, p)
	if !ok {
		return nil, err
	}
	i, slack, reason := sc.uncertainty()
	if slack == 0 {
		return s.tryAmountsOfWork(ctx, sc, p, harm)
	}
	wide := sc
	wide.faults = slices.Clone(sc.faults)
	wide.faults[i].size += slack
	if found, err := s.tryAmountsOfWork(ctx, wide, p, harm); found == nil {
		return nil, err
	}
	if found, err := s.tryAmountsOfWork(ctx, sc, p, harm); found != nil || err != nil {
		return found, err
	}
	why := fmt.Sprintf("a %s that is %v longer does harm, and %s", sc.faults[i].fault, slack, reason)
	return &evidence{plan: p, script: sc, nearMiss: why}, nil
}

// uncertainty returns a fault whose worst case the search cannot arrange, how much longer it must be to cover that
// case, and why. The slack is 0 if there is no such fault.
func (s script) uncertainty() (fault int, slack time.Duration, reason string) {
	lag := leases.ExpiryLag(s.topology, s.bounds.TTL)
	if i := slices.IndexFunc(s.faults, func(f sizedFault) bool { return f.phase > 0 }); i >= 0 {
		phase := s.faults[i].phase
		slack = min(s.startOf(phase+1), s.bounds.Work) - s.startOf(phase)
		return i, slack + lag, "the trace of this lock does not show the worst moment for it"
	}
	for i, f := range slices.Backward(s.faults) {
		if f.fault.delaysHolder() && !f.justInTime {
			return i, lag, "the servers may notice an expiry so much sooner than in these runs"
		}
	}
	return 0, 0, ""
}

// tryAmountsOfWork is try for one script. Work is "up to" its bound, so less is tried too.
func (s *Search) tryAmountsOfWork(ctx context.Context, sc script, p plan, harm Harm) (*evidence, error) {
	// Less work can reveal a further edge: a holder that no longer gives up may now miss a renewal.
	maxAmounts := 5
	if sc.topology.Store() {
		maxAmounts += maxRequests - 1
	}
	var nearMiss *evidence
	amounts := []time.Duration{sc.work}
	for i := 0; i < min(len(amounts), maxAmounts); i++ {
		sc.work = amounts[i]
		hold, found, err := s.tryHold(ctx, sc, harm)
		if found == nil && err == nil && nearMiss == nil && hold.hasCloseCall {
			found, err = s.tryCloseCall(ctx, sc, harm)
		}
		if found != nil {
			found.plan, nearMiss = p, found
		}
		if found.isHarm() || err != nil {
			return found, err
		}
		for _, work := range hold.shorterWork(p.delaysWrite()) {
			if work < sc.work && !slices.Contains(amounts, work) {
				amounts = append(amounts, work)
			}
		}
	}
	return nearMiss, nil
}

// tryHold runs one hold alone and with rivals. Without a trace, the run alone would not show when a rival should
// arrive, so one run with a rival that waits usually replaces them all.
func (s *Search) tryHold(ctx context.Context, sc script, harm Harm) (*timeline, *evidence, error) {
	if sc.calm != nil && sc.calm.isUntraced {
		contested := sc.withWaitingRival()
		switch o := s.observe(ctx, contested); {
		case o.harms[harm] != "":
			return o.timeline, &evidence{script: contested}, nil
		case o.err != nil || contested.wasContested(o.timeline):
			return o.timeline, nil, o.err
		}
	}
	alone := s.observe(ctx, sc)
	if alone.err != nil {
		return nil, nil, alone.err
	}
	found, err := s.challenge(ctx, sc, alone.timeline, harm)
	return alone.timeline, found, err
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
			why := fmt.Sprintf("the lock is free %v before a hold ends, which no rival was fast enough to use",
				justAfter(left))
			return &evidence{script: sc, nearMiss: why}, nil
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
	mayHideOpenings := !alone.hasLease || changesServers || s.topology == cluster.Sentinel
	if mayHideOpenings || len(s.faults) == 0 {
		const lead = 10 * quickRetry
		all = append(all, arrival{at: justAfter(max(deadline-lead, alone.granted)), polls: true})
	}
	return all
}

func justAfter(t time.Duration) time.Duration { return t.Truncate(time.Millisecond) + time.Millisecond }
